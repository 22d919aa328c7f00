import { parseArgs } from 'node:util';
import * as fc from 'fast-check';
import { type Profile, PROFILES } from '../../src/analysis/lint/rule.ts';
import {
  checkAdvice,
  verifyAutomaticFixes,
  generatedSample,
  loadSamples,
  type Sample,
} from '../support/advice.ts';

/**
 * Applies all lint advice and checks what `--fix` writes, for the rule examples and the corpus under every profile, and for generated
 * policies. `node test/long/advice.ts [--seed N]... [--count N]`
 */
const { values } = parseArgs({
  options: {
    seed: { type: 'string', multiple: true, default: ['1'] },
    count: { type: 'string', default: '1000' },
  },
});
const samples: Sample[] = loadSamples().flatMap((sample) =>
  (Object.keys(PROFILES) as Profile[]).map((profile) => ({
    ...sample,
    options: { ...sample.options, profiles: [profile] },
  })),
);
for (const seed of values.seed)
  samples.push(...(await fc.sample(generatedSample, { seed: Number(seed), numRuns: Number(values.count) })));
let [followed, fixes, failed] = [0, 0, 0];
for (const sample of samples) {
  const result = checkAdvice(sample);
  followed += result.followed;
  const automatic = verifyAutomaticFixes(sample);
  fixes += automatic.fixes;
  const faults = [...result.faults, ...automatic.faults];
  if (faults.length === 0) continue;
  failed++;
  console.log(`${sample.name}, ${JSON.stringify(sample.options)}: ${JSON.stringify(sample.policy)}`);
  for (const fault of faults) console.log(`  ${fault}`);
}
console.log(
  `${samples.length} policies, ${followed} hints followed, ${fixes} automatic fixes, ${failed} policies with a fault`,
);
process.exitCode = failed > 0 ? 1 : 0;
