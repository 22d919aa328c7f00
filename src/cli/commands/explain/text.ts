import type { Explanation } from '../../../analysis/explain.ts';
import { joinResource } from '../../../policy/kubernetes-api.ts';
import { describeRequest } from '../../../analysis/request-space/describe.ts';
import { formatRule } from '../../../text/format.ts';
import { type CheckedPolicy, describeOrigin, findRuleLine } from '../../input/policies.ts';
import type { RequestInput } from '../../input/request-input.ts';
import { Table } from '../../output/table.ts';
import { printableLine } from '../../output/terminal.ts';

export interface ExplainedRequest {
  policy: CheckedPolicy;
  input: RequestInput;
  explanation: Explanation;
}

/** Formats a request and the policy's decision. With `isVerbose`, also explains each rule's result, except for auxiliary requests. */
export function formatExplanation(
  { policy, input, explanation }: ExplainedRequest,
  notes: readonly string[],
  isVerbose: boolean,
): string {
  const { rules, decision } = explanation;
  const when = input.when === undefined ? '' : ` (${input.when})`;
  const other = findPolicyMismatch({ input, explanation });
  const rows = rules.map(({ rule, level, verdict, mismatch }) => [
    String(rule + 1),
    level,
    verdict,
    mismatch?.text ?? (verdict === 'late' ? `matches, but rule ${decision.rule + 1} comes first` : ''),
  ]);
  return [
    `${printableLine(describeRequest(input.request))}${when}\n`,
    `→ ${formatDecision(policy, explanation)}\n`,
    ...(other === undefined
      ? []
      : [`! The event was recorded at ${other}: the API server ran another policy at that time\n`]),
    ...notes.map((note) => `  ${note}\n`),
    ...(joinResource(input.request) === 'pods/exec'
      ? ['  Every level but None records the command and its arguments, in requestURI\n']
      : []),
    ...(isVerbose && input.isMain
      ? [`${new Table(['rule', 'level', 'matches', 'why']).indented(rows)}\n`]
      : []),
  ].join('');
}

/** If the policy could not have produced a recorded event, returns the level or stage that does not match the policy. */
export function findPolicyMismatch({
  input: { recorded },
  explanation: { decision },
}: Pick<ExplainedRequest, 'input' | 'explanation'>): string | undefined {
  if (recorded === undefined) return undefined;
  const { level, stage } = recorded;
  if (level !== decision.level) return `level ${level}`;
  return decision.omitStages.includes(stage) ? `stage ${stage}` : undefined;
}

/** Formats a decision, for example `Metadata by rule 3 (line 12), recorded at ResponseComplete (or Panic)`. */
export function formatDecision(policy: CheckedPolicy, explanation: Explanation): string {
  const { decision, stages } = explanation;
  const { level, rule } = decision;
  if (rule < 0) return `None: no rule of ${policy.source.name} matches, so nothing is recorded`;
  const by = `${level} by ${formatRule(rule, findRuleLine(policy, rule))}`;
  if (level === 'None') return `${by}: nothing is recorded`;
  if (stages.length === 0) return `${by}, but nothing is recorded, because every stage is omitted`;
  return `${by}, recorded at ${formatStages(stages)}${level === 'Metadata' ? '' : describeBodies(explanation)}`;
}

function describeBodies({ decision, whyNoBody }: Explanation): string {
  if (whyNoBody !== undefined) return `, without a body: ${whyNoBody}`;
  return decision.omitManagedFields ? ', without managed fields' : '';
}

/** If the request handler panics, the final stage is Panic instead of ResponseComplete. */
function formatStages(stages: readonly string[]): string {
  return stages.join(', ').replace('ResponseComplete, Panic', 'ResponseComplete (or Panic)');
}

/** In the JSON output, rules are numbered from 1, and `rule` is null if no rule matches. */
export function explanationToJson({ policy, input, explanation }: ExplainedRequest): object {
  const { decision, stages, rules, whyNoBody } = explanation;
  return {
    ...describeOrigin(policy),
    request: input.request,
    ...(input.when === undefined ? {} : { when: input.when }),
    isMain: input.isMain,
    ...(input.auditID === undefined ? {} : { auditID: input.auditID }),
    ...(input.recorded === undefined
      ? {}
      : {
          recorded: {
            ...input.recorded,
            byOtherPolicy: findPolicyMismatch({ input, explanation }) !== undefined,
          },
        }),
    level: decision.level,
    rule: decision.rule < 0 ? null : decision.rule + 1,
    line: decision.rule < 0 ? null : (findRuleLine(policy, decision.rule) ?? null),
    stages,
    omitStages: decision.omitStages,
    omitManagedFields: decision.omitManagedFields,
    ...(whyNoBody === undefined ? {} : { whyNoBody }),
    rules: rules.map(({ rule, level, verdict, mismatch }) => ({
      rule: rule + 1,
      line: findRuleLine(policy, rule) ?? null,
      level,
      verdict,
      ...(mismatch === undefined ? {} : { mismatch: { field: mismatch.field, reason: mismatch.reason } }),
    })),
  };
}
