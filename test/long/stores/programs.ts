import assert from 'node:assert/strict';
import { exec } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { stringify } from 'yaml';
import { startDaemon, startWatchdog, type Daemon } from '../../control-plane/daemon.ts';
import { findFreePorts } from '../../control-plane/ports.ts';
import { eventually } from '../../support/eventually.ts';
import { asArray, dig } from '../../support/json.ts';

export const PROGRAMS = process.env.AUDIT_POLICY_TEST_STORES ?? '';

export type StoreName = 'VictoriaLogs' | 'Loki';

/** A line of an export. */
export interface StoredEvent {
  cluster: unknown;
  node: unknown;
  line: string;
}

/** One process that stores files. As by default, it requires a tenant. */
const buildLokiConfig = (dir: string, http: number, grpc: number) => ({
  analytics: { reporting_enabled: false },
  server: {
    http_listen_address: '127.0.0.1',
    http_listen_port: http,
    grpc_listen_address: '127.0.0.1',
    grpc_listen_port: grpc,
  },
  memberlist: { bind_addr: ['127.0.0.1'] },
  common: {
    instance_addr: '127.0.0.1',
    path_prefix: dir,
    replication_factor: 1,
    ring: { kvstore: { store: 'inmemory' } },
    storage: { filesystem: { chunks_directory: `${dir}/chunks`, rules_directory: `${dir}/rules` } },
  },
  schema_config: {
    configs: [
      {
        from: '2020-10-24',
        store: 'tsdb',
        object_store: 'filesystem',
        schema: 'v13',
        index: { prefix: 'index_', period: '24h' },
      },
    ],
  },
});

const parseLines = (text: string): unknown[] =>
  text
    .split('\n')
    .filter(Boolean)
    .map((line): unknown => JSON.parse(line));

/** A real log store on loopback. */
export class Store {
  readonly name: StoreName;
  readonly dir: string;
  readonly url: string;
  readonly #command: string[];
  #daemon: Daemon | undefined;

  private constructor(name: StoreName, dir: string, [http = 0, grpc = 0]: number[]) {
    this.name = name;
    this.dir = dir;
    this.url = `http://127.0.0.1:${http}`;
    mkdirSync(dir);
    startWatchdog(dir, undefined);
    if (name === 'Loki') writeFileSync(join(dir, 'loki.yaml'), stringify(buildLokiConfig(dir, http, grpc)));
    this.#command =
      name === 'Loki'
        ? ['loki', '-config.file=loki.yaml']
        : ['victoria-logs', `-httpListenAddr=127.0.0.1:${http}`];
  }

  /** Returns a store that is still down. */
  static async prepare(name: StoreName, root: string): Promise<Store> {
    return new Store(name, join(root, name), await findFreePorts(2));
  }

  async start(): Promise<void> {
    const [program = '', ...args] = this.#command;
    this.#daemon = await startDaemon('store', join(PROGRAMS, program), args, this.dir, {});
    const path = this.name === 'Loki' ? '/ready' : '/health';
    await eventually(async () => assert.ok((await fetch(this.url + path)).ok), { timeoutMs: 120_000 });
  }

  async stop(): Promise<void> {
    await this.#daemon?.stop('SIGKILL');
  }

  /** Runs a command of the guide in the store's folder, and returns its standard output. */
  async run(command: string): Promise<string> {
    const { stdout } = await promisify(exec)(command.replace('http://ADDRESS:9428', this.url), {
      cwd: this.dir,
      env: { PATH: `${PROGRAMS}:${process.env.PATH}`, LOKI_ADDR: this.url },
      maxBuffer: Infinity,
    });
    return stdout;
  }

  /** Runs the guide's export, which writes `audit.log` in the store's folder. */
  async export(edit = (command: string) => command): Promise<StoredEvent[]> {
    const row = new RegExp(`^\\| ${this.name} +\\| \`(.*)\``, 'm');
    const [, command = ''] = row.exec(readFileSync('docs/shipping.md', 'utf8')) ?? [];
    await this.run(edit(command));
    return parseLines(readFileSync(join(this.dir, 'audit.log'), 'utf8')).map((record) => ({
      cluster: dig(record, 'k8s.cluster.name') ?? dig(record, 'labels', 'k8s_cluster_name'),
      node: dig(record, 'k8s.node.name') ?? dig(record, 'labels', 'k8s_node_name'),
      line: String(dig(record, '_msg') ?? dig(record, 'line')),
    }));
  }

  /** Runs a query for figures, and returns them by `CLUSTER` or `CLUSTER NODE`. */
  async measure(query: string): Promise<Record<string, number>> {
    const rows =
      this.name === 'Loki'
        ? asArray(JSON.parse(await this.run(`logcli instant-query --org-id=audit '${query}'`)), 'rows').map(
            (row) => [
              dig(row, 'metric', 'k8s_cluster_name'),
              dig(row, 'metric', 'k8s_node_name'),
              dig(row, 'value', 1),
            ],
          )
        : parseLines(
            await this.run(`curl -f ${this.url}/select/logsql/query --data-urlencode 'query=${query}'`),
          ).map((row) => [
            dig(row, 'k8s.cluster.name'),
            dig(row, 'k8s.node.name'),
            dig(row, 'events') ?? dig(row, 'recent') ?? dig(row, 'bytes'),
          ]);
    return Object.fromEntries(
      rows.map(([cluster, node, figure]) => [[cluster, node].join(' ').trim(), Number(figure)]),
    );
  }
}

/** Returns the sum of the Prometheus series that match a pattern. */
export async function readMetric(url: string, series: RegExp): Promise<number> {
  const lines = (await (await fetch(`${url}/metrics`)).text()).split('\n');
  return lines
    .filter((line) => series.test(line))
    .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}
