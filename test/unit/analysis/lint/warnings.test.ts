import { readPolicyFile, readPolicySpec } from '../../../../src/policy/content.ts';
import { buildLintWarnings } from '../../../../src/analysis/lint/warnings.ts';

const spec = (...rules: object[]) => readPolicySpec({ policy: { rules } });

describe('lint warnings of the webhook', () => {
  test('errors come first, then warnings, with rule, path and example request', () => {
    const warnings = buildLintWarnings(
      spec({ level: 'Metadata', users: ['robot'], verbs: ['*'] }, { level: 'Request' }),
    );
    expect(warnings[0]).toBe('AP008 rule 1, verbs[0]: "*" is not a wildcard here, so it matches no request');
    expect(warnings[1]).toMatch(
      /^AP021 rule 2, level: .* \(user=jane verb=create secrets .* → Request by rule 2\)$/,
    );
    expect(warnings[2]).toMatch(/^AP035 /);
  });

  test('at most five, and the last says how many are left', () => {
    const warnings = buildLintWarnings(
      spec(...Array.from({ length: 9 }, () => ({ level: 'Metadata', verbs: ['POST'] })), { level: 'None' }),
    );
    expect(warnings).toHaveLength(5);
    expect(warnings[4]).toMatch(/^and \d+ more\. Run kubectl audit-policy lint to see all$/);
  });

  test('no infos', () => {
    const warnings = buildLintWarnings(
      spec({ level: 'Metadata', userGroups: ['humans'] }, { level: 'None' }),
      {
        profiles: ['allow-list'],
      },
    );
    expect(warnings).toEqual([]);
    expect(buildLintWarnings(spec({ level: 'Metadata' })).join('\n')).not.toContain('AP032');
  });

  test('each warning is one short line, whatever the policy contains', () => {
    const long = `*${'x'.repeat(5000)}\u202e\n`;
    for (const warning of buildLintWarnings(
      spec({ level: 'Metadata', users: [long], verbs: [long] }, { level: 'Metadata' }),
    )) {
      expect(warning.length).toBeLessThanOrEqual(256);
      expect(warning).toMatch(/^[\x20-\x7e→…]*$/);
    }
  });

  test('a refused policy: the warning gives the reason', () => {
    expect(
      buildLintWarnings(readPolicyFile('apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: []\n')),
    ).toEqual([expect.stringMatching(/^AP002 rules: loaded illegal policy with 0 rules/)]);
  });
});
