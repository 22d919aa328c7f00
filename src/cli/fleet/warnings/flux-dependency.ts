import type { DeliveryTarget } from '../../../operator/plan/objects/target.ts';
import { count, formatList } from '../../../text/format.ts';
import { compareByKey } from '../state/selection.ts';

const READY_EXPR = 'has(self.spec.values.audit) && has(self.spec.values.audit.policyRef)';
const GUIDE = '"Make Flux wait for the policy" in "kubectl audit-policy docs flux"';

/** Reports the HelmReleases that the `dependsOn` entry of ADR 18 blocks, with one warning for each cause. */
export function warnAboutDependencies(releases: readonly DeliveryTarget[]): string[] {
  const blocked = releases.filter(({ flux }) => flux.dependencyError).sort(compareByKey);
  return [...Map.groupBy(blocked, chooseAdvice)].map(
    ([advice, group]) =>
      `HelmRelease ${formatList(group.map(({ key }) => key))}: Flux applies no change because of the dependsOn entry (${group.length > 1 ? 'for example ' : ''}${group[0]?.flux.dependencyError ?? ''}). ${advice}`,
  );
}

function chooseAdvice({
  flux: { dependencyError = '' },
  isAwaitingPolicy,
  isPolicyRequired,
}: DeliveryTarget): string {
  if (!isPolicyRequired)
    return 'The entry has no readyExpr for the policy, which Flux before 2.7 does not support. Remove the entry';
  if (dependencyError.endsWith('not found'))
    return "Give the entry the HelmRelease's own name, and no namespace";
  if (dependencyError.endsWith('is not ready'))
    return 'Turn off the feature gate AdditiveCELDependencyCheck of helm-controller, or see "kubectl audit-policy docs flux-dependency"';
  if (isAwaitingPolicy && dependencyError.startsWith('DependencyNotReady'))
    return 'The values have no policy yet. If this persists, check the ClusterDeployment with the same name';
  return `Copy the entry from ${GUIDE}`;
}

/** @param hasReadyExpr whether Flux supports the entry, or undefined if its CRD does not tell */
export function recommendDependency(
  releases: readonly DeliveryTarget[],
  hasReadyExpr: boolean | undefined,
): string[] {
  const open = releases
    .filter(({ flux, isPolicyRequired }) => !isPolicyRequired && !flux.dependencyError)
    .sort(compareByKey);
  const [first] = open;
  if (first === undefined) return [];
  const subject = `${count(open.length, 'HelmRelease')} (${formatList(open.map(({ key }) => key))})`;
  const risk = 'Flux can turn auditing off when a HelmRelease is replaced or rebuilt';
  if (hasReadyExpr === false)
    return [
      `${risk}, and is too old to wait for the policy of ${subject}. Upgrade Flux to 2.7 or newer, and run "check" again`,
    ];
  return [
    `${risk}. ${hasReadyExpr ? 'To prevent that' : 'If you run Flux 2.7 or newer'}, add the dependsOn entry for audit.policyRef to ${subject}. Each entry has the name of its own HelmRelease, as in dependsOn: [{name: "${first.name}", readyExpr: "${READY_EXPR}"}]. See ${GUIDE}`,
  ];
}
