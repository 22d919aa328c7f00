import { INVALID_CANARY_WAVE } from '../objects/audit-policy.ts';
import { formatTestedIn, type TestedIn } from '../objects/config-map.ts';
import { readTestedIn } from '../facts/tested-in.ts';
import { isWritable } from '../order/standing.ts';
import type { Assessment } from '../progress/assess.ts';
import type { RecordUpdate } from '../types.ts';

type Update = Pick<RecordUpdate, 'testedIn'>;

/** Stores the canary wave as soon as it is known, because staging can be deleted before the next edit. */
export function updateTestedIn(cluster: Assessment): Update {
  const { configMap, deployment, fleet, policy } = cluster;
  if (!fleet?.canaryWave?.isConfirmed || policy === undefined || !isWritable(cluster)) return {};
  // The annotation itself says that a cluster is in the canary wave, so it only has to replace a stored wave.
  if (deployment.wave <= (policy.canaryWave ?? -Infinity) && configMap?.testedIn === undefined) return {};
  return store(cluster, configMap?.policy ?? policy.name);
}

/** Stores the wave for which a new update counts as proof. Without a policy name, that wave does not apply to later edits. */
export function startTestedIn(cluster: Assessment): Update {
  const { configMap, fleet } = cluster;
  if (fleet?.canaryWave?.isConfirmed) return updateTestedIn(cluster);
  if (readTestedIn(cluster)) return {};
  if (fleet?.canaryWave) return store(cluster, '');
  return configMap?.testedIn ? { testedIn: null } : {};
}

function store({ configMap, deployment, fleet }: Assessment, policy: string): Update {
  const { acceptsAnyKind = false, wave = INVALID_CANARY_WAVE } = fleet?.canaryWave ?? {};
  const testedIn: TestedIn = { wave, ownWave: deployment.wave, acceptsAnyKind, policy };
  const isStored = configMap?.testedIn && formatTestedIn(configMap.testedIn) === formatTestedIn(testedIn);
  return isStored || wave === INVALID_CANARY_WAVE ? {} : { testedIn };
}
