import { Connection, type Reply } from './connection.ts';
import { USERS } from './users.ts';

/** One request of the day. */
export interface Call {
  method?: string;
  /** The path exactly as it is sent. */
  path: string;
  /** A bearer token, or null for none. By default, that of alice. */
  token?: string | null;
  body?: object | string;
  contentType?: string;
  accept?: string;
  headers?: Record<string, string>;
  hangsUp?: boolean;
}

/** The userAgent that names the step in an event. It also becomes the manager of the fields that the step sets. */
const USER_AGENT = /^step-\d{3}$/;

export function belongsToStep(userAgent: unknown): userAgent is string {
  return typeof userAgent === 'string' && USER_AGENT.test(userAgent);
}

/** Sends requests one after another and numbers them, so that each event names its request. */
export class Day {
  /** The purpose of each step and the status of its answer. */
  readonly steps = new Map<string, { title: string; status: number }>();
  readonly #connection: Connection;

  constructor(server: string, ca: string) {
    this.#connection = new Connection(server, ca);
  }

  /** Sends the request as the next step, and returns any status. */
  async step(title: string, call: Call): Promise<Reply> {
    const step = `step-${String(this.steps.size + 1).padStart(3, '0')}`;
    const { method = 'GET', path, body, token = USERS.alice.token, hangsUp = false } = call;
    const answer = await this.#connection.send({
      method,
      path,
      hangsUp,
      headers: {
        'user-agent': step,
        accept: call.accept ?? 'application/json',
        ...(token === null ? {} : { authorization: `Bearer ${token}` }),
        ...(body === undefined ? {} : { 'content-type': call.contentType ?? 'application/json' }),
        ...call.headers,
      },
      ...(body === undefined ? {} : { body: typeof body === 'string' ? body : JSON.stringify(body) }),
    });
    this.steps.set(step, { title, status: answer.status });
    return answer;
  }

  close(): void {
    this.#connection.close();
  }
}
