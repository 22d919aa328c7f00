import { Connection, type Reply } from './connection.ts';
import { USERS } from './users.ts';

/** One request of the recorded workload. */
export interface Call {
  method?: string;
  /** The path exactly as it is sent. */
  path: string;
  /** A bearer token, or null for none. Defaults to alice's token. */
  token?: string | null;
  body?: object | string;
  contentType?: string;
  accept?: string;
  headers?: Record<string, string>;
  hangsUp?: boolean;
}

/** The user agent that identifies the step in an event. It also becomes the field manager for the step's writes. */
const USER_AGENT = /^step-\d{3}$/;

export function belongsToStep(userAgent: unknown): userAgent is string {
  return typeof userAgent === 'string' && USER_AGENT.test(userAgent);
}

/** Sends requests in sequence and numbers them, so that each event identifies its request. */
export class Day {
  /** The purpose and response status of each step. */
  readonly steps = new Map<string, { title: string; status: number }>();
  readonly #connection: Connection;

  constructor(server: string, ca: string) {
    this.#connection = new Connection(server, ca);
  }

  /** Sends the request as the next step, and returns the response whatever its status. */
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
