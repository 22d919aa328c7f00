import { parse } from 'yaml';
import { readAcceptedGaps } from '../../../../src/analysis/lint/enforcement/acceptance.ts';
import { lintPolicy } from '../../../../src/analysis/lint/lint.ts';
import { PRESETS } from '../../../../src/analysis/presets/all.ts';
import { admitByGaps } from '../../../../src/operator/webhook/gaps.ts';
import { readPolicySpec } from '../../../../src/policy/content.ts';
import type { AuditPolicy, PolicyRule } from '../../../../src/policy/types.ts';
import { isHarmful } from '../../analysis/lint/enforcement/harm.ts';
import { run } from '../../cli/run.ts';

function* listSlips(policy: AuditPolicy): Generator<[string, AuditPolicy]> {
  const { rules = [] } = policy;
  yield ['ResponseComplete is omitted', { ...policy, omitStages: ['ResponseComplete'] }];
  for (const [i, rule] of rules.entries()) {
    const slip = (name: string, changed: PolicyRule[]): [string, AuditPolicy] => [
      `rule ${i + 1} ${name}`,
      { ...policy, rules: changed },
    ];
    const change = (name: string, fields: object) => slip(name, rules.with(i, { ...rule, ...fields }));
    yield slip('is deleted', rules.toSpliced(i, 1));
    yield slip('is the only rule', [rule]);
    yield slip('comes first', [rule, ...rules.toSpliced(i, 1)]);
    if (i > 0) yield slip('moves up', rules.toSpliced(i - 1, 2, rule, rules[i - 1]!));
    yield change('omits ResponseComplete', { omitStages: [...(rule.omitStages ?? []), 'ResponseComplete'] });
    for (const level of ['None', 'Metadata', 'Request', 'RequestResponse'])
      yield change(`has level ${level}`, { level });
    for (const [field, values] of Object.entries(rule)) {
      if (!Array.isArray(values)) continue;
      yield change(`loses ${field}`, { [field]: [] });
      for (const j of values.keys())
        yield change(`loses ${field}[${j}]`, { [field]: values.toSpliced(j, 1) });
    }
    for (const [j, entry] of (rule.resources ?? []).entries())
      for (const resources of [[], ...(entry.resources ?? []).map((_, k, all) => all.toSpliced(k, 1))])
        yield change(`has [${resources.join()}] in resources[${j}]`, {
          resources: rule.resources!.with(j, { ...entry, resources }),
        });
  }
}

describe.each(PRESETS)('the preset $name', ({ name, parameters, profile }) => {
  let object: { spec: { policy: AuditPolicy } };
  beforeAll(async () => {
    const options = parameters.includes('groups') ? ['--group', 'dev'] : [];
    object = parse((await run(['generate', name, '--name', 'p', ...options])).out) as typeof object;
  });
  const isAdmitted = (policy: AuditPolicy) =>
    admitByGaps({ acceptedGaps: readAcceptedGaps(object), policy }, ['baseline']).allowed;

  test('is admitted as generate prints it, also under its own profile', () => {
    const change = {
      acceptedGaps: readAcceptedGaps(object),
      policy: object.spec.policy,
    };
    for (const each of ['baseline', profile] as const)
      expect(admitByGaps(change, [each])).toEqual({ allowed: true, warnings: [] });
  });

  test('has every harmful slip denied', () => {
    const before = object.spec.policy;
    const harmful = [...listSlips(before)].filter(([, policy]) => isHarmful(before, policy));
    expect(harmful.length).toBeGreaterThan(15);
    const admitted = harmful.filter(([, policy]) => isAdmitted(policy));
    expect(admitted.map(([slip]) => slip)).toEqual([]);
  }, 60_000);

  test('has no slip denied to which lint does not object', () => {
    const before = object.spec.policy;
    const onlyIds = new Set(['AP011', 'AP014', 'AP021', 'AP025', 'AP031', 'AP050']);
    const isClean = (policy: AuditPolicy) =>
      lintPolicy(readPolicySpec({ policy }), { onlyIds, skipFixTrials: true }).findings.every(
        ({ severity }) => severity === 'info',
      );
    const denied = [...listSlips(before)].filter(([, policy]) => !isAdmitted(policy) && isClean(policy));
    expect(denied.map(([slip]) => slip)).toEqual([]);
  }, 60_000);
});
