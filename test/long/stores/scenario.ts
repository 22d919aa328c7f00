import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse, stringify } from 'yaml';
import { renderCollectorConfig } from '../../../src/logs/collectors/collector-text.ts';
import { readStoreCommands } from '../../collectors/examples.ts';
import {
  buildEvent,
  buildLargeEvents,
  buildUnparsableEvents,
  TRUNCATED,
} from '../../collectors/large-events.ts';
import { findFreePorts } from '../../control-plane/ports.ts';
import { eventually } from '../../support/eventually.ts';
import { asRecord, dig } from '../../support/json.ts';
import type { Reader } from '../../support/reader.ts';
import {
  assertFigures,
  assertPluginReads,
  assertSample,
  assertStored,
  exportAll,
  MAX_EVENT_BYTES,
} from './checks.ts';
import { Collector, type Place } from './collector.ts';
import { LOG_FOLDER, readWritten, sendBinding, sendNumbered, sendPadded, type Node } from './node.ts';
import { readMetric, type Store } from './programs.ts';

const OUTAGE_SECONDS = 40;
const STRETCH = (3 * 3600) / OUTAGE_SECONDS;
const READ_AT = 'log.observed_time_unix_nano';

/** Returns the text in backticks that the guide has after some words. */
function readQuoted(before: string): string {
  const [, quoted] =
    new RegExp(`${before} \`([^\`]+)\``).exec(readFileSync('docs/shipping.md', 'utf8')) ?? [];
  assert.ok(quoted, before);
  return quoted;
}

/** The steps of the test. They run in the order of this class, each with both stores. */
export class Scenario {
  readonly #tools: { program: string; reader: Reader };
  readonly #stores: Store[];
  readonly #nodes: Node[];
  readonly #collectors: Collector[] = [];

  /** @param tools the collector's program, and a shell whose kubectl uses the first node */
  constructor(tools: { program: string; reader: Reader }, stores: Store[], nodes: Node[]) {
    this.#tools = tools;
    this.#stores = stores;
    this.#nodes = nodes;
  }

  /** The stores are down for three hours, and the collectors restart twice meanwhile. */
  async surviveOutage(): Promise<void> {
    const end = `${Date.now() + OUTAGE_SECONDS * 1000}000000`;
    const statement = `set(${READ_AT}, ${end} - (${end} - ${READ_AT}) * ${STRETCH}) where ${READ_AT} < ${end}`;
    const runCollector = async (store: Store, node: Node) => {
      const collector = this.#addCollector(store, node);
      await collector.install({ clock: { pipeline: 'logs', statement } });
      for (let restarts = 0; restarts < 2; restarts++) {
        await sleep(OUTAGE_SECONDS * 400);
        await collector.restart();
      }
    };
    await Promise.all([
      ...this.#nodes.map((node) => sendNumbered(node, 'outage', OUTAGE_SECONDS * 10, 100)),
      ...this.#stores.flatMap((store) => this.#nodes.map((node) => runCollector(store, node))),
    ]);
    await this.#forEachStore((store) => store.start());
    await this.#assertNodesStored();
  }

