import { applySuppressions, type IgnoredFinding } from '../../analysis/lint/ignore.ts';
import { compareFindings, lintPolicy, type Finding, type LintOptions } from '../../analysis/lint/lint.ts';
import type { CheckedPolicy } from './policies.ts';

export interface LintedPolicy {
  policy: CheckedPolicy;
  /** Sorted by severity, then by position in the file. */
  findings: readonly Finding[];
  /** The findings that were suppressed by a `lint-ignore` comment. */
  ignored: readonly IgnoredFinding[];
  /** The IDs of the lint rules that reached their work limit before finishing. */
  undecided: readonly string[];
}

/** Lints all policies in one input. Suppression comments apply to the whole input, so findings about them go to the first policy. */
export function lintInput(policies: readonly CheckedPolicy[], options: LintOptions): LintedPolicy[] {
  const results = policies.map((policy) =>
    lintPolicy(policy, { ...options, validateOnly: policy.isMinimum === true }),
  );
  const all = results.flatMap(({ findings }) => findings);
  // A suppression comment could refer to any of the policies, so only count the lint rules that ran on all of them.
  const [first] = results;
  const checked = new Set(
    [...(first?.checked ?? [])].filter((id) => results.every((result) => result.checked.has(id))),
  );
  const suppressed = applySuppressions(policies[0]?.source.text ?? '', all, checked);
  const unsuppressed = new Set(suppressed.findings);
  const known = new Set(all);
  const commentFindings = suppressed.findings.filter((finding) => !known.has(finding));
  // A patched policy has the same source lines as its base and repeats most of the base's findings. Report each finding only once.
  const reported = new Set<string>();
  const isNew = ({ patchedBy }: CheckedPolicy, { id, position, message }: Finding): boolean => {
    const key = JSON.stringify([id, position, message]);
    const isRepeated = patchedBy !== undefined && reported.has(key);
    reported.add(key);
    return !isRepeated;
  };
  return policies.map((policy, index) => {
    const { findings = [], undecided = [] } = results[index] ?? {};
    const own = [
      ...findings.filter((finding) => unsuppressed.has(finding)),
      ...(index === 0 ? commentFindings : []),
    ];
    const ownFindings = new Set(findings);
    const ignored = suppressed.ignored.filter(({ finding }) => ownFindings.has(finding));
    return {
      policy,
      findings: own.filter((finding) => isNew(policy, finding)).sort(compareFindings),
      ignored,
      undecided,
    };
  });
}
