import { type Client, UNVERSIONED, deriveUuid } from './clients.ts';
import { buildLogLines } from './event.ts';

const START_MS = Date.UTC(2026, 10, 24, 10);
const DURATION_MS = 7_200_000;
const OPERATORS = 200;
const NODES = 300;
const LEASES = '/apis/coordination.k8s.io/v1';

/** @param name the object name in the body of a POST */
type Call = readonly [client: Client, method: string, uri: string, name?: string];

function createClient(username: string, ...groups: string[]): Client {
  const user = { username, groups: [...groups, 'system:authenticated'] };
  return { user, ip: '10.244.1.2', agent: `operator/${UNVERSIONED}`, reason: '' };
}

function account(namespace: string, name: string): Client {
  const groups = ['system:serviceaccounts', `system:serviceaccounts:${namespace}`];
  return createClient(`system:serviceaccount:${namespace}:${name}`, ...groups);
}

const ARGO = account('argocd', 'argocd-application-controller');
const controller = (name: string): Client => account('kube-system', `${name}-controller`);
const operator = (number: number): Client => account(`operator-${number}`, 'manager');

/**
 * Yields a deterministic two-hour log of a cluster with 200 operators and short-lived preview namespaces. Each has its own ServiceAccount,
 * so few requests are alike.
 */
export function* generateLargeClusterLog(namespaces: number): Generator<string> {
  const idPrefix = deriveUuid('large cluster').slice(0, -12);
  let count = 0;
  for (let number = 0; number < namespaces; number++) {
    const startMs = START_MS + (number * DURATION_MS) / namespaces;
    for (const [client, method, uri, name = ''] of [
      ...generateNamespaceCalls(number),
      ...generateLeaseRenewals(number),
    ]) {
      const id = idPrefix + String(count++).padStart(12, '0');
      const [status, resourceVersion] = [method === 'POST' ? 201 : 200, String(48_000_000 + count)];
      const request = { id, client, method, uri, status, name, resourceVersion, startMs, endMs: startMs + 2 };
      for (const { text } of buildLogLines(request, false)) yield text;
    }
  }
}

function* generateNamespaceCalls(number: number): Generator<Call> {
  const namespace = `pr-${number}`;
  const [core, apps] = [`/api/v1/namespaces/${namespace}`, `/apis/apps/v1/namespaces/${namespace}`];
  const node = createClient(`system:node:worker-${number % NODES}`, 'system:nodes');
  const app = account(namespace, 'app');
  yield [ARGO, 'POST', '/api/v1/namespaces', namespace];
  for (const uri of [
    `${core}/serviceaccounts`,
    `${core}/secrets`,
    `${core}/services`,
    `${apps}/deployments`,
  ]) {
    yield [ARGO, 'GET', `${uri}/app`];
    yield [ARGO, 'POST', uri, 'app'];
  }
  yield [controller('deployment'), 'POST', `${apps}/replicasets`, 'app-5d4f'];
  yield [controller('deployment'), 'PUT', `${apps}/deployments/app/status`];
  for (const pod of [`app-5d4f-${number}a`, `app-5d4f-${number}b`]) {
    yield [controller('replicaset'), 'POST', `${core}/pods`, pod];
    yield [node, 'POST', `${core}/serviceaccounts/app/token`];
    yield [node, 'PATCH', `${core}/pods/${pod}/status`];
    yield [node, 'POST', `${core}/events`, `${pod}.1`];
    yield [node, 'DELETE', `${core}/pods/${pod}`];
  }
  yield [app, 'GET', `${core}/configmaps/app`];
  for (let again = 0; again < 4; again++) yield [app, 'PUT', `${LEASES}/namespaces/${namespace}/leases/app`];
  for (let some = 0; some < 5; some++) {
    const one = (number * 5 + some) % OPERATORS;
    yield [
      operator(one),
      'PATCH',
      `/apis/vendor${one}.example.com/v1/namespaces/${namespace}/things/app/status`,
    ];
  }
  for (const resource of ['pods', 'secrets', 'configmaps'])
    yield [controller('namespace'), 'DELETE', `${core}/${resource}`];
  yield [ARGO, 'DELETE', core];
}

/** A tenth of the operators renew their leases during the life of each namespace. */
function* generateLeaseRenewals(number: number): Generator<Call> {
  for (let one = number % 10; one < OPERATORS; one += 10)
    yield [operator(one), 'PUT', `${LEASES}/namespaces/operator-${one}/leases/manager`];
}
