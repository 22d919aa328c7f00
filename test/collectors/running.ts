import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { renderCollectorConfig } from '../../src/logs/collectors/collector-text.ts';
import type { AuditPolicy } from '../../src/policy/types.ts';
import { endWithThisProcess } from '../control-plane/daemon.ts';
import { findFreePorts } from '../control-plane/ports.ts';
import { asArray, asRecord, dig } from '../support/json.ts';
import { COLLECTOR_ENV } from './examples.ts';

const KEEP_ALL = { rules: [{ level: 'RequestResponse' }] };
/** The address of each example's own OTLP receiver. */
const RECEIVER_ADDRESS = /127\.0\.0\.1:24318|0\.0\.0\.0:4318/g;

/** Returns an example's configuration, with its paths below `root`. */
export type ReadConfig = (root: string) => unknown;

export interface StoredRecord {
  body: string;
  /** The attributes of the record and of its resource. */
  labels: Record<string, unknown>;
  hasTime: boolean;
}

const listItems = (value: unknown, key: string): unknown[] => asArray(dig(value, key) ?? [], key);
const readAttributes = (owner: unknown): Record<string, unknown> =>
  Object.fromEntries(
    listItems(owner, 'attributes').map((pair) => [
      String(dig(pair, 'key')),
      dig(pair, 'value', 'stringValue'),
    ]),
  );

function parseRecords(request: string): StoredRecord[] {
  return listItems(JSON.parse(request), 'resourceLogs').flatMap((group) =>
    listItems(group, 'scopeLogs')
      .flatMap((scope) => listItems(scope, 'logRecords'))
      .map((record) => ({
        body: String(dig(record, 'body', 'stringValue')),
        labels: { ...readAttributes(dig(group, 'resource')), ...readAttributes(record) },
        hasTime: (dig(record, 'timeUnixNano') ?? dig(record, 'observedTimeUnixNano')) !== undefined,
      })),
  );
}

/** An example's collector, and a log store of its own. The store reads uncompressed JSON, which is also what an export looks like. */
export class RunningExample {
  /** The body of each accepted request. */
  readonly stored: string[] = [];
  readonly records: StoredRecord[] = [];
  /** The status of each answer. */
  readonly answers: number[] = [];
  readonly tenants = new Set<unknown>();
  /** The store keeps nothing unless this status is 200. */
  status = 200;
  /** The store answers 400 to a request with a longer event. */
  maxEventBytes = Infinity;
  /** The host and port of the collector's OTLP receiver. */
  address = '';
  #command: string[] = [];
  #child: ChildProcess | undefined;
  readonly #store = createServer((request, response) => {
    void text(request).then(
      (body) => {
        this.tenants.add(request.headers['x-scope-orgid']);
        response.writeHead(this.#receive(body)).end();
      },
      () => response.destroy(),
    );
  });

  #receive(request: string): number {
    const records = parseRecords(request);
    const isTooLong = records.some(({ body }) => Buffer.byteLength(body) > this.maxEventBytes);
    const status = isTooLong ? 400 : this.status;
    this.answers.push(status);
    if (status === 200) {
      this.stored.push(request);
      this.records.push(...records);
    }
    return status;
  }

  /** Moves the configuration's addresses to free ports of loopback, and its storage to the folder `state`. */
  async prepare(
    program: string,
    config: unknown,
    state: string,
    policy: AuditPolicy = KEEP_ALL,
  ): Promise<void> {
    await once(this.#store.listen(0, '127.0.0.1').unref(), 'listening');
    mkdirSync(state, { recursive: true });
    for (const [name, extension] of Object.entries(asRecord(dig(config, 'extensions'), 'extensions')))
      if (name.startsWith('file_storage')) asRecord(extension, name).directory = state;
    const store =
      dig(config, 'exporters', 'otlp_http/store') ?? dig(config, 'exporters', 'otlphttp/logs-audit');
    Object.assign(asRecord(store, 'exporter'), {
      endpoint: `http://127.0.0.1:${(this.#store.address() as AddressInfo).port}`,
      encoding: 'json',
      compression: 'none',
    });
    this.address = `127.0.0.1:${String((await findFreePorts(1))[0])}`;
    const texts = [
      JSON.stringify(config).replaceAll(RECEIVER_ADDRESS, this.address),
      renderCollectorConfig(policy, 'otel'),
    ];
    this.#command = [program, ...texts.map((each) => `--config=yaml:${each}`)];
  }

  /** Resolves with the exit status. */
  async run(env: NodeJS.ProcessEnv = COLLECTOR_ENV): Promise<unknown> {
    const [program = '', ...args] = this.#command;
    this.#child = spawn(program, args, { env, stdio: 'ignore' });
    endWithThisProcess(this.#child);
    return (await once(this.#child, 'close'))[0];
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    if (this.#child?.kill(signal)) await once(this.#child, 'close');
  }
}
