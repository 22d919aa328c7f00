import { MINIMUM_KEYS } from '../../../analysis/minimum/minimum.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { count } from '../../../text/format.ts';
import { fetchMinimums } from '../../fleet/read/minimums.ts';
import { ok, reportSkipped, warn, type Finding } from './finding.ts';

const NO_DELIVERY =
  'while webhook.lint.enforce is on, no new revision of any policy is delivered until you correct or remove the key "refuse"';

/**
 * Checks that the webhook can load the minimum audit policy from the operator's namespace. Problems are reported as warnings, because a
 * failed check would block a chart upgrade.
 */
export async function checkMinimum(client: KubeClient, namespace: string): Promise<Finding[]> {
  try {
    const minimums = await fetchMinimums(client, namespace);
    const usable = MINIMUM_KEYS.flatMap((key) => {
      const rules = minimums[key]?.reasons.length;
      return rules === undefined
        ? []
        : ok('minimum', `minimum: key "${key}" is valid, with ${count(rules, 'rule')}`);
    });
    const problems = [...minimums.problems, ...(minimums.isUnreadable ? [NO_DELIVERY] : [])];
    return [...usable, ...problems.map((problem) => warn('minimum', problem))];
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    return [reportSkipped('minimum', 'minimum', error.message)];
  }
}
