import type { LintOptions } from '../../../../src/analysis/lint/lint.ts';
import type { LintRule } from '../../../../src/analysis/lint/rule.ts';
import { readMinimum } from '../../../../src/analysis/minimum/minimum.ts';

/** Expands a lint rule's example into a complete policy file. */
export function toExampleFile(text: string): string {
  return text.startsWith('apiVersion') ? `${text}\n` : `apiVersion: audit.k8s.io/v1\nkind: Policy\n${text}\n`;
}

export function toExampleOptions({ profiles, docs: { version, minimum } }: LintRule): LintOptions {
  return {
    profiles: profiles.slice(0, 1),
    ...(version && { version }),
    ...(minimum && { minimums: [readMinimum(toExampleFile(minimum)).minimum!] }),
  };
}
