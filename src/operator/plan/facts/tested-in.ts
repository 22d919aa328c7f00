import type { TestedIn } from '../objects/config-map.ts';
import type { ClusterFacts } from './facts.ts';

/** Returns the stored canary wave, unless the cluster has since moved to another wave, or has received another policy. */
export function readTestedIn({ configMap, deployment }: ClusterFacts): TestedIn | undefined {
  const stored = configMap?.testedIn;
  const isSamePolicy = [configMap?.policy, deployment.auditPolicy].includes(stored?.policy);
  return stored?.ownWave === deployment.wave && isSamePolicy ? stored : undefined;
}

/** Returns the canary wave that the cluster was in, if it has been moved to another wave since. */
export function readLeftWave({ configMap, deployment }: ClusterFacts): number | undefined {
  const { ownWave, wave } = configMap?.testedIn ?? {};
  return wave === ownWave && wave !== deployment.wave ? wave : undefined;
}
