import { sharedApi, sharedOperatorKubeconfig, type Api } from '../support/api.ts';
import { EDITED_WHILE_DOWN, SCENARIOS, scenarioNamed } from '../support/crash-sweep/scenarios.ts';
import { killAfterEach, openLabs, sweep } from '../support/crash-sweep/sweep.ts';
import { run, type Lab } from '../support/crash-sweep/run.ts';
import { buildProgram, type BuiltProgram } from '../support/operator-process.ts';

/** One cluster keeps this test short. `npm run test:long -- --only crash-sweep` uses six, and also kills the operator twice in a row. */
const CLUSTERS = 1;
const SIDE_BY_SIDE = 3;

let api: Api;
let program: BuiltProgram;
let labs: Lab[];
let close: () => Promise<void>;

beforeAll(async () => {
  program = buildProgram();
  api = await sharedApi();
  ({ labs, close } = await openLabs(api, program, sharedOperatorKubeconfig(), SIDE_BY_SIDE));
});

afterAll(async () => {
  await close();
  api.close();
  program.remove();
});

test.each(SCENARIOS)(
  '$name: an operator killed after any write still reaches the same final state',
  async (scenario) => {
    const { undisturbed, disturbed } = await sweep(labs, scenario, CLUSTERS);
    // The operator was killed after every write of the undisturbed run. One write may be missing, because the operator updates the cluster
    // counts of a policy only from time to time.
    expect(disturbed.length).toBeGreaterThanOrEqual(undisturbed.writes - 1);
    expect(undisturbed.writes).toBeGreaterThanOrEqual(CLUSTERS * 2);
    expect(disturbed.flatMap(({ warnings }) => warnings)).toEqual([]);
  },
);

test.each(EDITED_WHILE_DOWN)(
  '$name while the operator is down: no half-written change remains',
  async (scenario) => {
    // These kills reach from the first ConfigMap to the first values. `npm run test:long` kills after more writes.
    const killed = await killAfterEach(labs, scenario, CLUSTERS, [3, 4, 5]);
    expect(killed).toBe(3);
  },
);

test('a crash loop of the operator is not mistaken for another writer', async () => {
  const [lab] = labs;
  if (lab === undefined) throw new Error('no lab');
  const create = scenarioNamed('create');
  const { state } = await run(lab, create, { clusters: 1, kills: [] });
  // The first kill follows the status of the policy, the revision and the ConfigMap. The next two processes are each killed after their
  // first write.
  const { killedAfter } = await run(lab, create, { clusters: 1, kills: [3, 1, 1], expected: state });
  expect(killedAfter).toHaveLength(3);
  expect(killedAfter[0]).toMatch(/^POST configmaps/);
});
