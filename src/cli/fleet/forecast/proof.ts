import { ANNOTATION_CANARY_WAVE } from '../../../api/names.ts';
import { deriveFacts } from '../../../operator/plan/facts/facts.ts';
import { INVALID_CANARY_WAVE } from '../../../operator/plan/objects/audit-policy.ts';
import type { FleetMember } from '../../../operator/plan/order/member.ts';
import { findCanaryWaveInFleet, findNeededProof } from '../../../operator/plan/order/proof-wait.ts';
import { isHeldBack } from '../../../operator/plan/order/standing.ts';
import { findTesters, toTestRole, type TestRole } from '../../../operator/plan/order/testers.ts';
import type { CanaryWave, Observed } from '../../../operator/plan/types.ts';
import { formatKind } from '../canary-wave.ts';
import type { FleetForecast } from './fleet-state.ts';
import type { ProofForecast } from './forecast.ts';
import { findStagingProblem } from './staging.ts';
import { getScope } from './wave-warnings.ts';
import { describeClosest, listUpToWave } from './earlier-waves.ts';
import { nameClusters } from '../names.ts';

/**
 * Forecasts the operator's rule of the canary wave (plan/order/proof.ts).
 * @param ordered the clusters that would be updated in their wave's turn
 * @returns the forecast for each key that needs proof, and a warning for each cause of a stall
 */
export function forecastProof(
  ordered: readonly Observed[],
  forecast: FleetForecast,
): { proofs: Map<string, ProofForecast>; warnings: string[] } {
  const { index, settings } = forecast;
  const members = ordered.flatMap((observed) => {
    const member = index.getMember(observed.deployment.key);
    const summary = index.summary(observed.deployment.namespace, member?.desired ?? '');
    const found = member && findCanaryWaveInFleet(member, index);
    // The forecast of a halt says more.
    const state = member && summary.halt === undefined ? findNeededProof(member, found, summary) : undefined;
    return member && found && state ? { found, member, observed, state } : [];
  });
  const starting = forecast.all.flatMap((each) => {
    const role = toStartingTestRole(each, forecast);
    return role ? { ...role, scope: getScope(each.deployment, settings) } : [];
  });
  const groups = Map.groupBy(members, ({ found, member }) =>
    [getScope(member, settings), member.desired, member.kind, found.wave, found.acceptsAnyKind].join(),
  );
  const proofs = new Map<string, ProofForecast>();
  const warnings: string[] = [];
  for (const group of groups.values()) {
    const [{ found, member, observed, state: current }] = group as [(typeof members)[number]];
    const { acceptsAnyKind, wave: canaryWave } = found;
    const { desired: hash, kind } = member;
    const own = { acceptsAnyKind, hash, kind, scope: getScope(member, settings) };
    const { testers } = findTesters(starting, own, canaryWave);
    const isInvalid = canaryWave === INVALID_CANARY_WAVE;
    const isDue = current === 'testing' || testers.length > 0;
    const missing = forecast.isPartial && !isInvalid ? 'unknown' : 'stalls';
    const state = current === 'passed' ? current : isDue ? 'awaitsTest' : missing;
    // The end of a hold may also release the canary wave.
    if (state === 'stalls' && group.every((each) => isHeldBack(deriveFacts(each.observed)))) continue;
    for (const each of group)
      proofs.set(each.member.key, { state, canaryWave: isInvalid ? null : canaryWave });
    if (state !== 'stalls') continue;
    const subject = `${nameClusters(group.map((each) => each.observed))} would not get revision ${hash ?? ''}`;
    warnings.push(`${subject}, because ${describeStall(member, found, observed, forecast)}`);
  }
  return { proofs, warnings };
}

/** Returns undefined unless the cluster would start without a user. A forced cluster of any wave counts for its canary wave. */
function toStartingTestRole(observed: Observed, forecast: FleetForecast): TestRole | undefined {
  const facts = deriveFacts(observed);
  if (findStagingProblem(facts, forecast)) return undefined;
  const { deployment, policy } = observed;
  const member = forecast.index.getMember(deployment.key);
  if (member === undefined) return toTestRole(facts);
  const { desired, kind, wave } = member;
  const canaryWave = findCanaryWaveInFleet(member, forecast.index)?.wave ?? Infinity;
  const isForced = [deployment.changeNow, policy?.changeNow].includes(desired);
  return { wave: isForced ? Math.min(wave, canaryWave) : wave, kind, hash: desired };
}

function describeStall(
  { kind }: FleetMember,
  { acceptsAnyKind, wave: canaryWave }: CanaryWave,
  observed: Observed,
  forecast: FleetForecast,
): string {
  if (canaryWave === INVALID_CANARY_WAVE)
    return `annotation ${ANNOTATION_CANARY_WAVE} of the policy is invalid. Correct it.`;
  const override =
    observed.policy?.canaryWave === undefined
      ? ` If the policy is not meant to have a staging cluster, set its annotation ${ANNOTATION_CANARY_WAVE} to "${observed.deployment.wave}".`
      : '';
  const earlier = listUpToWave(canaryWave, observed, forecast);
  return earlier.length === 0
    ? `no cluster${forecast.settings.rolloutScope === 'fleet' ? '' : ' of that namespace'} is in wave ${canaryWave} or lower. Move a cluster of this kind (${formatKind(kind)}) there, or set annotation ${ANNOTATION_CANARY_WAVE} to a wave that may test it.`
    : `wave ${canaryWave} cannot test it: ${describeClosest(earlier, observed, forecast.settings, acceptsAnyKind)}. That wave needs a working cluster${acceptsAnyKind ? '' : ` of the same kind (${formatKind(kind)})`} with the same rules.${override}`;
}
