import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readRenderedConfig, readStoreCommands } from '../../collectors/examples.ts';
import { startDaemon, startWatchdog, type Daemon } from '../../control-plane/daemon.ts';
import { findFreePorts } from '../../control-plane/ports.ts';
import { eventually } from '../../support/eventually.ts';
import { asRecord, dig } from '../../support/json.ts';
import type { Reader } from '../../support/reader.ts';
import { CHART, type Store } from './programs.ts';

/** Where a collector runs. It reads the log folders below `root`. */
export interface Place {
  cluster: string;
  node: string;
  root: string;
}

export interface Changes {
  /** Edits the guide's Helm command. */
  edit?: (command: string) => string;
  /** A statement that changes the time of reading, at the end of a pipeline. */
  clock?: { pipeline: string; statement: string };
}

/** The collector of one node. Only its folders and its own ports differ from what the guide's command installs. */
export class Collector {
  config: unknown;
  metricsUrl = '';
  readonly #tools: { program: string; reader: Reader };
  readonly #store: Store;
  readonly #place: Place;
  readonly #dir: string;
  #healthUrl = '';
  #daemon: Daemon | undefined;

  constructor(tools: { program: string; reader: Reader }, store: Store, place: Place) {
    this.#tools = tools;
    this.#store = store;
    this.#place = place;
    this.#dir = join(store.dir, `${place.cluster.replace('/', '-')}-${place.node}`);
    mkdirSync(this.#dir);
    startWatchdog(this.#dir, undefined);
  }

  /** Renders the chart, and starts or replaces the process. */
  async install({ edit = (command) => command, clock }: Changes = {}): Promise<void> {
    const command = readStoreCommands('Ship the file', this.#store.name)
      .replace(/install audit-log opentelemetry-collector --repo \S+/, `template audit-log ${CHART}`)
      .replace('--kube-context edge-1', '')
      .replace('=edge-1', `=${this.#place.cluster}`)
      .replace('https://logs.example', this.#store.url);
    const { code, out } = await this.#tools.reader.run(edit(command));
    assert.equal(code, 0, out);
    const [health, metrics] = await findFreePorts(2);
    this.#healthUrl = `http://127.0.0.1:${health}`;
    this.metricsUrl = `http://127.0.0.1:${metrics}`;
    this.config = JSON.parse(
      JSON.stringify(readRenderedConfig(out))
        .replaceAll('/var/log/', `${this.#place.root}/var/log/`)
        .replaceAll('/var/lib/', `${this.#dir}/`)
        .replace(':13133"', `:${health}"`)
        .replace('"port":8888', `"port":${metrics}`),
    );
    if (clock) {
      asRecord(dig(this.config, 'processors'), 'processors')['transform/clock'] = {
        log_statements: [clock.statement],
      };
      const pipeline = asRecord(dig(this.config, 'service', 'pipelines', clock.pipeline), 'pipeline');
      pipeline.processors = [pipeline.processors ?? [], 'transform/clock'].flat();
    }
    writeFileSync(join(this.#dir, 'relay.yaml'), JSON.stringify(this.config));
    await this.restart();
  }

  async restart(): Promise<void> {
    await this.stop();
    const env = { MY_POD_IP: '127.0.0.1', OTEL_K8S_NODE_NAME: this.#place.node, STORE_TOKEN: 'token' };
    this.#daemon = await startDaemon(
      'collector',
      this.#tools.program,
      ['--config=relay.yaml'],
      this.#dir,
      env,
    );
    await eventually(async () => assert.ok((await fetch(this.#healthUrl)).ok));
  }

  /** Stops the process as the kubelet does. */
  async stop(): Promise<void> {
    await this.#daemon?.stop('SIGTERM', 30_000);
  }
}
