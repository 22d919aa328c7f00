import { lintPolicy, type LintOptions } from '../../../../src/analysis/lint/lint.ts';
import { readPolicySpec } from '../../../../src/policy/content.ts';
import type { AuditPolicy } from '../../../../src/policy/types.ts';

const omitStages = ['RequestReceived'];
const CATCH_ALL = { level: 'Metadata', omitStages };
const RBAC_RULE = { level: 'Request', resources: [{ group: 'rbac.authorization.k8s.io' }] };

/** Returns the paths of the AP049 findings. */
function listFindings(policy: AuditPolicy, options: LintOptions): string[] {
  const { findings } = lintPolicy(readPolicySpec({ policy }), options);
  return findings.filter(({ id }) => id === 'AP049').map(({ path }) => path);
}

test.each<[string, AuditPolicy, string[]]>([
  ['omitted by the policy', { omitStages, rules: [RBAC_RULE, CATCH_ALL] }, ['omitStages[0]']],
  [
    'omitted by the policy, two rules',
    { omitStages, rules: [RBAC_RULE, { level: 'Request' }] },
    ['omitStages[0]'],
  ],
  ['omitted by the rule', { rules: [{ ...RBAC_RULE, omitStages }, CATCH_ALL] }, ['rules[0].omitStages[0]']],
  ['with responses', { rules: [{ level: 'RequestResponse', omitStages }] }, ['rules[0].omitStages[0]']],
  ['kept for RBAC changes', { rules: [RBAC_RULE, { level: 'Request', omitStages }] }, []],
  ['level Metadata', { omitStages, rules: [{ ...RBAC_RULE, level: 'Metadata' }, CATCH_ALL] }, []],
  ['other verbs', { omitStages, rules: [{ ...RBAC_RULE, verbs: ['create', 'delete'] }, CATCH_ALL] }, []],
  [
    'other kinds',
    { omitStages, rules: [{ level: 'Request', resources: [{ group: 'apps' }] }, CATCH_ALL] },
    [],
  ],
])('AP049 checks how a policy records YAML server-side applies: %s', (_, policy, places) => {
  for (const minor of [34, 36])
    expect(listFindings(policy, { version: { major: 1, minor } })).toEqual(places);
  for (const options of [{ version: { major: 1, minor: 37 } }, {}])
    expect(listFindings(policy, options)).toEqual([]);
});
