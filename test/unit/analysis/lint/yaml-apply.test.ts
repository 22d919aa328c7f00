import { lintPolicy, type LintOptions } from '../../../../src/analysis/lint/lint.ts';
import { readPolicySpec } from '../../../../src/policy/content.ts';
import type { AuditPolicy } from '../../../../src/policy/types.ts';

const omitStages = ['RequestReceived'];
const REST = { level: 'Metadata', omitStages };
const RIGHTS = { level: 'Request', resources: [{ group: 'rbac.authorization.k8s.io' }] };

/** Returns the paths of the AP049 findings. */
function found(policy: AuditPolicy, options: LintOptions): string[] {
  const { findings } = lintPolicy(readPolicySpec({ policy }), options);
  return findings.filter(({ id }) => id === 'AP049').map(({ path }) => path);
}

test.each<[string, AuditPolicy, string[]]>([
  ['omitted by the policy', { omitStages, rules: [RIGHTS, REST] }, ['omitStages[0]']],
  [
    'omitted by the policy, two rules',
    { omitStages, rules: [RIGHTS, { level: 'Request' }] },
    ['omitStages[0]'],
  ],
  ['omitted by the rule', { rules: [{ ...RIGHTS, omitStages }, REST] }, ['rules[0].omitStages[0]']],
  ['with responses', { rules: [{ level: 'RequestResponse', omitStages }] }, ['rules[0].omitStages[0]']],
  ['kept for changes of permissions', { rules: [RIGHTS, { level: 'Request', omitStages }] }, []],
  ['level Metadata', { omitStages, rules: [{ ...RIGHTS, level: 'Metadata' }, REST] }, []],
  ['other verbs', { omitStages, rules: [{ ...RIGHTS, verbs: ['create', 'delete'] }, REST] }, []],
  ['other kinds', { omitStages, rules: [{ level: 'Request', resources: [{ group: 'apps' }] }, REST] }, []],
])('AP049: %s', (_, policy, places) => {
  for (const minor of [34, 36]) expect(found(policy, { version: { major: 1, minor } })).toEqual(places);
  for (const options of [{ version: { major: 1, minor: 37 } }, {}])
    expect(found(policy, options)).toEqual([]);
});