  /** The guide's test request is found, and the export names the cluster even on a page that has only one. */
  async findTestRequest(): Promise<void> {
    await sendNumbered(this.#nodes[0]!, 'page', 1100);
    assert.match((await this.#tools.reader.run(readQuoted('policy records, such as'))).out, /NotFound/);
    await this.#forEachStore(async (store) => {
      const query = readStoreCommands('Find a test request', store.name);
      await eventually(async () => assert.match(await store.run(query), /secrets\/shipping-test/), {
        intervalMs: 1000,
      });
      const events = await store.export();
      assert.equal(events.filter(({ line }) => line.includes('secrets/page-')).length, 1100);
      assert.deepEqual(new Set(events.map(({ cluster }) => cluster)), new Set(['edge-1']));
    });
  }

  /** The collectors find a backlog of large and padded events, which reaches Loki's rate limit. */
  async shipBacklog(): Promise<void> {
    await this.stop();
    for (const node of this.#nodes) {
      for (let count = 0; count < 120; count++) await sendBinding(node, 50_000);
      await sendBinding(node, 1_300_000);
      await sendPadded(node);
      await sendNumbered(node, 'later', 50);
    }
    await Promise.all(this.#collectors.map((collector) => collector.restart()));
    await this.#assertNodesStored();
    const loki = this.#stores.find(({ name }) => name === 'Loki')!;
    assert.ok(
      (await readMetric(loki.url, /^loki_discarded_samples_total.*rate_limit/)) > 0,
      'Loki never limited the rate',
    );
  }

  /** Every field is too large in turn, some large bodies cannot be parsed, and one line exceeds `max_log_size`. */
  async shortenEveryField(): Promise<void> {
    for (const store of this.#stores) {
      const bytes = MAX_EVENT_BYTES[store.name];
      const lines = [
        ...buildLargeEvents(bytes),
        ...buildUnparsableEvents('a'.repeat(bytes)),
        buildEvent('00-last'),
      ];
      const huge = buildEvent('huge', { responseObject: { data: 'a'.repeat(129 * 2 ** 20) } });
      const place = writePlace(store, 'large', [huge, ...lines]);
      const collector = this.#addCollector(store, place);
      await collector.install();
      await assertStored(store, place, lines);
      await collector.stop();
      const events = await store.export((command) =>
        exportAll(command).replace(
          "' >",
          store.name === 'Loki' ? ` | k8s_cluster_name="large"' >` : ` k8s.cluster.name:=large' >`,
        ),
      );
      assert.equal(new Set(events.map(({ line }) => line)).size, lines.length + 1);
      const stored: unknown = JSON.parse(events.find(({ line }) => line.includes('"huge"'))!.line);
      const time = dig(stored, 'stageTimestamp');
      assert.ok(Date.parse(String(time)) > 0);
      const rest = {
        requestReceivedTimestamp: time,
        stageTimestamp: time,
        annotations: { [TRUNCATED]: 'true' },
      };
      assert.deepEqual(stored, JSON.parse(buildEvent('huge', rest)));
      await assertPluginReads(store, events);
    }
  }

  /** The user's filter sees whole events, even if the store's and the token's values come after it. */
  async keepFilter(): Promise<void> {
    const rules = [
      { level: 'None', resources: [{ resources: ['secrets'] }] },
      { level: 'RequestResponse', userGroups: ['staff'] },
    ];
    const processors = asRecord(dig(parse(renderCollectorConfig({ rules }, 'otel')), 'processors'), 'filter');
    const service = { pipelines: { logs: { processors: Object.keys(processors) } } };
    const secret = buildEvent('secret', { objectRef: { resource: 'secrets' } });
    const kept = [
      buildEvent('groups', { user: { username: 'alice', groups: ['a'.repeat(2e6), 'staff'] } }),
      buildEvent('kept'),
    ];
    await this.#forEachStore(async (store) => {
      const values = join(store.dir, 'filter-values.yaml');
      writeFileSync(values, stringify({ alternateConfig: { processors, service } }));
      const place = writePlace(store, 'team-a/filtered', [secret, ...kept]);
      const collector = this.#addCollector(store, place);
      await collector.install({
        edit: (command) =>
          command.replace(
            'daemonset-values.yaml',
            `$& -f ${values} -f examples/collectors/otel-token-values.yaml`,
          ),
      });
      assert.equal(
        dig(collector.config, 'exporters', 'otlp_http', 'headers', 'Authorization'),
        'Bearer ${env:STORE_TOKEN}',
      );
      await assertStored(store, place, kept);
      assert.ok(!readFileSync(join(store.dir, 'audit.log'), 'utf8').includes('secret'));
    });
  }

