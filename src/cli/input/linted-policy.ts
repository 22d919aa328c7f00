import { applySuppressions, type IgnoredFinding } from '../../analysis/lint/ignore.ts';
import { compareFindings, lintPolicy, type Finding, type LintOptions } from '../../analysis/lint/lint.ts';
import type { CheckedPolicy } from './policies.ts';

/** A policy, and the findings of lint. */
export interface LintedPolicy {
  policy: CheckedPolicy;
  /** The worst first, then by their place in the text. */
  findings: readonly Finding[];
  /** Findings that a comment suppresses. */
  ignored: readonly IgnoredFinding[];
  /** Ids of lint rules that could not be decided within the limit on their work. */
  undecided: readonly string[];
}

/** Lints the policies of one input. Its comments apply to all of them; the first policy gets the findings about comments. */
export function lintInput(policies: readonly CheckedPolicy[], options: LintOptions): LintedPolicy[] {
  const results = policies.map((policy) =>
    lintPolicy(policy, { ...options, validateOnly: policy.isMinimum === true }),
  );
  const all = results.flatMap(({ findings }) => findings);
  // A comment may apply to any of the policies.
  const [first] = results;
  const checked = new Set(
    [...(first?.checked ?? [])].filter((id) => results.every((one) => one.checked.has(id))),
  );
  const suppressed = applySuppressions(policies[0]?.source.text ?? '', all, checked);
  const unsuppressed = new Set(suppressed.findings);
  const known = new Set(all);
  const commentFindings = suppressed.findings.filter((finding) => !known.has(finding));
  // The result of a patch has the lines of its base, and mostly the same findings.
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
