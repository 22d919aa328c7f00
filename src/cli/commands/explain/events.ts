import { describeRequest } from '../../../analysis/request-space/describe.ts';
import { STAGES } from '../../../policy/types.ts';
import { formatList } from '../../../text/format.ts';
import { signOfOtherPolicy, type Explained } from './text.ts';

/** The answer for one request, and notes about its events if it has several. */
interface RequestAnswer {
  shown: Explained;
  notes: readonly string[];
}

/** Joins the events that the stages of one request wrote. A client can choose its auditID, so the requests must be equal, too. */
export function byRequest(explained: readonly Explained[]): RequestAnswer[] {
  return [...Map.groupBy(explained, ({ policy }) => policy).values()]
    .flatMap((ofPolicy) => [
      ...Map.groupBy(ofPolicy, ({ asked }) =>
        asked.auditID === undefined ? asked : `${asked.auditID} ${describeRequest(asked.request)}`,
      ).values(),
    ])
    .flatMap((events) => {
      const stages = STAGES.filter((stage) => events.some(({ asked }) => asked.recorded?.stage === stage));
      const shown = events.find((one) => signOfOtherPolicy(one) !== undefined) ?? events[0];
      if (stages.length < 2 || shown === undefined) return events.map((one) => ({ shown: one, notes: [] }));
      const note = `${events.length} events of one request, with the same auditID: it was recorded at ${formatList(stages)}`;
      return [{ shown, notes: [note, ...(stages.includes('RequestReceived') ? howToOmit(shown) : [])] }];
    });
}

/** ResponseStarted gets no such advice: it is the only stage of a failed login. */
function howToOmit({ policy: { accepted, running }, explanation }: Explained): string[] {
  if (!explanation.stages.includes('RequestReceived')) return [];
  const omitted = [...((accepted?.policy ?? running)?.omitStages ?? []), 'RequestReceived'];
  return [`To drop the first event, set omitStages: [${omitted.join(', ')}] in the policy`];
}
