import type { EditImpact } from '../../fleet/forecast/forecast.ts';

const OUTCOMES = {
  update: 'would be updated',
  halt: 'would wait for the halt to end',
  shipping: 'would wait for shipping',
  stall: 'would stall',
  consent: 'would wait for consent',
  rejected: 'rejected',
};

export type Outcome = keyof typeof OUTCOMES;

/** Returns the first of a cluster's outcomes, or undefined if nothing would happen to the cluster. */
export function findOutcome({ outlook, proof, reason, schedule, willRoll }: EditImpact): Outcome | undefined {
  if (reason === 'ConsentNeeded') return 'consent';
  if (!willRoll) return outlook === 'refused' || outlook === 'impossible' ? 'rejected' : undefined;
  if (reason === 'LogNotShipped') return 'shipping';
  if (proof?.state === 'stalls') return 'stall';
  return schedule.isHalted ? 'halt' : 'update';
}

/** Counts each cluster once. Only a complete forecast can say that no cluster would be updated. */
export function countOutcomes(clusters: readonly EditImpact[], isComplete: boolean): string {
  const groups = Map.groupBy(clusters, findOutcome);
  const counts = (Object.keys(OUTCOMES) as Outcome[])
    .filter((outcome) => groups.has(outcome) || (outcome === 'update' && isComplete))
    .map((outcome) => `${groups.get(outcome)?.length ?? 0} ${OUTCOMES[outcome]}`)
    .join(', ');
  if (isComplete) return counts;
  return `${counts ? `${counts}, but` : 'the effect is unknown, because'} the forecast is incomplete`;
}
