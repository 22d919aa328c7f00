import * as kinds from '../../../api/kinds.ts';
import { ANNOTATION_POLICY } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { formatList } from '../../../text/format.ts';
import { isServed } from '../../fleet/read/read-fleet.ts';
import { failed, ok, reportSkipped, type Finding } from './finding.ts';
import { checkAccess, type Account } from './permissions.ts';

const CHECK = 'kcm-rollouts';
const SUBJECT = `annotation ${ANNOTATION_POLICY}`;
const ADVICE = 'Upgrade the release with the chart value kcmRollouts.enabled';
const POLICY_KINDS = [kinds.MUTATING_ADMISSION_POLICY_BINDINGS, kinds.MUTATING_ADMISSION_POLICIES];
const WEBHOOK_KINDS = [
  kinds.MUTATING_WEBHOOK_CONFIGURATIONS,
  kinds.VALIDATING_ADMISSION_POLICY_BINDINGS,
  kinds.VALIDATING_ADMISSION_POLICIES,
];

/**
 * Checks what the chart value `kcmRollouts.enabled` installs. Returns no finding unless a cluster has opted in.
 * @param clusters the keys of the clusters that roll out through KCM
 * @param account the operator's ServiceAccount, or undefined if that is the current user
 */
export async function checkKcmRollouts(
  client: KubeClient,
  operatorName: string,
  clusters: readonly string[],
  account: Account | undefined,
): Promise<Finding[]> {
  if (clusters.length === 0) return [];
  const checks = [
    checkPermission(client, clusters, account),
    checkAdmission(client, `${operatorName}-keep-policy`),
  ];
  return Promise.all(
    checks.map((check) =>
      check.catch((error: unknown) => {
        if (!isKubeError(error, 'Forbidden')) throw error;
        return reportSkipped(CHECK, SUBJECT, error.message);
      }),
    ),
  );
}

async function checkPermission(
  client: KubeClient,
  clusters: readonly string[],
  account: Account | undefined,
): Promise<Finding> {
  const { group, plural: resource } = kinds.CLUSTER_DEPLOYMENTS;
  const denied: string[] = [];
  for (const namespace of new Set(clusters.map((key) => key.replace(/\/.*/, ''))))
    if (!(await checkAccess(client, { group, resource, namespace, verb: 'patch' }, account)))
      denied.push(namespace);
  return denied.length === 0
    ? ok(CHECK, `${SUBJECT}: the operator may patch ClusterDeployments`)
    : failed(
        CHECK,
        `${SUBJECT}: the operator may not patch ClusterDeployments in ${formatList(denied)}, so their policies cannot change. ${ADVICE}`,
      );
}

/** The webhook keeps working after an upgrade of the API server, until the next upgrade of the release replaces it. */
async function checkAdmission(client: KubeClient, name: string): Promise<Finding> {
  const usesWebhook =
    !(await isServed(client, kinds.MUTATING_ADMISSION_POLICIES)) ||
    (await client.find(kinds.MUTATING_WEBHOOK_CONFIGURATIONS, { name })) !== undefined;
  for (const resource of usesWebhook ? WEBHOOK_KINDS : POLICY_KINDS)
    if ((await client.find(resource, { name })) === undefined)
      return failed(
        CHECK,
        `${SUBJECT}: ${resource.kind} "${name}" is missing, so a cluster can lose its policy or start without one. ${ADVICE}`,
      );
  return ok(
    CHECK,
    `${SUBJECT}: ${usesWebhook ? 'MutatingWebhookConfiguration' : 'MutatingAdmissionPolicy'} "${name}" is installed`,
  );
}
