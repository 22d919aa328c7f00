import { play } from './play.ts';
import type { Group, StageName, StateRow } from './row.ts';
import { Stage, type StageOptions } from './stage.ts';
import { STATES } from './table.ts';

const withTitles = (rows: readonly StateRow[]) =>
  rows.map((row) => [`${row.id}: ${row.given}`, row] as const);

/** Defines a test for each row in the given groups. Each row gets its own operator and namespace on the shared API server. */
export function describeStates(groups: readonly Group[], options: StageOptions = {}): void {
  describe.each(groups)('%s', (group) => {
    const rows = STATES.filter((row) => row.group === group && row.stage === undefined);
    test.concurrent.each(withTitles(rows))('%s', async (_title, row) => {
      const stage = await Stage.start('states', options);
      await play(row, stage).finally(() => stage.stop());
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
