import { play } from './play.ts';
import type { Group, StageName, StateRow } from './row.ts';
import { Stage, type StageOptions } from './stage.ts';
import { STATES } from './table.ts';

/** The number of rows that are played at the same time. */
const AT_A_TIME = 6;

type Order = 'side by side' | 'one by one';

/** Defines a test for each row of some groups, on the shared API server. */
export function describeStates(groups: readonly Group[], options: StageOptions = {}): void {
  const rows = STATES.filter(({ group, stage }) => groups.includes(group) && stage === undefined);
  describeRows(rows, 'side by side', () => Stage.start('states', options));
}

/** Defines a test for each row of a stage that the caller sets up. */
export function describeStage(
  name: StageName,
  order: Order,
  start: () => Promise<Stage>,
  stop: () => Promise<void>,
): void {
  describeRows(
    STATES.filter(({ stage }) => stage === name),
    order,
    start,
    stop,
  );
}

/**
 * Defines the tests of some rows. A row mostly waits to see that nothing more happens, so rows that concern only their
 * own cluster may be played side by side. Each test reports the result of its own row.
 */
function describeRows(
  rows: readonly StateRow[],
  order: Order,
  start: () => Promise<Stage>,
  stop?: () => Promise<void>,
): void {
  const played = new Map(rows.map(({ id }) => [id, Promise.withResolvers<undefined>()]));
  let stage: Stage | undefined;
  beforeAll(async () => {
    const started = await start();
    stage = started;
    // A row may fail before its test begins. Without this, that would be an unhandled rejection; the test reports the
    // failure.
    for (const { promise } of played.values()) promise.catch(() => undefined);
    void playAll(rows, order === 'one by one' ? 1 : AT_A_TIME, (row) =>
      play(row, started).then(
        () => played.get(row.id)?.resolve(undefined),
        (error: unknown) => played.get(row.id)?.reject(error),
      ),
    );
  });
  afterAll(async () => {
    await stage?.stop();
    await stop?.();
  });
  for (const group of new Set(rows.map((row) => row.group))) {
    describe(group, () => {
      const cases = rows
        .filter((row) => row.group === group)
        .map(({ id, given }) => [`${id}: ${given}`, id] as const);
      test.each(cases)('%s', async (_title, id) => {
        await played.get(id)?.promise;
      });
    });
  }
}

/** Plays a few rows at a time. `playOne` never rejects. */
async function playAll(
  rows: readonly StateRow[],
  atATime: number,
  playOne: (row: StateRow) => Promise<unknown>,
): Promise<void> {
  const waiting = [...rows];
  const work = async (): Promise<void> => {
    for (let row = waiting.shift(); row !== undefined; row = waiting.shift()) await playOne(row);
  };
  await Promise.all(Array.from({ length: atATime }, work));
}
