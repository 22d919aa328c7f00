import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { stringify } from 'yaml';
import { renderCollectorConfig } from '../../src/logs/collectors/collector-text.ts';
import { endWithThisProcess } from '../control-plane/daemon.ts';
import { asRecord, dig } from '../support/json.ts';
import {
  COLLECTOR_ENV,
  readDaemonSetConfig,
  readExample,
  readKofConfig,
  readKofReceiver,
} from './examples.ts';

const KEEP_ALL = { rules: [{ level: 'Metadata' }] };

/** Returns the command that runs an example on the logs below `root`, with its state in `state` and its store on a port of loopback. */
export type Prepare = (root: string, state: string, port: number) => string[];

/** An example's collector, and a log store of its own that keeps the body of each request. */
export class RunningExample {
  readonly stored: string[] = [];
  isStoreDown = false;
  #command: string[] = [];
  #folder = '';
  #child: ChildProcess | undefined;
  readonly #store = createServer((request, response) => {
    void text(request).then(
      (body) => {
        if (!this.isStoreDown) this.stored.push(body);
        response.writeHead(this.isStoreDown ? 503 : 200).end();
      },
      () => response.destroy(),
    );
  });

  async prepare(prepare: Prepare, root: string, state: string): Promise<void> {
    await once(this.#store.listen(0, '127.0.0.1').unref(), 'listening');
    mkdirSync(state, { recursive: true });
    this.#command = prepare(root, state, (this.#store.address() as AddressInfo).port);
    this.#folder = state;
  }

  /** Resolves with the exit status. */
  async run(env: NodeJS.ProcessEnv = COLLECTOR_ENV): Promise<unknown> {
    const [program = '', ...args] = this.#command;
    this.#child = spawn(program, args, {
      cwd: this.#folder,
      env: { PATH: process.env.PATH, ...env },
      stdio: 'ignore',
    });
    endWithThisProcess(this.#child);
    return (await once(this.#child, 'close'))[0];
  }

  async stop(): Promise<void> {
    if (this.#child?.kill()) await once(this.#child, 'close');
  }
}

/** The store reads uncompressed JSON, which is also what an export looks like. */
export function listOtelExamples(program: string): Record<string, Prepare> {
  const prepare =
    (read: (root: string) => unknown): Prepare =>
    (root, state, port) => {
      const config = read(root);
      const change = (settings: object, ...path: string[]) =>
        Object.assign(asRecord(dig(config, ...path), path.join()), settings);
      change({ directory: state }, 'extensions', 'file_storage');
      change({ extensions: ['file_storage'], telemetry: {} }, 'service');
      change(
        { endpoint: `http://127.0.0.1:${port}`, encoding: 'json', compression: 'none' },
        'exporters',
        'otlp_http',
      );
      return [
        program,
        ...[JSON.stringify(config), renderCollectorConfig(KEEP_ALL, 'otel')].map(
          (each) => `--config=yaml:${each}`,
        ),
      ];
    };
  return {
    'otel-file': prepare((root) => readExample('otel-file', root)),
    'otel-daemonset-values': prepare(readDaemonSetConfig),
    "kof's receiver and exporter": prepare(readKofPipeline),
  };
}

/** kof's chart gives both of them a storage, and names the cluster and the node. */
function readKofPipeline(root: string): unknown {
  const exporter = asRecord(dig(readKofConfig(root), 'exporters', 'otlphttp/logs-audit'), 'exporter');
  const storage = { storage: 'file_storage' };
  return {
    ...asRecord(readExample('otel-file', root), 'example'),
    receivers: { file_log: { ...asRecord(readKofReceiver(root), 'receiver'), ...storage } },
    exporters: {
      otlp_http: { ...exporter, sending_queue: { ...asRecord(exporter.sending_queue, 'queue'), ...storage } },
    },
  };
}

export const prepareFluentBit: Prepare = (root, state, port) => {
  const config = readExample('fluent-bit', root);
  mkdirSync(`${root}/var/lib/fluent-bit`, { recursive: true });
  Object.assign(asRecord(dig(config, 'pipeline', 'outputs', 0), 'output'), {
    host: '127.0.0.1',
    port,
    tls: 'off',
  });
  writeFileSync(`${state}/filter.lua`, renderCollectorConfig(KEEP_ALL, 'fluent-bit'));
  writeFileSync(`${state}/config.yaml`, stringify(config));
  return ['fluent-bit', '-c', `${state}/config.yaml`];
};
