import { at, isObject } from '../../../api/json.ts';
import { CONFIG_MAPS } from '../../../api/kinds.ts';
import { MINIMUM_CONFIG_MAP } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { readMinimums, type Minimums } from '../../../operator/webhook/minimum.ts';
import { createJudge } from '../../../operator/webhook/verdicts.ts';
import type { OperatorDeployment } from './operator-deployment.ts';

/** Reads the minimum from the operator's namespace. @throws KubeError, including Forbidden */
export async function fetchMinimums(client: KubeClient, namespace: string): Promise<Minimums> {
  const data = at(await client.find(CONFIG_MAPS, { namespace, name: MINIMUM_CONFIG_MAP }), 'data');
  return readMinimums(isObject(data) ? (data as Record<string, string>) : {});
}

/** Adds the operator's minimum, if the user may read it, and gives the planner the verdicts of that operator. */
export async function withMinimums(
  client: KubeClient,
  operator: OperatorDeployment,
): Promise<OperatorDeployment> {
  const { enforcedProfiles, namespace, settings } = operator;
  const minimums = await fetchMinimums(client, namespace).catch((error: unknown) => {
    if (!isKubeError(error, 'Forbidden')) throw error;
    return undefined;
  });
  const judge = enforcedProfiles && createJudge(enforcedProfiles, minimums);
  return { ...operator, minimums, settings: { ...settings, judge } };
}
