import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ProtobufLogsSerializer } from '@opentelemetry/otlp-transformer';
import { readStoreCommands } from '../../collectors/examples.ts';
import { buildEvent, buildLargeEvents, buildUnparsableEvents } from '../../collectors/large-events.ts';
import { ShipProcess } from '../../shipper/process.ts';
import { eventually } from '../../support/eventually.ts';
import type { Reader } from '../../support/reader.ts';
import {
  assertFigures,
  assertPluginReads,
  assertSample,
  assertStored,
  exportAll,
  MAX_EVENT_BYTES,
} from './checks.ts';
import {
  LOG_FOLDER,
  readWritten,
  sendBinding,
  sendNumbered,
  sendPadded,
  type Node,
  type Place,
} from './node.ts';
import { readMetric, type Store } from './programs.ts';
import { assertSilenceAlert } from './rulers.ts';

const OUTAGE_SECONDS = 40;
const PATHS = { VictoriaLogs: '/insert/opentelemetry', Loki: '/otlp' };

/** Returns the text in backticks that the guide has after some words. */
function readQuoted(before: string): string {
  const [, quoted] =
    new RegExp(`${before} \`([^\`]+)\``).exec(readFileSync('docs/shipping.md', 'utf8')) ?? [];
  assert.ok(quoted, before);
  return quoted;
}

/** The steps of the test. They run in the order of this class, each with both stores. */
export class Scenario {
  readonly #reader: Reader;
  readonly #stores: Store[];
  readonly #nodes: Node[];
  readonly #shippers: ShipProcess[] = [];

  /** @param reader a shell whose kubectl uses the first node */
  constructor(reader: Reader, stores: Store[], nodes: Node[]) {
    this.#reader = reader;
    this.#stores = stores;
    this.#nodes = nodes;
  }

  /** The stores are down, and the shippers are killed twice meanwhile. */
  async surviveOutage(): Promise<void> {
    const runShipper = async (store: Store, node: Node) => {
      const shipper = await this.#addShipper(store, node).start();
      for (let restarts = 0; restarts < 2; restarts++) {
        await sleep(OUTAGE_SECONDS * 400);
        await shipper.stop('SIGKILL');
        await shipper.start();
      }
    };
    await Promise.all([
      ...this.#nodes.map((node) => sendNumbered(node, 'outage', OUTAGE_SECONDS * 10, 100)),
      ...this.#stores.flatMap((store) => this.#nodes.map((node) => runShipper(store, node))),
    ]);
    await this.#forEachStore((store) => store.start());
    await this.#assertNodesStored();
  }

  /** The guide's test request is found, and the export names the cluster even on a page that has only one. */
  async findTestRequest(): Promise<void> {
    await sendNumbered(this.#nodes[0]!, 'page', 1100);
    assert.match((await this.#reader.run(readQuoted('policy records, such as'))).out, /NotFound/);
    await this.#forEachStore(async (store) => {
      const query = readStoreCommands('Find a test request', store.name);
      await eventually(async () => assert.match(await store.run(query), /secrets\/shipping-test/), {
        intervalMs: 1000,
      });
      const events = await store.export();
      assert.equal(events.filter(({ line }) => line.includes('secrets/page-')).length, 1100);
      assert.deepEqual(new Set(events.map(({ cluster }) => cluster)), new Set(['fleet/edge-1']));
    });
  }

  /** The shippers find a backlog of large and padded events, which reaches Loki's rate limit. */
  async shipBacklog(): Promise<void> {
    await this.stop();
    for (const node of this.#nodes) {
      for (let count = 0; count < 120; count++) await sendBinding(node, 50_000);
      await sendBinding(node, 1_300_000);
      await sendPadded(node);
      await sendNumbered(node, 'later', 50);
    }
    await Promise.all(this.#shippers.map((shipper) => shipper.start()));
    await this.#assertNodesStored();
    const loki = this.#stores.find(({ name }) => name === 'Loki')!;
    assert.ok(
      (await readMetric(loki.url, /^loki_discarded_samples_total.*rate_limit/)) > 0,
      'Loki never limited the rate',
    );
  }

  /** Every field is too large in turn, some large bodies cannot be parsed, and one line has 129 MiB. */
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
      await this.#addShipper(store, place).start();
      await assertStored(store, place, [huge, ...lines]);
      const events = await store.export((command) =>
        exportAll(command).replace(
          "' >",
          store.name === 'Loki' ? ` | k8s_cluster_name="large"' >` : ` k8s.cluster.name:=large' >`,
        ),
      );
      assert.equal(new Set(events.map(({ line }) => line)).size, lines.length + 1);
      await assertPluginReads(store, events);
    }
  }

