import type { Change } from '../../policy/change.ts';
import type { Problem } from '../../policy/problem.ts';
import { formatFlow } from '../../policy/suggest-entries.ts';
import type { LintContext, RawFinding, Severity } from './rule.ts';

/** Converts validation problems to findings with the same message. `severity` overrides the severity of the problems. */
export function fromProblems(
  isSelected: (problem: Problem) => boolean,
  severity?: Severity,
): (context: LintContext) => RawFinding[] {
  return ({ problems }) =>
    problems.filter(isSelected).map((problem) => ({
      at: [],
      // Prefer `detail` to `message`, because `detail` includes the field name only when the sentence needs it.
      message: (problem.detail ?? problem.message).replace(/\.$/, ''),
      isFieldNamed: problem.predicate !== undefined,
      hint: buildHint(problem),
      severity: severity ?? problem.severity,
      problem,
    }));
}

/** Builds the hint for a problem, or returns "" if there is no advice beyond the lint rule's documentation. */
function buildHint({ suggestion, advice, changes = [] }: Problem): string {
  if (advice !== undefined) return advice;
  const isPlain = changes.every(
    (change) => change.kind === 'rename' || (change.kind === 'replace' && change.values[0] === suggestion),
  );
  if (suggestion !== undefined && isPlain) return `write ${suggestion === '' ? '""' : suggestion}`;
  return changes.map(describeChange).join(', and ');
}

function describeChange(change: Change): string {
  const last = change.at.at(-1);
  if (change.kind === 'rename') return `rename ${String(last)} to ${change.name}`;
  if (change.kind !== 'replace') return 'move the entry';
  const isField = typeof last === 'string';
  if (change.values.length === 0) return `remove ${isField ? last : 'the entry'}`;
  return `write ${isField ? `${last}: ` : ''}${change.values.map(formatFlow).join(', ')}`;
}

/** Checks whether the upstream validator rejects a value of one of these fields. */
export function isInvalid({ code, path }: Problem, ...fields: string[]): boolean {
  const [, field = ''] = /(?:^|\.)([^.[\]]+)(?:\[\d+\])*$/.exec(path) ?? [];
  return code === 'InvalidValue' && fields.includes(field);
}
