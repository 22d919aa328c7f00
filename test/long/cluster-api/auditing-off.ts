import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { stringify } from 'yaml';
import { ANNOTATION_CHANGES } from '../../../src/api/names.ts';
import { CLUSTER_CONDITION, type Reason } from '../../../src/api/reasons.ts';
import { resourcePath } from '../../cluster-api/kinds.ts';
import type { Node } from '../../cluster-api/kubeadm.ts';
import { deploymentManifest } from '../../support/fleet.ts';
import { installObjects, OPERATOR_NAME, OPERATOR_NAMESPACE } from '../../support/install-rbac.ts';
import { asString, dig } from '../../support/json.ts';
import { auditPolicies, clusterDeployments, configMaps, helmReleases } from '../../support/kinds.ts';
import { Reader } from '../../support/reader.ts';
import { Cluster, findCondition } from './cluster.ts';
import { applyClass, CLASS } from './cluster-class.ts';
import { type Fleet, POLICY, type Revision } from './fleet.ts';
import { until } from './until.ts';

const SILENT_POLICY = stringify({
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  rules: [{ level: 'None' }],
});

/** The time that a user needs for the next command. */
const TYPING_MS = 10_000;

/** A cluster with one node, and a way to turn its auditing off and on again. */
interface Target {
  name: string;
  turnOff(): Promise<void>;
  /** The policy of a node that boots after `turnOff`. */
  policyWhileOff: Node['policy'];
  /** Text that the condition must contain while auditing is off. */
  advice: string;
  repair(): Promise<void>;
}

/** Runs a command in a shell with the real kubectl and plugin, and checks its exit code, which is 0 by default. */
type Shell = (command: string, exitCode?: number) => Promise<void>;

export async function testAuditingOff(fleet: Fleet): Promise<void> {
  const reader = await Reader.start(fleet.management.controlPlane.kubeconfig);
  const shell: Shell = async (command, exitCode = 0) => {
    const { code, out } = await reader.run(command);
    fleet.record(`$ ${command}\n${out.trimEnd()}`);
    assert.equal(code, exitCode, command);
  };
  try {
    const revision = await fleet.writePolicy('first');
    const targets = [
      await createReleaseTarget(fleet, shell),
      await createEditedTarget(fleet, shell),
      await createClassTarget(fleet, shell),
    ];
    const forEachTarget = (step: (target: Target) => Promise<unknown>) => Promise.all(targets.map(step));

    await forEachTarget((target) => waitUntilAudited(fleet, target, revision, ['done']));
    await waitForRolledOut(fleet, 'True');

    await forEachTarget(async (target) => {
      await target.turnOff();
      await waitUntilUnaudited(fleet, target);
    });
    await waitForRolledOut(fleet, 'False');

    await forEachTarget(async (target) => {
      await target.repair();
      await waitUntilAudited(fleet, target, revision, ['done', 'notConsumed', 'done']);
    });
    await waitForRolledOut(fleet, 'True');
  } finally {
    await reader.stop();
  }
}

/** The control plane loses its flags. helm-controller restores them only if drift detection is enabled. */
async function createReleaseTarget(fleet: Fleet, shell: Shell): Promise<Target> {
  const { name } = await Cluster.install(fleet, 'released', { hasPolicy: true });
  const object = `-n ${fleet.namespace} ${name}`;
  const edit = [{ op: 'remove', path: '/spec/kubeadmConfigSpec/clusterConfiguration/apiServer/extraArgs' }];
  const remedy = `kubectl patch helmrelease ${object} --type=merge -p 'spec: {driftDetection: {mode: enabled}}'`;
  return {
    name,
    turnOff: () =>
      shell(
        `kubectl patch kubeadmcontrolplane ${object} --field-manager=kubectl-edit --type=json -p '${JSON.stringify(edit)}'`,
      ),
    policyWhileOff: undefined,
    advice: remedy,
    repair: () => shell(remedy),
  };
}

