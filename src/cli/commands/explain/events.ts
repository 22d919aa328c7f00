import { describeRequest } from '../../../analysis/request-space/describe.ts';
import { STAGES } from '../../../policy/types.ts';
import { formatList } from '../../../text/format.ts';
import { findPolicyMismatch, type ExplainedRequest } from './text.ts';

/** The explanation of one request, with notes if the request produced several events. */
interface RequestSummary {
  shown: ExplainedRequest;
  notes: readonly string[];
}

/** Groups events that belong to the same request. A client can set its own auditID, so the request attributes must match too. */
export function groupByRequest(explained: readonly ExplainedRequest[]): RequestSummary[] {
  return [...Map.groupBy(explained, ({ policy }) => policy).values()]
    .flatMap((samePolicy) => [
      ...Map.groupBy(samePolicy, ({ input }) =>
        input.auditID === undefined ? input : `${input.auditID} ${describeRequest(input.request)}`,
      ).values(),
    ])
    .flatMap((events) => {
      const stages = STAGES.filter((stage) => events.some(({ input }) => input.recorded?.stage === stage));
      const shown = events.find((event) => findPolicyMismatch(event) !== undefined) ?? events[0];
      if (stages.length < 2 || shown === undefined)
        return events.map((event) => ({ shown: event, notes: [] }));
      const note = `${events.length} events of one request, with the same auditID: it was recorded at ${formatList(stages)}`;
      return [
        { shown, notes: [note, ...(stages.includes('RequestReceived') ? suggestOmitStages(shown) : [])] },
      ];
    });
}

/** Never suggest omitting ResponseStarted, because it is the only stage recorded for a failed login. */
function suggestOmitStages({ policy: { accepted, running }, explanation }: ExplainedRequest): string[] {
  if (!explanation.stages.includes('RequestReceived')) return [];
  const omitted = [...((accepted?.policy ?? running)?.omitStages ?? []), 'RequestReceived'];
  return [`To drop the first event, set omitStages: [${omitted.join(', ')}] in the policy`];
}
