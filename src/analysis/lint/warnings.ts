import type { PolicyContent } from '../../policy/content.ts';
import { formatRulePath } from '../../policy/problem.ts';
import { describeWitness } from '../request-space/describe.ts';
import { markAccepted } from './enforcement/accepted-findings.ts';
import { lintPolicy, type Finding, type LintOptions } from './lint.ts';

/** kubectl prints one warning per line, and users rarely read more than a few. */
const MAX_WARNINGS = 5;
/** If the warnings in a response exceed 4 KiB in total, the API server truncates each warning to this length. */
const MAX_CHARACTERS = 256;

/** The work limits. They are fifty times what a typical policy needs, and a search reaches them in under 0.1 s. */
const WORK_LIMITS = { maxPerQuestion: 100_000, maxTotal: 300_000 };

/** Returns up to five one-line admission warnings, errors first. The last warning lists any checks that reached the work limit. */
export function buildLintWarnings(content: PolicyContent, options: LintOptions = {}): string[] {
  const { findings, undecided } = lintPolicy(content, {
    space: WORK_LIMITS,
    skipFixTrials: true,
    markAccepted,
    ...options,
  });
  const worst = findings.filter(({ severity, isAccepted }) => severity !== 'info' && !isAccepted);
  const skipped = undecided.length > 0 ? [formatUndecided(undecided)] : [];
  const room = MAX_WARNINGS - skipped.length;
  const shown = worst.length > room ? worst.slice(0, room - 1) : worst;
  const more = worst.length - shown.length;
  return [
    ...shown.map(formatWarning),
    ...(more > 0 ? [`and ${more} more. Run kubectl audit-policy lint to see all`] : []),
    ...skipped,
  ];
}

function formatWarning({ id, path, message, witness }: Finding): string {
  const where = path === '' ? '' : `${formatRulePath(path)}: `;
  return truncate(`${id} ${where}${message}${witness === undefined ? '' : ` (${describeWitness(witness)})`}`);
}

function formatUndecided(ids: readonly string[]): string {
  return truncate(
    `not checked, because it would delay the request: ${ids.join(', ')}. Run kubectl audit-policy lint`,
  );
}

function truncate(text: string): string {
  return text.length <= MAX_CHARACTERS ? text : `${text.slice(0, MAX_CHARACTERS - 1)}…`;
}
