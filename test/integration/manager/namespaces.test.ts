import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createLogger } from '../../../src/framework/observability/logger.ts';
import { Metrics } from '../../../src/framework/observability/metrics.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { sharedApi, type Api } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { fleet, METADATA_RULES, REQUEST_RULES, type Fleet } from '../../support/fleet.ts';
import { dig } from '../../support/json.ts';
import {
  clusterRoleBindings,
  clusterRoles,
  configMaps,
  controllerRevisions,
  roleBindings,
  roles,
} from '../../support/kinds.ts';
import { createNamespace, createServiceAccount, createKubeconfig } from '../../support/namespace.ts';
import { startOperator, type RunningOperator } from '../../support/operator.ts';
import { createScaledClock } from '../../support/scaled-clock.ts';
import { readDocuments } from '../../support/read-documents.ts';

const RBAC = 'rbac.authorization.k8s.io';
/** API groups of cluster-scoped objects, for which no Role can grant permissions. */
const CLUSTER_SCOPED = ['apiextensions.k8s.io', 'admissionregistration.k8s.io'];
const METADATA = 'da099788';
const REQUEST = '61d03756';

let api: Api;
let kubeconfig: string;
let first: Fleet;
let second: Fleet;
let third: Fleet;
let clusterRole: string;
let operator: RunningOperator | undefined;

beforeAll(async () => {
  api = await sharedApi();
  const [a, b, c] = [
    await createNamespace(api, 'ns-a'),
    await createNamespace(api, 'ns-b'),
    await createNamespace(api, 'ns-c'),
  ];
  [first, second, third] = [fleet(api, a), fleet(api, b), fleet(api, c)];
  for (const each of [first, second, third]) {
    await each.createPolicy('p', METADATA_RULES);
    await each.createRelease('c');
    await each.createDeployment('c', { auditPolicy: 'p' });
  }
  await createServiceAccount(api, a, 'operator');
  await grant(a, b);
  kubeconfig = await createKubeconfig(api, a, 'operator');
});

afterEach(() => operator?.stop());

afterAll(async () => {
  await api.delete(clusterRoleBindings(clusterRole));
  await api.delete(clusterRoles(clusterRole));
  await rm(dirname(kubeconfig), { recursive: true });
  api.close();
});

interface Rule {
  apiGroups: string[];
  resources: string[];
}

/** Grants the permissions in config/rbac through Roles in these namespaces. A ClusterRole grants only what a Role cannot. */
async function grant(...namespaces: [string, ...string[]]): Promise<void> {
  const rules = await readShippedRules();
  clusterRole = `operator-of-${namespaces[0]}`;
  await api.create(clusterRoles(), role('ClusterRole', clusterRole, rules.filter(isClusterScoped)));
  await api.create(clusterRoleBindings(), binding('ClusterRole', clusterRole, namespaces[0]));
  for (const namespace of namespaces) await grantInNamespace(namespace, namespaces[0]);
}

/** @param account namespace of the operator's ServiceAccount */
async function grantInNamespace(namespace: string, account: string, without = ''): Promise<void> {
  const rules = (await readShippedRules()).filter((rule) => !isClusterScoped(rule));
  const granted = rules.filter(({ resources }) => !resources.includes(without));
  const name = `operator${without}`;
  await api.create(roles(namespace), role('Role', name, granted));
  await api.create(roleBindings(namespace), binding('Role', name, account));
}

async function readShippedRules(): Promise<Rule[]> {
  const documents = await readDocuments(join(REPO_ROOT, 'config/rbac/role.yaml'));
  return documents.filter(({ kind }) => kind === 'ClusterRole').flatMap(({ rules }) => rules as Rule[]);
}

const isClusterScoped = ({ apiGroups }: Rule) => apiGroups.some((group) => CLUSTER_SCOPED.includes(group));

const role = (kind: string, name: string, granted: unknown) => ({
  apiVersion: `${RBAC}/v1`,
  kind,
  metadata: { name },
  rules: granted,
});

const binding = (kind: string, name: string, account: string) => ({
  apiVersion: `${RBAC}/v1`,
  kind: `${kind}Binding`,
  metadata: { name },
  roleRef: { apiGroup: RBAC, kind, name },
  subjects: [{ kind: 'ServiceAccount', name: 'operator', namespace: account }],
});

