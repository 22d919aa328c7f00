import { eventually } from '../support/eventually.ts';
import type { ReconcileOutcome } from '../../src/framework/runtime/controller.ts';
import { Journal } from './journal.ts';
import type { Requeue, StateRow } from './row.ts';
import type { Stage } from './stage.ts';
import { World, sha256Hex, type Deployed } from './world.ts';

const MINUTE = 60_000;
/** An interrupted watch reconnects within 30 seconds, even after many interruptions. */
const PATIENCE_MS = 60_000;

/** Checks the time at which the operator asked to requeue the cluster. */
const REQUEUES: Record<Requeue, (outcome: ReconcileOutcome, stage: Stage) => boolean> = {
  none: ({ outcome }) => outcome === 'done',
  'after 1m': ({ requeueAfterMs }) => requeueAfterMs === MINUTE,
  'within 1m': ({ requeueAfterMs = Infinity }) => requeueAfterMs <= MINUTE,
  'after 3m': ({ requeueAfterMs }) => requeueAfterMs === 3 * MINUTE,
  'after 5m': ({ requeueAfterMs }) => requeueAfterMs === 5 * MINUTE,
  'at the roll deadline': ({ requeueAfterMs = 0 }, { rollDeadlineMs }) =>
    requeueAfterMs <= rollDeadlineMs && requeueAfterMs > rollDeadlineMs * 0.9,
  'when the retention has passed': ({ requeueAfterMs = 0 }) => isJustBelow(requeueAfterMs, 60 * MINUTE),
  'when the window opens': ({ requeueAfterMs = 0 }) =>
    requeueAfterMs > 40 * MINUTE && requeueAfterMs <= 50 * MINUTE,
  'with back-off': ({ outcome }) => outcome === 'failed',
};

function isJustBelow(ms: number, limitMs: number): boolean {
  return ms <= limitMs && ms > limitMs - MINUTE;
}

/**
 * Runs one row: sets up the initial state, makes the change, and checks the operator's writes, condition and Events. Then checks that a
 * second reconcile changes nothing.
 */
export async function play(row: StateRow, stage: Stage): Promise<void> {
  const world = new World(stage, row, await stage.createNamespace(row.id));
  try {
    await row.arrange(world);
    await world.waitUntilIdle();
    const before = await takeSnapshot(world);
    const journal = new Journal(world);
    await row.act(world);
    const check = async (): Promise<void> => {
      expect(journal.outcomes()).not.toEqual([]);
      await expectOutcome(row, world, journal, before);
    };
    await eventually(check, { timeoutMs: PATIENCE_MS }).catch((error: unknown) => {
      // The condition alone does not show whether the operator never reconciled, saw another state, or failed.
      const did = JSON.stringify({ writes: journal.writes(), outcomes: journal.outcomes() }, null, 1);
      throw new Error(`not as the row says after ${PATIENCE_MS} ms; the operator did ${did}`, {
        cause: error,
      });
    });
    await world.waitUntilIdle();
    await check();
    await row.verify?.(world);
    await reconcileAgain(row, world, journal, stage);
  } finally {
    await world.cleanUp();
  }
}

interface Snapshot {
  condition: unknown;
  deployed: Deployed;
  events: Map<string, number>;
}

async function takeSnapshot(world: World): Promise<Snapshot> {
  return {
    condition: await world.condition(),
    deployed: await world.readDeployed(),
    events: new Map((await world.events()).map(({ name, count }) => [name, count])),
  };
}

async function expectOutcome(row: StateRow, world: World, journal: Journal, before: Snapshot): Promise<void> {
  const { condition } = row;
  const found = await world.condition();
  if (condition === 'none') expect(found).toBeUndefined();
  else if (condition === 'unchanged') expect(found).toEqual(before.condition);
  else expect(found).toMatchObject({ ...condition });
  await expectMessage(found?.message, row.message, world);
  const isCertain = (write: string) => !row.racing?.some((each) => each === write);
  expect(listWrites(row, journal).filter(isCertain)).toEqual(row.writes.filter(isCertain));
  await expectDeployed(row, world, before.deployed);
  const events = (await world.events()).filter(({ name, count }) => count > (before.events.get(name) ?? 0));
  expect(events.map(({ text }) => text)).toEqual(row.events);
  await expectMessage(events.at(-1)?.message, row.eventMessage, world);
}

/** Compares a message with a row's template, which may contain placeholders. */
async function expectMessage(found: unknown, expected: string | undefined, world: World): Promise<void> {
  if (expected === undefined) return;
  const { hash } = await world.readDeployed();
  const message = String(found)
    .replaceAll(world.namespace, '<namespace>')
    .replaceAll(/\b[0-9a-f]{64}\b/g, '<sha256>')
    .replaceAll(/\b[0-9a-f]{8}\b/g, (each) => (each === hash ? '<deployed>' : '<hash>'))
    .replaceAll(/\d{4}-\d\d-\d\d \d\d:\d\d UTC/g, '<time>');
  const pattern = expected.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&').replaceAll('…', '.*');
  expect(message).toMatch(new RegExp(`^${pattern}$`));
}

/** Returns the operator's writes. Writes that are retried with back-off count only once. */
function listWrites({ requeue }: StateRow, journal: Journal): string[] {
  const writes = journal.writes();
  return requeue === 'with back-off' ? [...new Set(writes)] : writes;
}

async function expectDeployed({ deployed }: StateRow, world: World, before: Deployed): Promise<void> {
  if (deployed === 'other') return;
  const now = await world.readDeployed();
  if (deployed === 'as before') expect(now).toEqual(before);
  else if (deployed === 'previous') expect(now).toEqual(world.firstRevision);
  else if (deployed === 'nothing') expect(now.hash).toBeUndefined();
  else if (deployed === 'hash only') expect(now).toEqual({ hash: before.hash, content: undefined });
  else {
    expect(now.hash).toBe(sha256Hex(now.content ?? '').slice(0, 8));
    const said = await world.policyHash();
    // KCM's own ClusterAuditPolicy has no status.
    if (said !== undefined) expect(now.hash).toBe(said);
    expect(now.content).toContain(`- ${world.id}\n`);
  }
}

/**
 * Touches the cluster, so that the operator reconciles it again. Then checks the writes, and when the operator
 * requeues it.
 */
async function reconcileAgain(row: StateRow, world: World, journal: Journal, stage: Stage): Promise<void> {
  const second = new Journal(world);
  const isThere = await world.touch();
  if (isThere) {
    await eventually(() => expect(second.outcomes()).not.toEqual([]));
    await world.waitUntilIdle();
  }
  expect(listWrites(row, second)).toEqual(row.again ?? []);
  // Right after a rollout, the operator reconciles once more without a change.
  await eventually(() => {
    const last = (isThere ? second : journal).outcomes().at(-1);
    if (last === undefined || !REQUEUES[row.requeue](last, stage))
      throw new Error(`requeue should be "${row.requeue}", the last reconcile was ${JSON.stringify(last)}`);
  });
}