  /** Events wait while the address has no path, and arrive unchanged once it is corrected. */
  async correctAddress(): Promise<void> {
    const lines = ['first', 'second'].map((id) => buildEvent(id));
    await this.#forEachStore(async (store) => {
      const place = writePlace(store, 'misaddressed', lines);
      const shipper = await this.#addShipper(store, place).start(`--store=${store.url}`);
      await eventually(async () => assert.ok((await shipper.readMetric('backlog_age_seconds')) > 5));
      await shipper.stop();
      await shipper.start();
      await assertStored(store, place, lines);
    });
  }

  /** Loki keeps the small events of a batch, and answers 400 for one that is above its limit. That event is shortened. */
  async passRefusedEvent(): Promise<void> {
    const store = this.#stores.find(({ name }) => name === 'Loki')!;
    const lines = [
      buildEvent('before'),
      buildEvent('refused', { requestObject: 'a'.repeat(300_000) }),
      buildEvent('later'),
    ];
    const place = writePlace(store, 'refused', lines);
    await this.#addShipper(store, place).start('--max-event-bytes=1000000');
    await assertStored(store, place, lines);
  }

  /** The printed figures and samples agree with the store's content, and one cluster has been silent for 40 minutes. */
  async runQueries(): Promise<void> {
    await this.#forEachStore(async (store) => {
      const place = writePlace(store, 'silent', [buildEvent('old')]);
      await sendOldEvent(store, place);
      await assertStored(store, place, readWritten(place));
    });
    await this.stop();
    // A shipper sends its last events when it stops, and VictoriaLogs shows them only a second or two later.
    await sleep(5000);
    await this.#forEachStore(async (store) => {
      const events = await store.export(exportAll);
      await assertPluginReads(store, events);
      await assertFigures(store, events, 'silent');
      await assertSilenceAlert(store, 'silent');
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
      const shipper = await this.#addShipper(store, place).start();
      await assertStored(store, place, [first]);
      for (const number of [1, 2]) {
        const lines = [first, buildEvent(`before-${number}`, { userAgent: 'a'.repeat(1000) })];
        appendFileSync(log, `${lines[1]}\n`);
        await assertStored(store, place, lines);
        renameSync(log, log.replace(/\.log$/, `-2026-12-01T10-00-0${number}.000.log`));
        const after = buildEvent(`after-${number}`);
        writeFileSync(log, `${first}\n${after}\n`);
        await assertStored(store, place, [after]);
        await shipper.stop();
        await shipper.start();
      }
    });
  }

  /** Stops the shippers. */
  async stop(): Promise<void> {
    await Promise.all(this.#shippers.map((shipper) => shipper.stop()));
  }

  #addShipper(store: Store, { cluster, node, root }: Place): ShipProcess {
    const options = {
      cluster,
      node,
      store: store.url + PATHS[store.name],
      state: join(store.dir, 'state', cluster, node),
    };
    const shipper = new ShipProcess(
      root,
      Object.entries(options).map(([name, value]) => `--${name}=${value}`),
    );
    this.#shippers.push(shipper);
    return shipper;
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

/** Stores a node's only event as if it had arrived 40 minutes ago. */
async function sendOldEvent(store: Store, place: Place): Promise<void> {
  const attributes = {
    'k8s.cluster.name': place.cluster,
    'k8s.node.name': place.node,
    'service.name': 'audit',
  };
  const hrTime = [Math.floor(Date.now() / 1000) - 40 * 60, 0];
  const record = {
    body: readWritten(place)[0],
    resource: { attributes },
    instrumentationScope: { name: '' },
    hrTime,
    hrTimeObserved: hrTime,
  };
  const { ok } = await fetch(`${store.url}${PATHS[store.name]}/v1/logs`, {
    method: 'POST',
    headers: { 'content-type': 'application/x-protobuf', 'x-scope-orgid': 'audit' },
    body: Buffer.from(ProtobufLogsSerializer.serializeRequest([record as never])!),
  });
  assert.ok(ok);
}
