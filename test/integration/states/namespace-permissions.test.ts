import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { describeStage } from '../../states/describe.ts';
import { Stage } from '../../states/stage.ts';
import { apiFromKubeconfig, type Api } from '../../support/api.ts';
import { installControlPlaneCrds } from '../../support/control-planes.ts';
import { installCrds } from '../../support/install-crds.ts';
import { installRbac, writeOperatorKubeconfig } from '../../support/install-rbac.ts';
import { asArray, asRecord } from '../../support/json.ts';
import { clusterRoleBindings, clusterRoles, roleBindings } from '../../support/kinds.ts';

/**
 * An API server for states of a namespace rather than of a cluster. Each row has its own namespace, and one operator watches all of them.
 * It may write ConfigMaps and list Machines only where a RoleBinding allows it.
 */
let controlPlane: ControlPlane;
let folder: string;

describeStage(
  'whole',
  async () => {
    controlPlane = await startControlPlane();
    folder = await mkdtemp(join(tmpdir(), 'audit-policy-test-'));
    const api = await apiFromKubeconfig(controlPlane.kubeconfig);
    await installCrds(api);
    await installControlPlaneCrds(api);
    await installRbac(api);
    await revokePermissions(api);
    return await Stage.start('whole', {
      api,
      operator: { kubeconfig: await writeOperatorKubeconfig(api, join(folder, 'operator')) },
      prepareNamespace: (namespace) => grantPermissions(api, namespace),
    });
  },
  async () => {
    await controlPlane.stop();
    await rm(folder, { recursive: true });
  },
);

const ROLE = 'audit-policy-operator';
const RBAC = 'rbac.authorization.k8s.io';
const OPERATOR = { kind: 'ServiceAccount', name: ROLE, namespace: 'audit-policy-system' };

/** Revokes the operator's cluster-wide permissions to write ConfigMaps and list Machines, and keeps all others. */
async function revokePermissions(api: Api): Promise<void> {
  const shipped = await api.get(clusterRoles(ROLE));
  const rules = asArray(shipped.rules, 'rules')
    .map((rule) => asRecord(rule, 'rule'))
    .filter((rule) => !asArray(rule.resources, 'resources').includes('machines'))
    .map((rule) =>
      asArray(rule.resources, 'resources').includes('configmaps')
        ? { ...rule, verbs: ['get', 'list', 'watch'] }
        : rule,
    );
  await api.create(clusterRoles(), {
    apiVersion: `${RBAC}/v1`,
    kind: 'ClusterRole',
    metadata: { name: 'reader' },
    rules,
  });
  await api.delete(clusterRoleBindings(ROLE));
  await api.create(clusterRoleBindings(), {
    apiVersion: `${RBAC}/v1`,
    kind: 'ClusterRoleBinding',
    metadata: { name: 'reader' },
    roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: 'reader' },
    subjects: [OPERATOR],
  });
}

async function grantPermissions(api: Api, namespace: string): Promise<void> {
  await api.create(roleBindings(namespace), {
    apiVersion: `${RBAC}/v1`,
    kind: 'RoleBinding',
    metadata: { name: 'writer' },
    roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: ROLE },
    subjects: [OPERATOR],
  });
}