/** A flag gets another value in a suspended release. Drift detection alone then fails, so the user runs every printed command. */
async function createEditedTarget(fleet: Fleet, shell: Shell): Promise<Target> {
  const { api, namespace } = fleet;
  const { name } = await Cluster.install(fleet, 'edited', { hasPolicy: true });
  const readMessage = () => waitForCondition(fleet, name, 'NotConsumed');
  const listCommands = async () =>
    (await readMessage()).match(/(?<=")kubectl (?:patch|annotate) [^"]+/g) ?? [];
  return {
    name,
    async turnOff() {
      await api.mergePatch(helmReleases(namespace, name), { spec: { suspend: true } });
      const path = resourcePath('KubeadmControlPlane', namespace, name);
      const edited = JSON.stringify((await api.get(path)).spec).replaceAll(
        /policy-\w{8}\.yaml/g,
        'quiet.yaml',
      );
      await api.jsonPatch(path, [
        { op: 'replace', path: '/spec', value: JSON.parse(edited) as unknown },
        { op: 'add', path: '/spec/kubeadmConfigSpec/files/0/content', value: btoa(SILENT_POLICY) },
        { op: 'add', path: '/spec/kubeadmConfigSpec/files/0/encoding', value: 'base64' },
      ]);
    },
    policyWhileOff: SILENT_POLICY,
    advice: 'suspend: false',
    async repair() {
      const [, ...withoutRemoval] = await listCommands();
      for (const command of withoutRemoval) await shell(command);
      await until(async () => assert.match(await readMessage(), /StateError.*must be unique/));
      const [removal = '', ...correction] = await listCommands();
      // A Machine that started between two commands would get the edited files, and later join with the repaired flags.
      fleet.kubeadm.slowClusters.add(name);
      for (const command of [removal, ...correction]) {
        await shell(command);
        await sleep(TYPING_MS);
      }
      await until(async () => assert.match(await readMessage(), /the repair is unconfirmed/));
      for (const command of await listCommands()) await shell(command);
      await sleep(TYPING_MS);
      fleet.kubeadm.slowClusters.delete(name);
      await waitForCondition(fleet, name, 'Succeeded');
      // The user repeats the command, which must not remove the repaired flag.
      await shell(removal, 1);
    },
  };
}

/** The class writes a policy that records nothing, under the file name of the real policy. */
async function createClassTarget(fleet: Fleet, shell: Shell): Promise<Target> {
  const { api, namespace } = fleet;
  const name = 'annotated';
  const patchClass = (): Promise<void> =>
    shell(
      `kubectl audit-policy class-patch -n ${namespace} ${CLASS} --patch | kubectl patch clusterclass -n ${namespace} ${CLASS} --type=json --patch-file=/dev/stdin`,
    );
  await allowPatchingClusters(fleet);
  await applyClass(fleet, { rollout: { strategy: { type: 'RollingUpdate' } } }, false);
  await patchClass();
  await api.create(resourcePath('Cluster', namespace), {
    apiVersion: 'cluster.x-k8s.io/v1beta2',
    kind: 'Cluster',
    metadata: {
      name,
      labels: { 'auditpolicy.dev/delivery': 'annotation' },
      annotations: { 'auditpolicy.dev/required': 'true' },
    },
    spec: { topology: { classRef: { name: CLASS }, version: 'v1.34.0', controlPlane: { replicas: 1 } } },
  });
  await api.create(clusterDeployments(namespace), deploymentManifest(name, { auditPolicy: POLICY }));
  return {
    name,
    async turnOff() {
      const path = resourcePath('ClusterClass', namespace, CLASS);
      const before = JSON.stringify((await api.get(path)).spec?.patches);
      const after = before.replace(/\{\{ b64enc [^}]+\}\}/, btoa(SILENT_POLICY));
      assert.notEqual(after, before, 'the patch of the class has no file content');
      fleet.record(`${name}: replace the file content in the class with a policy of level None`);
      await api.mergePatch(path, { spec: { patches: JSON.parse(after) as unknown } });
    },
    policyWhileOff: SILENT_POLICY,
    advice: 'class-patch',
    repair: patchClass,
  };
}

/** Grants the permission that the chart adds with `clusterClass.enabled`, and that config/rbac does not have. */
async function allowPatchingClusters({ api, namespace }: Fleet): Promise<void> {
  const apiGroup = 'rbac.authorization.k8s.io';
  const common = { apiVersion: `${apiGroup}/v1`, metadata: { name: 'patch-clusters', namespace } };
  const rules = [{ apiGroups: ['cluster.x-k8s.io'], resources: ['clusters'], verbs: ['patch'] }];
  await installObjects(api, [
    { ...common, kind: 'Role', rules },
    {
      ...common,
      kind: 'RoleBinding',
      roleRef: { apiGroup, kind: 'Role', name: common.metadata.name },
      subjects: [{ kind: 'ServiceAccount', name: OPERATOR_NAME, namespace: OPERATOR_NAMESPACE }],
    },
  ]);
}

