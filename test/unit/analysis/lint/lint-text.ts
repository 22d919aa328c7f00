import { readPolicyFile, type PolicyContent } from '../../../../src/policy/content.ts';
import type { KubernetesVersion } from '../../../../src/policy/kubernetes-version.ts';
import { applySuppressions, type SuppressionResult } from '../../../../src/analysis/lint/ignore.ts';
import { lintPolicy, type LintOptions } from '../../../../src/analysis/lint/lint.ts';

/** Lints a policy file as the `lint` command does, using the Kubernetes version from the options if one is set. */
export function lintText(text: string, options: LintOptions = {}): SuppressionResult {
  const result = lintPolicy(read(text, options.version), options);
  return applySuppressions(text, result.findings, result.checked);
}

function read(text: string, version: KubernetesVersion | undefined): PolicyContent {
  const content = readPolicyFile(text);
  const refusals = version === undefined ? [] : (content.accepted?.checkVersion(version) ?? []);
  if (refusals.length === 0 || content.accepted === undefined) return content;
  const { accepted, ...rest } = content;
  return { ...rest, draft: accepted.policy, problems: [...content.problems, ...refusals] };
}
