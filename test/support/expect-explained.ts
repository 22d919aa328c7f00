import { randomUUID } from 'node:crypto';
import { explain } from '../../src/analysis/explain.ts';
import { parseRequest } from '../../src/policy/request-path.ts';
import { ANONYMOUS, NO_USER, withImpliedGroups } from '../../src/analysis/request-space/accounts.ts';
import { readPolicyFile } from '../../src/policy/content.ts';
import { ADMIN_USER } from '../control-plane/credentials.ts';
import { apiFromKubeconfig } from './api.ts';
import { Connection } from './audit-log/connection.ts';
import { dig } from './json.ts';
import type { Node } from './node-layout.ts';

type Sender = 'administrator' | 'anonymous' | 'wrong token';

const USERS = {
  administrator: withImpliedGroups(ADMIN_USER, ['system:masters']),
  anonymous: withImpliedGroups(ANONYMOUS, []),
  'wrong token': NO_USER,
};

const IN_DEFAULT = '/api/v1/namespaces/default';
const CLUSTER_ROLES = '/apis/rbac.authorization.k8s.io/v1/clusterroles';

/** Requests that typical policies treat differently. Their status does not matter. */
const REQUESTS: readonly (readonly [sender: Sender, method: string, path: string, body?: object])[] = [
  ['administrator', 'GET', '/api/v1/pods'],
  ['administrator', 'GET', '/api/v1/pods?watch=true&timeoutSeconds=1'],
  ['administrator', 'POST', `${IN_DEFAULT}/configmaps`, { metadata: { name: 'audited' } }],
  ['administrator', 'DELETE', `${IN_DEFAULT}/configmaps/audited`],
  ['administrator', 'GET', `${IN_DEFAULT}/secrets/missing`],
  ['administrator', 'POST', `${IN_DEFAULT}/pods/missing/exec?command=sh`],
  ['administrator', 'POST', CLUSTER_ROLES, { metadata: { name: 'audited' } }],
  ['administrator', 'DELETE', `${CLUSTER_ROLES}/audited`],
  ['administrator', 'GET', '/healthz'],
  ['anonymous', 'GET', '/api/v1/pods'],
  ['anonymous', 'GET', '/version'],
  ['wrong token', 'GET', '/api/v1/pods'],
];

/**
 * Sends requests to the node, and checks that each has the events that `explain` predicts: their level and stages, or
 * none. Stops the API server first, because only then does it write its buffered events. `restartApiserver` starts it
 * again.
 * @param policy the text of the policy that the node should have
 * @param events the events of the node's backend; by default, those of its log
 */
export async function expectAsExplained(
  node: Node,
  policy: string,
  events: () => unknown[] | Promise<unknown[]> = () => node.loggedEvents(),
): Promise<void> {
  const { accepted, problems } = readPolicyFile(policy);
  if (accepted === undefined) throw new Error(`the policy is refused: ${JSON.stringify(problems)}`);
  const ids = await sendAll(node);
  await node.controlPlane.stopApiserver();

  const byId = Map.groupBy(await events(), (event) => dig(event, 'auditID'));
  const written = REQUESTS.map((_, index) =>
    (byId.get(ids[index]) ?? []).map((event) => `${text(event, 'level')} at ${text(event, 'stage')}`).sort(),
  );
  const explained = REQUESTS.map(([sender, method, path]) => {
    const request = { ...USERS[sender], ...parseRequest(method, path) };
    const { decision, stages } = explain(accepted.policy, request);
    // No request here causes the stage Panic.
    return stages
      .filter((stage) => stage !== 'Panic')
      .map((stage) => `${decision.level} at ${stage}`)
      .sort();
  });
  expect(indexByTitle(written)).toEqual(indexByTitle(explained));
  // If the policy recorded none of these requests, the test would prove nothing.
  expect(written.flat()).not.toEqual([]);
}

/** Returns the audit ID of each request. */
async function sendAll({ controlPlane }: Node): Promise<string[]> {
  const api = await apiFromKubeconfig(controlPlane.kubeconfig);
  const connection = new Connection(api.server, api.ca);
  const tokens = { administrator: controlPlane.token, anonymous: undefined, 'wrong token': 'wrong' };
  const ids: string[] = [];
  for (const [sender, method, path, body] of REQUESTS) {
    const id = randomUUID();
    const token = tokens[sender];
    await connection.send({
      method,
      path,
      headers: {
        'audit-id': id,
        ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
      },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    ids.push(id);
  }
  connection.close();
  api.close();
  return ids;
}

/** Labels each result with its request, so that a failing test shows it. */
function indexByTitle(results: readonly string[][]): Record<string, string[] | undefined> {
  return Object.fromEntries(
    REQUESTS.map(([sender, method, path], index) => [`${sender} ${method} ${path}`, results[index]]),
  );
}

function text(event: unknown, field: string): string {
  return String(dig(event, field));
}
