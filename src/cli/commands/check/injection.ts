import { at } from '../../../api/json.ts';
import * as kinds from '../../../api/kinds.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import {
  hasInjectionLabel,
  readLabelledControlPlane,
  type LabelledControlPlane,
} from '../../../operator/plan/objects/injection-target.ts';
import { count, formatList } from '../../../text/format.ts';
import { failed, info, ok, reportSkipped, warn, type Finding } from './finding.ts';

const CHECK = 'injection';
const REPAIR = 'Follow "Repair the admission policies" in "kubectl audit-policy docs injection"';
const VALIDATING = [kinds.VALIDATING_ADMISSION_POLICIES, kinds.VALIDATING_ADMISSION_POLICY_BINDINGS];
const MUTATING = [kinds.MUTATING_ADMISSION_POLICIES, kinds.MUTATING_ADMISSION_POLICY_BINDINGS];

/**
 * Checks what the chart value `injection.enabled` installs. Returns no finding unless that value is set or a control plane has opted in.
 * @param isEnabled undefined if the operator's Deployment was not found
 */
export async function checkInjection(
  client: KubeClient,
  operatorName: string,
  isEnabled: boolean | undefined,
  scopes: readonly (string | undefined)[],
): Promise<Finding[]> {
  const controlPlanes = await listControlPlanes(client, scopes);
  const labelled = typeof controlPlanes === 'string' ? [] : controlPlanes;
  if (!isEnabled && labelled.length === 0) return [];
  const injected = labelled.filter(({ hash }) => hash).map(({ key }) => key);
  const findings = [countControlPlanes(controlPlanes, injected.length, isEnabled)];
  if (isEnabled || injected.length > 0)
    findings.push(await checkAdmission(client, `${operatorName}-injection-v1`, injected));
  return findings;
}

/** With `notServed`, control planes may still exist in another API version. */
type ControlPlanes = LabelledControlPlane[] | 'notServed' | 'unreadable';

/** Lists the control planes that have the label, or have lost it and still have an injected policy. */
async function listControlPlanes(
  client: KubeClient,
  scopes: readonly (string | undefined)[],
): Promise<ControlPlanes> {
  const read = (raw: unknown) => {
    const controlPlane = readLabelledControlPlane(raw);
    return hasInjectionLabel(raw) || controlPlane.hash ? [controlPlane] : [];
  };
  try {
    const lists = scopes.map((namespace) =>
      listAll(client, kinds.KUBEADM_CONTROL_PLANES, { namespace, isMetadataOnly: true }, read),
    );
    return (await Promise.all(lists)).flat(2);
  } catch (error) {
    if (!isKubeError(error)) throw error;
    return error.code === 'NotFound' ? 'notServed' : 'unreadable';
  }
}

/** Reports a count only after a successful list, because the guide lets users remove injection at "0 with a policy". */
function countControlPlanes(
  controlPlanes: ControlPlanes,
  injected: number,
  isEnabled: boolean | undefined,
): Finding {
  if (controlPlanes === 'unreadable')
    return reportSkipped(
      CHECK,
      'injection',
      'You may not list control planes, or their provider does not answer',
    );
  if (controlPlanes === 'notServed')
    return warn(
      CHECK,
      'injection: the API server does not serve KubeadmControlPlane v1beta2, so it is unknown which control planes have a policy. Keep the admission policies, and install a Cluster API that serves this version, or upgrade the operator',
    );
  const summary = `injection: ${count(controlPlanes.length, 'labelled control plane')}, ${injected} with a policy`;
  return isEnabled === false
    ? warn(
        CHECK,
        `${summary}, but the operator does not watch them. Set the chart value injection.enabled, which needs Kubernetes 1.36`,
      )
    : info(CHECK, summary);
}

async function checkAdmission(
  client: KubeClient,
  name: string,
  injected: readonly string[],
): Promise<Finding> {
  const required = [
    ...[...MUTATING, ...VALIDATING].map((kind) => ({ kind, name })),
    ...VALIDATING.map((kind) => ({ kind, name: `${name}-operator` })),
  ];
  const missing: string[] = [];
  const deleting: string[] = [];
  try {
    for (const { kind, name } of required) {
      const object = await client.find(kind, { name });
      if (object === undefined) missing.push(`${kind.kind} "${name}"`);
      else if (at(object, 'metadata', 'deletionTimestamp')) deleting.push(`${kind.kind} "${name}"`);
    }
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    return reportSkipped(CHECK, 'admission policies for injection', error.message);
  }
  if (missing.length > 0) return reportMissing(missing, injected);
  // The guard still works, and a failure would fail the upgrade that begins the repair.
  return deleting.length > 0
    ? warn(
        CHECK,
        `injection: a finalizer holds back the deletion of ${formatList(deleting)}, so Helm's --wait can fail. ${REPAIR}`,
      )
    : ok(CHECK, 'injection: its admission policies are installed');
}

function reportMissing(missing: readonly string[], injected: readonly string[]): Finding {
  const risk =
    injected.length > 0
      ? ` The next write to ${formatList(injected)} can be denied, or drop the policy and replace the nodes.`
      : '';
  return failed(
    CHECK,
    `injection: missing ${formatList(missing)}.${risk} Install or upgrade the chart with injection.enabled. ${REPAIR}`,
  );
}