/** @param outcomes the expected rollout history, all of which must be about this revision */
async function waitUntilAudited(
  fleet: Fleet,
  { name }: Target,
  { hash }: Revision,
  outcomes: readonly string[],
): Promise<void> {
  const readConfigMap = () => fleet.api.get(configMaps(fleet.namespace, `${name}-audit-policy`));
  await waitForCondition(fleet, name, 'Succeeded');
  // Do not wait here: the operator must not report success before the last unaudited node is gone.
  await assertOnlyNodeHas(fleet, name, asString((await readConfigMap()).data?.policy, 'policy'));
  await assertStatus(fleet, name, 'InPlace', 0);
  const history = asString((await readConfigMap()).metadata.annotations?.[ANNOTATION_CHANGES], 'history');
  fleet.record(`${name}: ${ANNOTATION_CHANGES}: ${history}`);
  assert.deepEqual(
    history.split(/\s+/).map((entry) => entry.split('/', 2).join('/')),
    outcomes.map((outcome) => `${hash}/${outcome}`),
  );
}

async function waitUntilUnaudited(fleet: Fleet, { name, advice, policyWhileOff }: Target): Promise<void> {
  await waitForCondition(fleet, name, 'NotConsumed');
  await until(() => assertOnlyNodeHas(fleet, name, policyWhileOff));
  // The control plane is healthy and up to date again, which must not count as success.
  const message = await waitForCondition(fleet, name, 'NotConsumed');
  assert.ok(message.includes(advice), `the condition of ${name} does not suggest: ${advice}`);
  await assertStatus(fleet, name, 'NotConsumed', 1);
}

/** Checks that the cluster has one Machine, which has booted with this policy. Records the Machine. */
async function assertOnlyNodeHas(fleet: Fleet, cluster: string, policy: Node['policy']): Promise<void> {
  const labelSelector = `cluster.x-k8s.io/cluster-name=${cluster}`;
  const machines = await fleet.api.list(resourcePath('Machine', fleet.namespace), { labelSelector });
  assert.equal(machines.length, 1, `number of Machines of ${cluster}`);
  const name = machines[0]?.metadata.name ?? '';
  const node = fleet.kubeadm.nodes.get(name);
  assert.ok(node, `${name} has not booted. Last error: ${String(fleet.kubeadm.lastError)}`);
  assert.deepEqual([node.policy, node.fault], [policy, undefined], `the policy of ${name}`);
  const file = policy === undefined ? 'no policy' : `${Buffer.byteLength(policy)} bytes`;
  fleet.record(`  ${name}  ${file}  ${node.flags.join(' ') || 'no flags'}`);
}

async function assertStatus(fleet: Fleet, cluster: string, state: string, exitCode: number): Promise<void> {
  const { code, output } = await fleet.command('status', cluster, '-o', 'json');
  assert.deepEqual([dig(JSON.parse(output), 'clusters', 0, 'state'), code], [state, exitCode], output);
  fleet.record(`  status ${cluster}: ${state}, exit code ${exitCode}`);
}

/** Records and returns the message of the condition. */
function waitForCondition(fleet: Fleet, cluster: string, reason: Reason): Promise<string> {
  return until(async () => {
    const deployment = await fleet.api.get(clusterDeployments(fleet.namespace, cluster));
    const condition = findCondition(deployment, CLUSTER_CONDITION);
    assert.deepEqual(
      [dig(condition, 'reason'), dig(condition, 'status')],
      [reason, reason === 'Succeeded' ? 'True' : 'False'],
      `${cluster}: ${JSON.stringify(condition)}`,
    );
    const message = String(dig(condition, 'message'));
    fleet.record(`${cluster}: ${reason}: ${message}`);
    return message;
  });
}

/** Also checks that the revision is not halted. */
async function waitForRolledOut(fleet: Fleet, status: 'True' | 'False'): Promise<void> {
  const condition = await until(async () => {
    const found = findCondition(await fleet.api.get(auditPolicies(fleet.namespace, POLICY)), 'RolledOut');
    assert.equal(dig(found, 'status'), status, JSON.stringify(found));
    return found;
  });
  const reason = String(dig(condition, 'reason'));
  fleet.record(`RolledOut is ${status}: ${reason}: ${String(dig(condition, 'message'))}`);
  assert.notEqual(reason, 'ChangeHalted');
}
