import { parseArgs } from 'node:util';
import { runJest } from './child.ts';

/** Runs the unit tests with different generated cases from CI. `node test/long/properties.ts [--seed N] [--rounds N]` */
const { values } = parseArgs({
  options: { seed: { type: 'string', default: '2' }, rounds: { type: 'string', default: '5' } },
});
let status = 0;
for (let round = 0; round < Number(values.rounds); round += 1) {
  const seed = String(Number(values.seed) + round);
  console.log(`seed ${seed}`);
  status = Math.max(
    status,
    await runJest(['--selectProjects', 'unit'], {
      AUDIT_POLICY_TEST_SEED: seed,
      AUDIT_POLICY_TEST_FULL: '1',
    }),
  );
}
process.exitCode = status;
