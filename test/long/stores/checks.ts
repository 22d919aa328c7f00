import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { PROGRAM } from '../../../tools/demo/bundle.ts';
import { readStoreCommands } from '../../collectors/examples.ts';
import { assertShortened, TRUNCATED } from '../../collectors/large-events.ts';
import { eventually } from '../../support/eventually.ts';
import { dig } from '../../support/json.ts';
import type { Place } from './node.ts';
import type { Store, StoredEvent } from './programs.ts';

export const MAX_EVENT_BYTES = { VictoriaLogs: 1_900_000, Loki: 250_000 };

/** The beginning of the ID is enough, and it survives shortening. */
const identify = (line: string): string =>
  `${/"auditID":"([^"]{0,36})/.exec(line)?.[1]} ${/"stage":"(\w+)/.exec(line)?.[1]}`;

/** Widens the guide's export to the whole outage. For Loki, it adds the guide's option for large events. */
export const exportAll = (command: string): string =>
  command.replace('2h', '4h').replace('--limit=0', '$& --batch=15');

/** Waits until the store has each line with its cluster and node: unchanged, or shortened if it is above the limit. */
export async function assertStored(store: Store, { cluster, node }: Place, written: string[]): Promise<void> {
  const selector =
    store.name === 'Loki'
      ? `, k8s_cluster_name="${cluster}"} | k8s_node_name="${node}"'`
      : ` k8s.cluster.name:="${cluster}" k8s.node.name:="${node}"'`;
  const [countQuery = ''] = readStoreCommands('Check that the store is complete', store.name).split('\n');
  const stored = await eventually(
    async () => {
      const count = (await store.measure(countQuery))[`${cluster} ${node}`] ?? 0;
      assert.ok(
        count >= written.length,
        `${store.name} has ${count} of ${written.length} events of ${cluster} ${node}`,
      );
      const events = await store.export((command) => exportAll(command).replace(/\}?'(?= >)/, selector));
      const lines = new Map(events.map(({ line }) => [identify(line), line]));
      const lost = written.map(identify).filter((key) => !lines.has(key));
      assert.equal(lost.length, 0, `${store.name} is missing ${lost.length} events, such as ${lost[0]}`);
      return lines;
    },
    { timeoutMs: 90_000, intervalMs: 3000 },
  );
  for (const line of written) {
    const found = stored.get(identify(line))!;
    if (Buffer.byteLength(line) > MAX_EVENT_BYTES[store.name]) assertShortened(line, found);
    else assert.ok(found === line, `${store.name} changed ${identify(line)}`);
  }
}

/** Asserts that `filter` and `simulate` read the last export, including its shortened events. */
export async function assertPluginReads(store: Store, events: StoredEvent[]): Promise<void> {
  const plugin = (args: string) => store.run(`${process.execPath} ${PROGRAM} ${args}`);
  const unique = [...new Map(events.map(({ line }) => [identify(line), line])).values()];
  const shortened = unique.filter((line) => line.includes(TRUNCATED)).length;
  assert.ok(shortened > 0);
  const printed = (await plugin('filter audit.log')).trim().split('\n');
  assert.deepEqual(new Set(printed.map(identify)), new Set(unique.map(identify)));
  const simulation: unknown = JSON.parse(await plugin('simulate audit.log -o json'));
  assert.equal(dig(simulation, 'log', 'truncated'), shortened);
}

/** Compares the guide's queries for figures with an export of the whole store. */
export async function assertFigures(store: Store, events: StoredEvent[], silent: string): Promise<void> {
  const sum = (read: (event: StoredEvent) => [unknown[], number]) => {
    const sums: Record<string, number> = {};
    for (const [labels, figure] of events.map(read))
      sums[labels.join(' ')] = (sums[labels.join(' ')] ?? 0) + figure;
    return sums;
  };
  const queries = readStoreCommands('Check that the store is complete', store.name).split('\n');
  const [counts, silences = {}, bytes] = await Promise.all(queries.map((query) => store.measure(query)));
  assert.deepEqual(
    counts,
    sum(({ cluster, node }) => [[cluster, node], 1]),
  );
  assert.deepEqual(Object.keys(silences), [silent]);
  assert.deepEqual(
    bytes,
    sum(({ cluster, line }) => [[cluster], Buffer.byteLength(line)]),
  );
}

/** Compares the sample of docs/reference/simulation.md with an export of the whole store. */
export async function assertSample(store: Store, events: StoredEvent[]): Promise<void> {
  const page = readFileSync('docs/reference/simulation.md', 'utf8');
  const [, filter] = new RegExp(`\`([^\`]*)\` in ${store.name}`).exec(page) ?? [];
  const sample = await store.export((command) => exportAll(command).replace("' >", () => ` ${filter}' >`));
  const expected = events.map(({ line }) => identify(line)).filter((key) => key.startsWith('00'));
  assert.ok(expected.length > 0);
  assert.deepEqual(sample.map(({ line }) => identify(line)).sort(), expected.sort());
}