function start(): RunningOperator {
  operator = startOperator({
    namespace: first.namespace,
    alsoNamespaces: [second.namespace],
    kubeconfig,
  });
  return operator;
}

async function hash(clusters: Fleet, cluster = 'c'): Promise<unknown> {
  return dig(await clusters.release(cluster), 'spec', 'values', 'audit', 'policyRef', 'hash');
}

test('with Roles in two namespaces, the operator manages both and leaves a third namespace untouched', async () => {
  const untouched = await Promise.all([third.release('c'), third.deployment('c')]);
  const { exchanges, writes } = start();
  await eventually(async () => expect([await hash(first), await hash(second)]).toEqual([METADATA, METADATA]));
  await second.createPolicy('q', REQUEST_RULES);
  await second.createRelease('d');
  await second.createDeployment('d', { auditPolicy: 'q' });
  await eventually(async () => expect(await hash(second, 'd')).toBe(REQUEST));
  await api.delete(configMaps(first.namespace, 'c-audit-policy'));
  await eventually(async () => {
    expect(dig(await api.get(configMaps(first.namespace, 'c-audit-policy')), 'data', 'policy')).toContain(
      'Metadata',
    );
  });
  await operator?.stop();
  expect(exchanges.filter(({ status }) => status === 401 || status === 403)).toEqual([]);
  const namespaces = new Set(writes.map(({ name }) => name.namespace));
  expect([...namespaces].sort()).toEqual([first.namespace, second.namespace].sort());
  expect(await Promise.all([third.release('c'), third.deployment('c')])).toEqual(untouched);
  expect(await api.list(configMaps(third.namespace))).toEqual([]);
  expect(await api.list(controllerRevisions(third.namespace))).toEqual([]);
});

test('an operator restart does not cause any writes in either namespace', async () => {
  const { outcomes, writes } = start();
  const keys = [first, second].map(({ namespace }) => `${namespace}/c`);
  await eventually(() => {
    const seen = new Set(outcomes.map(({ key }) => key));
    expect(keys.every((key) => seen.has(key))).toBe(true);
  });
  await operator?.stop();
  expect(writes).toEqual([]);
});

test('the operator reports a namespace that it cannot read, and only the clusters in that namespace are blocked', async () => {
  const log: string[] = [];
  const metrics = new Metrics('test');
  const fourth = fleet(api, await createNamespace(api, 'ns-d'));
  await fourth.createPolicy('p', METADATA_RULES);
  await fourth.createRelease('c');
  await fourth.createDeployment('c', { auditPolicy: 'p' });
  await first.createRelease('e');
  await first.createDeployment('e', { auditPolicy: 'p' });
  operator = startOperator({
    namespace: first.namespace,
    alsoNamespaces: [fourth.namespace],
    kubeconfig,
    clock: createScaledClock(10),
    logger: createLogger('info', { write: (line) => log.push(line) }),
    metrics,
  });
  await eventually(async () => expect(await hash(first, 'e')).toBe(METADATA));
  const series = `audit_policy_unreadable_namespaces{name="${fourth.namespace}"} 1`;
  expect(await metrics.render()).toContain(series);
  const isNamed = (line: string) => line.includes('not allowed to read') && line.includes(fourth.namespace);
  expect(log.filter(isNamed)).toHaveLength(1);

  // Without the HelmReleases, stored revisions would look unused and clusters undeliverable, so the operator must not write anything yet.
  await grantInNamespace(fourth.namespace, first.namespace, 'helmreleases');
  const { outcomes, writes } = operator;
  await eventually(() => expect(outcomes.map(({ key }) => key)).toContain(`${fourth.namespace}/c`));
  const isInFourth = ({ name }: { name: { namespace?: string | undefined } }) =>
    name.namespace === fourth.namespace;
  expect(writes.filter(isInFourth)).toEqual([]);
  await grantInNamespace(fourth.namespace, first.namespace);
  await eventually(async () => expect(await hash(fourth)).toBe(METADATA));
  expect(await metrics.render()).not.toContain(series);
});
