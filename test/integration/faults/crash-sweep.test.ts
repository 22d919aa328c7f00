import { sharedApi, sharedOperatorKubeconfig, type Api } from '../../support/api.ts';
import { EDITED_WHILE_DOWN, SCENARIOS, findScenario } from '../../support/crash-sweep/scenarios.ts';
import { killAfterEach, openLabs, runUndisturbed } from '../../support/crash-sweep/sweep.ts';
import { run, type Lab } from '../../support/crash-sweep/run.ts';
import { buildProgram, Program, type BuiltProgram } from '../../support/operator-process.ts';

/**
 * This file kills the operator after every second write, with one cluster. `npm run test:long -- --only crash-sweep` kills it after every
 * write, with six clusters, and also twice in a row.
 */
const CLUSTERS = 1;
const SIDE_BY_SIDE = 3;

let api: Api;
let program: BuiltProgram;
let labs: Lab[];
let close: () => Promise<void>;

beforeAll(async () => {
  program = buildProgram();
  // A killed process does not write the compile cache, so fill it first.
  await new Program(program, ['--version']).ended;
  api = await sharedApi();
  ({ labs, close } = await openLabs(api, program, sharedOperatorKubeconfig(), SIDE_BY_SIDE));
});

afterAll(async () => {
  await close();
  api.close();
  program.remove();
});

test.each(SCENARIOS.map((scenario, index) => ({ ...scenario, parity: index % 2 })))(
  '$name: an operator that is killed after a write still reaches the same final state',
  async (scenario) => {
    const { state, writes } = await runUndisturbed(labs, scenario, CLUSTERS);
    expect(writes).toBeGreaterThanOrEqual(CLUSTERS * 2);
    const kills = Array.from({ length: writes }, (_, index) => index + 1).filter(
      (k) => k % 2 === scenario.parity,
    );
    const runs = await killAfterEach(labs, scenario, CLUSTERS, kills, state);
    // The last write may be missing, because the undisturbed run also counts a write that it repeated after a conflict.
    expect(runs.filter(({ killedAfter }) => killedAfter.length === 0).length).toBeLessThanOrEqual(
      kills.includes(writes) ? 1 : 0,
    );
    expect(runs.flatMap(({ warnings }) => warnings)).toEqual([]);
  },
);

test.each(EDITED_WHILE_DOWN)(
  '$name while the operator is down: the change is not left partially written',
  async (scenario) => {
    // These kills cover the writes from the first ConfigMap to the first values. `npm run test:long` covers more writes.
    const runs = await killAfterEach(labs, scenario, CLUSTERS, [2, 3, 4]);
    expect(runs.flatMap(({ killedAfter }) => killedAfter)).toHaveLength(3);
  },
);

test('the operator does not mistake its own crash loop for interference from another writer', async () => {
  const [lab] = labs;
  if (lab === undefined) throw new Error('no lab');
  const create = findScenario('create');
  const { state } = await run(lab, create, { clusters: 1, kills: [] });
  // The first kill follows the revision and the ConfigMap. The next two processes are each killed after their
  // first write.
  const { killedAfter } = await run(lab, create, { clusters: 1, kills: [2, 1, 1], expected: state });
  expect(killedAfter).toHaveLength(3);
  expect(killedAfter[0]).toMatch(/^POST configmaps/);
});