  /** The guide's metric counts what an address without a path drops, and the guide's option sends the file again. */
  async correctAddress(): Promise<void> {
    const lines = ['first', 'second'].map((id) => buildEvent(id));
    const dropped = new RegExp(`^${readQuoted('Alert when')}\\{`);
    await this.#forEachStore(async (store) => {
      const place = writePlace(store, 'misaddressed', lines);
      const collector = this.#addCollector(store, place);
      await collector.install({ edit: (command) => command.replace(/\/(otlp|insert\/opentelemetry)$/, '') });
      await eventually(async () =>
        assert.equal(await readMetric(collector.metricsUrl, dropped), lines.length),
      );
      await collector.install({ edit: (command) => `${command} ${readQuoted('corrected values and')}` });
      await assertStored(store, place, lines);
    });
  }

  /** The guide's other metric shows what waits for a wrong port, which drops nothing. */
  async noticeWrongPort(): Promise<void> {
    const [store] = this.#stores as [Store];
    const [port] = await findFreePorts(1);
    const collector = this.#addCollector(store, writePlace(store, 'unreachable', [buildEvent('waiting')]));
    await collector.install({ edit: (command) => command.replace(store.url, `http://127.0.0.1:${port}`) });
    const read = (before: string) =>
      readMetric(collector.metricsUrl, new RegExp(`^${readQuoted(before)}\\{`));
    await eventually(async () => assert.ok((await read('also alert when')) > 0));
    await sleep(3000);
    assert.ok((await read('also alert when')) > 0);
    assert.equal(await read('Alert when'), 0);
    await collector.stop();
  }

  /** The printed figures and samples agree with the store's content, and one cluster has been silent for 40 minutes. */
  async runQueries(): Promise<void> {
    await this.#forEachStore(async (store) => {
      const place = writePlace(store, 'silent', [buildEvent('old')]);
      const statement = `set(${READ_AT}, ${Date.now() - 40 * 60_000}000000)`;
      await this.#addCollector(store, place).install({ clock: { pipeline: 'logs/store', statement } });
      await assertStored(store, place, readWritten(place));
    });
    await this.stop();
    await this.#forEachStore(async (store) => {
      const events = await store.export(exportAll);
      await assertPluginReads(store, events);
      await assertFigures(store, events, 'silent');
      await assertSample(store, events);
      const repeated = events.length - new Set(events.map(({ line }) => line)).size;
      console.log(`${store.name} has ${events.length} events, of which ${repeated} are duplicates`);
    });
  }

  /** A client's Audit-ID gives successive files the same beginning. Each file still arrives. */
  async followAlikeFiles(): Promise<void> {
    await this.#forEachStore(async (store) => {
      const first = buildEvent('a'.repeat(1000));
      const place = writePlace(store, 'alike', [first]);
      const log = join(place.root, LOG_FOLDER, 'audit.log');
      const collector = this.#addCollector(store, place);
      await collector.install();
      await assertStored(store, place, [first]);
      for (const number of [1, 2]) {
        const lines = [first, buildEvent(`before-${number}`, { userAgent: 'a'.repeat(1000) })];
        appendFileSync(log, `${lines[1]}\n`);
        await assertStored(store, place, lines);
        renameSync(log, log.replace(/\.log$/, `-2026-12-01T10-00-0${number}.000.log`));
        const after = buildEvent(`after-${number}`);
        writeFileSync(log, `${first}\n${after}\n`);
        await assertStored(store, place, [after]);
        await collector.restart();
      }
    });
  }

  /** Stops the collectors. */
  async stop(): Promise<void> {
    await Promise.all(this.#collectors.map((collector) => collector.stop()));
  }

  #addCollector(store: Store, place: Place): Collector {
    const collector = new Collector(this.#tools, store, place);
    this.#collectors.push(collector);
    return collector;
  }

  async #forEachStore(action: (store: Store) => Promise<void>): Promise<void> {
    await Promise.all(this.#stores.map(action));
  }

  async #assertNodesStored(): Promise<void> {
    await this.#forEachStore(async (store) => {
      for (const node of this.#nodes) await assertStored(store, node, readWritten(node));
    });
  }
}

/** Writes the log of a cluster that has no API server. */
function writePlace(store: Store, cluster: string, lines: string[]): Place {
  const root = join(store.dir, 'nodes', cluster);
  mkdirSync(root + LOG_FOLDER, { recursive: true });
  writeFileSync(join(root, LOG_FOLDER, 'audit.log'), `${lines.join('\n')}\n`);
  return { cluster, node: 'node-1', root };
}
