import { readPolicyFile, readPolicySpec } from '../../../../src/policy/content.ts';
import { buildLintWarnings } from '../../../../src/analysis/lint/warnings.ts';

const spec = (...rules: object[]) => readPolicySpec({ policy: { rules } });

describe('webhook lint warnings', () => {
  test("the webhook's lint warnings are sorted with errors first, and each warning includes a rule ID, a path and an example request", () => {
    const warnings = buildLintWarnings(
      spec({ level: 'Metadata', users: ['robot'], verbs: ['*'] }, { level: 'Request' }),
    );
    expect(warnings[0]).toBe('AP008 rule 1, verbs[0]: "*" is not a wildcard here, so it matches no request');
    expect(warnings[1]).toMatch(
      /^AP021 rule 2, level: .* \(user=jane verb=create secrets .* → Request by rule 2\)$/,
    );
    expect(warnings).toHaveLength(2);
  });

  test('the webhook returns at most five lint warnings, and the last one says how many findings were omitted', () => {
    const warnings = buildLintWarnings(
      spec(...Array.from({ length: 9 }, () => ({ level: 'Metadata', verbs: ['POST'] })), { level: 'None' }),
    );
    expect(warnings).toHaveLength(5);
    expect(warnings[4]).toMatch(/^and \d+ more\. Run kubectl audit-policy lint to see all$/);
  });

  test('the webhook does not warn about informational lint findings', () => {
    const warnings = buildLintWarnings(
      spec({ level: 'Metadata', userGroups: ['humans'] }, { level: 'None' }),
      {
        profiles: ['allow-list'],
      },
    );
    expect(warnings).toEqual([]);
    expect(buildLintWarnings(spec({ level: 'Metadata' })).join('\n')).not.toContain('AP032');
  });

  test("each webhook lint warning is one short line, regardless of the policy's content", () => {
    const long = `*${'x'.repeat(5000)}\u202e\n`;
    for (const warning of buildLintWarnings(
      spec({ level: 'Metadata', users: [long], verbs: [long] }, { level: 'Metadata' }),
    )) {
      expect(warning.length).toBeLessThanOrEqual(256);
      expect(warning).toMatch(/^[\x20-\x7e→…]*$/);
    }
  });

  test("the webhook's lint warnings explain why a policy is invalid", () => {
    expect(
      buildLintWarnings(readPolicyFile('apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: []\n')),
    ).toEqual([expect.stringMatching(/^AP002 rules: loaded illegal policy with 0 rules/)]);
  });
});
