import { VALIDATING_ADMISSION_POLICY_BINDINGS } from '../../../api/kinds.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { ok, reportSkipped, warn, type Finding } from './finding.ts';

const CHECK = 'require-policy';

/** Warns if nothing denies a dropped reference beside KCM. Without KCM, the operator keeps such a cluster's policy. */
export async function checkRequiredPolicy(
  client: KubeClient,
  operatorName: string,
  kcmPresent: boolean,
): Promise<Finding[]> {
  const findBinding = (suffix: string) =>
    client.find(VALIDATING_ADMISSION_POLICY_BINDINGS, { name: `${operatorName}-${suffix}` });
  try {
    if (await findBinding('required')) return [ok(CHECK, 'requirePolicy: on')];
    if (!kcmPresent) return [];
    return [
      (await findBinding('keep-reference'))
        ? ok(CHECK, 'an update that drops spec.auditPolicy is denied')
        : warn(
            CHECK,
            "deleting spec.auditPolicy lets KCM turn auditing off, without a canary or an alert. Upgrade the operator's release now that KCM is installed, or apply config/beside-kcm",
          ),
    ];
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    return [reportSkipped(CHECK, 'requirePolicy', error.message)];
  }
}
