import { readFileSync } from 'node:fs';
import { formatGapIds } from '../src/analysis/lint/enforcement/acceptance.ts';
import { findGaps } from '../src/analysis/lint/enforcement/search.ts';
import { ANNOTATION_ACCEPTED_GAPS } from '../src/api/names.ts';
import type { PolicyRule } from '../src/policy/types.ts';
import { fixText } from '../src/analysis/lint/fix-text.ts';
import { readMinimumFile } from '../src/analysis/minimum/config-map.ts';
import { STANDARD_MINIMUMS } from '../src/analysis/minimum/standards.ts';
import { readPolicyFile } from '../src/policy/content.ts';
import { readMinimums } from '../src/operator/webhook/minimum.ts';
import { localValidator } from '../src/operator/webhook/validator.ts';
import { drop, EVERYTHING, exemptions, MINIMUM } from '../test/support/webhook-minimum.ts';

const RULES = 300;
const RUNS = 5;

/** Measures the webhook's CPU time for a large policy, with lint enforced and a minimum under both keys. */
export async function benchMinimum(): Promise<string> {
  const good = [...exemptions(RULES - 2), drop('events'), EVERYTHING];
  const weak = good.with(-2, drop('pods/exec'));
  const accepted = formatGapIds(findGaps({ rules: good as PolicyRule[] }).gaps);
  const cases = [
    [
      'a new policy that keeps the minimum, with 149 accepted gaps',
      buildAdmissionReview(good, undefined, accepted),
    ],
    [
      'a harmless edit of that policy, without the annotation',
      buildAdmissionReview(good.with(-2, drop('endpoints')), good),
    ],
    ['an edit that breaks it', buildAdmissionReview(weak, good)],
    [
      'an edit of a policy that is below it',
      buildAdmissionReview(weak, weak.toSpliced(0, 0, drop('events'))),
    ],
  ] as const;
  const minimums = readMinimums({ warn: MINIMUM, refuse: MINIMUM });
  let text = `The webhook's answer for ${RULES} rules, CPU time, median of ${RUNS} runs\n`;
  for (const [title, body] of cases) {
    const times: number[] = [];
    let answer = '';
    while (times.length < RUNS) {
      const started = process.cpuUsage();
      await localValidator.read(body);
      const validated = await localValidator.admitPolicy(body, {
        lint: { profiles: ['baseline'], enforce: true },
      });
      const compared = await localValidator.admitByMinimums(body, minimums);
      const message = compared.message ?? validated.message;
      const warnings = [
        ...compared.warnings,
        ...validated.warnings.filter((text) => text.startsWith('lint:')),
      ];
      const { user, system } = process.cpuUsage(started);
      times.push(Math.round((user + system) / 1000));
      answer = message === undefined ? ['allowed', ...warnings].join('\n    ') : `refused: ${message}`;
    }
    text += `  ${title}: ${times.sort((a, b) => a - b)[Math.floor(RUNS / 2)] ?? 0} ms\n    ${answer}\n`;
  }
  return text + measureRepair();
}

/** Measures one `lint --fix` run on a policy that violates the minimum in many rules. */
function measureRepair(): string {
  const policy = readFileSync(
    new URL('../test/corpus/minimum/many-exemptions.yaml', import.meta.url),
    'utf8',
  );
  const { minimums } = readMinimumFile(STANDARD_MINIMUMS.get('minimum-pci') ?? '');
  const started = process.cpuUsage();
  const { fixes: corrections } = fixText(policy, readPolicyFile, { minimums });
  const { user, system } = process.cpuUsage(started);
  return `lint --fix with minimum-pci, 97 lines, ${corrections.length} fixes: ${Math.round((user + system) / 1000)} ms of CPU time\n`;
}

function buildAdmissionReview(rules: object[], before?: object[], accepted?: string): Buffer {
  const request = {
    uid: 'bench',
    operation: before === undefined ? 'CREATE' : 'UPDATE',
    object: {
      metadata: { annotations: { [ANNOTATION_ACCEPTED_GAPS]: accepted } },
      spec: { policy: { rules } },
    },
    oldObject: { spec: { policy: { rules: before } } },
  };
  return Buffer.from(JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request }));
}
