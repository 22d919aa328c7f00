import { play } from './play.ts';
import type { Group, StageName, StateRow } from './row.ts';
import { Stage, type StageOptions } from './stage.ts';
import { STATES } from './table.ts';

const MAX_CONCURRENT_ROWS = 5;

const withTitles = (rows: readonly StateRow[]) =>
  rows.map((row) => [`${row.id}: ${row.given}`, row] as const);

/** Defines a test for each row in the given groups. Each row gets its own operator and namespace on the shared API server. */
export function describeStates(groups: readonly Group[], options: StageOptions = {}): void {
  describe.each(groups)('%s', (group) => {
    const rows = STATES.filter((row) => row.group === group && row.stage === undefined);
    const runs = new Map<StateRow, Promise<void>>();
    const start = (row: StateRow) =>
      runs.getOrInsertComputed(row, async () => {
        const stage = await Stage.start('states', options);
        await play(row, stage).finally(() => stage.stop());
      });
    afterAll(() => Promise.allSettled(runs.values()));
    // The runner has no `test.concurrent`, so each test also starts the next rows. Their own tests report their results.
    test.each(withTitles(rows))('%s', (_title, row) => {
      void Promise.allSettled(rows.slice(rows.indexOf(row)).slice(0, MAX_CONCURRENT_ROWS).map(start));
      return start(row);
    });
  });
}

/** Defines a test for each row of a stage that the caller sets up. The rows share its operator, and run in order. */
export function describeStage(name: StageName, start: () => Promise<Stage>, stop: () => Promise<void>): void {
  let stage: Stage | undefined;
  beforeAll(async () => {
    stage = await start();
  });
  afterAll(async () => {
    await stage?.stop();
    await stop();
  });
  test.each(withTitles(STATES.filter((row) => row.stage === name)))('%s', (_title, row) => play(row, stage!));
}
