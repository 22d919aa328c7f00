import { createHash } from 'node:crypto';

/** A client of the API server, as an event describes it. */
export interface Client {
  /** The user's attributes, empty if the authentication fails. */
  user: { username?: string; uid?: string; groups?: readonly string[]; extra?: object };
  ip: string;
  agent: string;
  /** The reason that RBAC gives for allowing the requests. Empty for nodes and for `system:masters`. */
  reason: string;
}

export const KUBERNETES = 'v1.36.3 (linux/amd64) kubernetes/7c0f5d2';
/** The version of a Go program whose build does not set one. */
export const UNVERSIONED = 'v0.0.0 (linux/amd64) kubernetes/$Format';
const KUBECTL = 'kubectl/v1.36.1 (linux/amd64) kubernetes/3e2a9b1';
const CONTROL_PLANE = '10.0.0.10';
const OFFICE = '192.0.2.17';
export const NODES = Array.from({ length: 12 }, (_, index) => `worker-${index + 1}`);

const sha256Hex = (text: string): string => createHash('sha256').update(text).digest('hex');

/** Returns a random-looking UUID that is derived deterministically from the text. */
export function deriveUuid(text: string): string {
  const hex = sha256Hex(text);
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-a${hex.slice(17, 20)}-${hex.slice(20, 32)}`;
}

export function derivePodName(app: string, key: string): string {
  return `${app}-${sha256Hex(app).slice(0, 10)}-${sha256Hex(key).slice(0, 5)}`;
}

const formatRbacReason = (role: string, subject: string): string =>
  `RBAC: allowed by ClusterRoleBinding "${role}" of ClusterRole "${role}" to ${subject}`;

const buildCredentialExtra = (id: string): object => ({ 'authentication.kubernetes.io/credential-id': [id] });
const buildCertificateExtra = (username: string): object =>
  buildCredentialExtra(`X509SHA256=${sha256Hex(username)}`);
const buildTokenExtra = (username: string): object =>
  buildCredentialExtra(`JTI=${deriveUuid(`token of ${username}`)}`);

export const APISERVER: Client = {
  user: {
    username: 'system:apiserver',
    uid: deriveUuid('system:apiserver'),
    groups: ['system:authenticated', 'system:masters'],
  },
  ip: '::1',
  agent: `kube-apiserver/${KUBERNETES}`,
  reason: '',
};

/** The kubelet on the API server's node, which probes its health. */
export const PROBE: Client = {
  user: { username: 'system:anonymous', groups: ['system:unauthenticated'] },
  ip: CONTROL_PLANE,
  agent: 'kube-probe/1.36',
  reason: formatRbacReason('system:public-info-viewer', 'Group "system:unauthenticated"'),
};

/** A user whose token has expired. */
export const EXPIRED: Client = { user: {}, ip: OFFICE, agent: KUBECTL, reason: '' };

/** Returns a human user who logs in with an OIDC token. */
export function createUserClient(name: string, group: string, role: string): Client {
  const username = `${name}@example.com`;
  return {
    user: { username, groups: [group, 'system:authenticated'], extra: buildTokenExtra(username) },
    ip: OFFICE,
    agent: KUBECTL,
    reason: formatRbacReason(role, `Group "${group}"`),
  };
}

export function createKubeletClient(node: string): Client {
  const username = `system:node:${node}`;
  return {
    user: {
      username,
      groups: ['system:nodes', 'system:authenticated'],
      extra: buildCertificateExtra(username),
    },
    ip: `10.0.1.${NODES.indexOf(node) + 1}`,
    agent: `kubelet/${KUBERNETES}`,
    reason: '',
  };
}

/** Returns the scheduler or the controller manager with its own user name. */
export function createComponentClient(name: string, part: string): Client {
  const username = `system:${name}`;
  return {
    user: { username, groups: ['system:authenticated'], extra: buildCertificateExtra(username) },
    ip: CONTROL_PLANE,
    agent: `${name}/${KUBERNETES}/${part}`,
    reason: formatRbacReason(username, `User "${username}"`),
  };
}

function buildServiceAccountUser(namespace: string, name: string, extra: object): Client['user'] {
  const username = `system:serviceaccount:${namespace}:${name}`;
  const groups = ['system:serviceaccounts', `system:serviceaccounts:${namespace}`, 'system:authenticated'];
  return { username, uid: deriveUuid(username), groups, extra: { ...buildTokenExtra(username), ...extra } };
}

/** Returns a controller of kube-controller-manager that has its own ServiceAccount. */
export function createControllerClient(name: string): Client {
  return {
    user: buildServiceAccountUser('kube-system', name, {}),
    ip: CONTROL_PLANE,
    agent: `kube-controller-manager/${KUBERNETES}/system:serviceaccount:kube-system:${name}`,
    reason: formatRbacReason(`system:controller:${name}`, `ServiceAccount "${name}/kube-system"`),
  };
}

/** Returns a pod with a ServiceAccount. */
export function createWorkloadClient(
  namespace: string,
  name: string,
  agent: string,
  node = NODES[name.length % 12]!,
): Client {
  const pod = derivePodName(name, node);
  const bound = {
    'authentication.kubernetes.io/node-name': [node],
    'authentication.kubernetes.io/node-uid': [deriveUuid(node)],
    'authentication.kubernetes.io/pod-name': [pod],
    'authentication.kubernetes.io/pod-uid': [deriveUuid(pod)],
  };
  return {
    user: buildServiceAccountUser(namespace, name, bound),
    ip: `10.244.${NODES.indexOf(node) + 1}.${name.length + 10}`,
    agent,
    reason: formatRbacReason(name, `ServiceAccount "${name}/${namespace}"`),
  };
}
