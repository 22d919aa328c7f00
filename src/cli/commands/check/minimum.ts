import { MINIMUM_KEYS } from '../../../analysis/minimum/minimum.ts';
import { at, isObject } from '../../../api/json.ts';
import { CONFIG_MAPS } from '../../../api/kinds.ts';
import { MINIMUM_CONFIG_MAP } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { count } from '../../../text/format.ts';
import { readMinimums } from '../../../operator/webhook/minimum.ts';
import { info, ok, unchecked, type Finding } from './finding.ts';

/**
 * Checks whether the webhook can use the minimum, if there is one. A problem is only a warning, because a failed check would
 * stop an upgrade of the chart.
 * @param namespace of the operator
 */
export async function checkMinimum(client: KubeClient, namespace: string): Promise<Finding[]> {
  try {
    const data = at(await client.get(CONFIG_MAPS, { namespace, name: MINIMUM_CONFIG_MAP }), 'data');
    const minimums = readMinimums(isObject(data) ? (data as Record<string, string>) : {});
    const usable = MINIMUM_KEYS.flatMap((key) => {
      const rules = minimums[key]?.reasons.length;
      return rules === undefined
        ? []
        : ok('minimum', `minimum: key "${key}" is valid, with ${count(rules, 'rule')}`);
    });
    return [...usable, ...minimums.problems.map((problem) => info('minimum', `warning: ${problem}`))];
  } catch (error) {
    if (isKubeError(error, 'NotFound')) return [];
    if (!isKubeError(error, 'Forbidden')) throw error;
    return [
      unchecked('minimum', `minimum: not checked, because you have no permission. ${error.message}`, 'aside'),
    ];
  }
}
