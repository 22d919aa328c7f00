import type { RequestFilter, Detection, StringSet } from './detection.ts';

/*
 * Derived from falcosecurity/plugins at 0b3cbd8d84eba83877159cf3c9fdae1820084c26. The conditions are in
 * plugins/k8saudit/rules/k8s_audit_rules.yaml; plugins/k8saudit/pkg/k8saudit/extract.go defines their fields.
 *
 * `ka.req.*` reads the requestObject and `ka.resp.*` the responseObject. `ka.target.*` reads the objectRef, `ka.response.*`
 * the responseStatus and `ka.auth.*` annotations, which every level records.
 *
 * Falco often compares only the name of a resource, without group and subresource. Here only the built-in resource
 * counts, so dropping Knative Services does not affect Services. Verbs that no API serves are omitted.
 */

const COMPLETE_STAGE = ['ResponseComplete'] as const;
const isSuccess = (status: number): boolean => status >= 200 && status < 300;
const isFailure = (status: number): boolean => !isSuccess(status);
/** Corresponds to Falco's condition `ka.auth.decision="allow"`. */
const isAllowed = (status: number): boolean => status !== 403;
/** Corresponds to Falco's macros `kactivity` and `response_successful`. */
const ON_SUCCESS = { level: 'Metadata', stages: COMPLETE_STAGE, firesOn: isSuccess } as const;
const NON_SYSTEM_USERS: StringSet = { exceptStartsWith: 'system:' };
const SYSTEM_NAMESPACES: StringSet = { only: ['kube-system', 'kube-public'] };
const ROLES = ['roles.rbac.authorization.k8s.io', 'clusterroles.rbac.authorization.k8s.io'];
const CLUSTER_ROLE_BINDINGS = 'clusterrolebindings.rbac.authorization.k8s.io';

/** Falco's lists allowed_k8s_users, vertical_pod_autoscaler_users and eks_allowed_k8s_users, without the `system:` users. */
const ALLOWED_USERS = [
  'minikube',
  'minikube-user',
  'kubelet',
  'kops',
  'admin',
  'kube',
  'kube-proxy',
  'kube-apiserver-healthcheck',
  'kubernetes-admin',
  'vpa-recommender',
  'vpa-updater',
  'cluster-autoscaler',
  'cloud-controller-manager',
  'eks:node-manager',
  'eks:certificate-controller',
  'eks:fargate-scheduler',
  'eks:k8s-metrics',
  'eks:authenticator',
  'eks:cluster-event-watcher',
  'eks:nodewatcher',
  'eks:pod-identity-mutating-webhook',
  'eks:cloud-controller-manager',
  'eks:vpc-resource-controller',
  'eks:addon-manager',
];
/** Falco's list full_admin_k8s_users. */
const ADMIN_USERS = [
  'admin',
  'kubernetes-admin',
  'kubernetes-admin@kubernetes',
  'kubernetes-admin@cluster.local',
  'minikube-user',
];

const matchCreate = (resource: string, more: RequestFilter = {}): RequestFilter => ({
  verbs: ['create'],
  resource,
  ...more,
});
const matchDelete = (resource: string, more: RequestFilter = {}): RequestFilter => ({
  verbs: ['delete'],
  resource,
  ...more,
});

function buildPodRule(name: string): Detection {
  return {
    name,
    requests: [matchCreate('pods')],
    level: 'Request',
    alertLevel: 'RequestResponse',
    stages: COMPLETE_STAGE,
  };
}

function buildRoleRule(name: string): Detection {
  return {
    name,
    requests: ROLES.map((resource) => matchCreate(resource)),
    level: 'Request',
    stages: COMPLETE_STAGE,
  };
}

function buildLifecycleRules(kind: string, resource: string, alertLevel?: 'Request'): Detection[] {
  return [
    {
      name: `K8s ${kind} Created`,
      requests: [matchCreate(resource)],
      ...ON_SUCCESS,
      ...(alertLevel === undefined ? {} : { alertLevel }),
    },
    { name: `K8s ${kind} Deleted`, requests: [matchDelete(resource)], ...ON_SUCCESS },
  ];
}

/** Falco's rules for Kubernetes audit events, in Falco's order. docs/reference/detections.md is generated from this list. */
export const FALCO_DETECTIONS: readonly Detection[] = [
  {
    name: 'Disallowed K8s User',
    requests: [{ users: { except: ALLOWED_USERS, exceptStartsWith: 'system:' } }],
    level: 'Metadata',
    stages: COMPLETE_STAGE,
    note: 'It needs every request of such a user, also for URLs.',
  },
  {
    ...buildPodRule('Create Disallowed Pod'),
    isDisabled: true,
    note: 'The level applies when the macro with the allowed images is filled in.',
  },
  buildPodRule('Create Privileged Pod'),
  buildPodRule('Create Sensitive Mount Pod'),
  buildPodRule('Create HostNetwork Pod'),
  buildPodRule('Create HostPid Pod'),
  buildPodRule('Create HostIPC Pod'),
  {
    name: 'Create NodePort Service',
    requests: [matchCreate('services')],
    level: 'Request',
    stages: COMPLETE_STAGE,
  },
  {
    name: 'Create/Modify Configmap With Private Credentials',
    requests: [{ verbs: ['create', 'update', 'patch'], resource: 'configmaps' }],
    level: 'Request',
    stages: COMPLETE_STAGE,
    note: 'The log must then have the content of ConfigMaps. The CIS Benchmark advises against that.',
  },
  {
    name: 'Anonymous Request Allowed',
    requests: [{ users: { only: ['system:anonymous'] }, exceptPaths: ['/healthz', '/livez', '/readyz'] }],
    level: 'Metadata',
    stages: COMPLETE_STAGE,
    firesOn: isAllowed,
  },
  {
    name: 'Attach/Exec Pod',
    requests: ['pods/exec', 'pods/attach'].map((resource) => ({ verbs: ['create', 'get'], resource })),
    level: 'Metadata',
    stages: ['ResponseStarted'],
    includesUnauthenticated: true,
    note: 'It reads only the stage ResponseStarted, so a policy must not omit that stage.',
  },
  {
    name: 'port-forward',
    requests: [{ verbs: ['create', 'get'], resource: 'pods/portforward' }],
    level: 'Metadata',
    stages: ['RequestReceived', 'ResponseStarted', 'ResponseComplete'],
    includesUnauthenticated: true,
  },
  {
    name: 'EphemeralContainers Created',
    requests: [{ verbs: ['update', 'patch'], resource: 'pods/ephemeralcontainers' }],
    level: 'Metadata',
    alertLevel: 'Request',
    stages: COMPLETE_STAGE,
  },
  {
    name: 'Create Disallowed Namespace',
    requests: [matchCreate('namespaces')],
    level: 'Metadata',
    stages: COMPLETE_STAGE,
  },
  {
    name: 'Pod Created in Kube Namespace',
    requests: [matchCreate('pods', { namespaces: SYSTEM_NAMESPACES })],
    level: 'Request',
    alertLevel: 'RequestResponse',
    stages: COMPLETE_STAGE,
    note: 'Without the body it sees no image, and reports every pod.',
  },
  {
    name: 'Service Account Created in Kube Namespace',
    requests: [matchCreate('serviceaccounts', { namespaces: SYSTEM_NAMESPACES })],
    ...ON_SUCCESS,
  },
  {
    name: 'System ClusterRole Modified/Deleted',
    requests: ROLES.map((resource) => ({
      verbs: ['create', 'update', 'patch', 'delete'],
      resource,
      names: { startsWith: 'system:', except: ['system:coredns', 'system:managed-certificate-controller'] },
    })),
    level: 'Metadata',
    stages: COMPLETE_STAGE,
    note: 'A create has the name of the role only in its body, so every create must be recorded.',
  },
  {
    name: 'Attach to cluster-admin Role',
    requests: [matchCreate(CLUSTER_ROLE_BINDINGS)],
    level: 'Request',
    stages: COMPLETE_STAGE,
  },
  buildRoleRule('ClusterRole With Wildcard Created'),
  buildRoleRule('ClusterRole With Write Privileges Created'),
  buildRoleRule('ClusterRole With Pod Exec Created'),
  ...buildLifecycleRules('Deployment', 'deployments.apps'),
  ...buildLifecycleRules('Service', 'services'),
  ...buildLifecycleRules('ConfigMap', 'configmaps'),
  { name: 'K8s Namespace Created', requests: [matchCreate('namespaces')], ...ON_SUCCESS },
  {
    name: 'K8s Namespace Deleted',
    requests: [matchDelete('namespaces', { users: NON_SYSTEM_USERS })],
    ...ON_SUCCESS,
  },
  ...buildLifecycleRules('Serviceaccount', 'serviceaccounts'),
  ...buildLifecycleRules('Role', 'roles.rbac.authorization.k8s.io', 'Request'),
  ...buildLifecycleRules('ClusterRole', 'clusterroles.rbac.authorization.k8s.io', 'Request'),
  ...buildLifecycleRules('RoleBinding', 'rolebindings.rbac.authorization.k8s.io', 'Request'),
  ...buildLifecycleRules('ClusterRoleBinding', CLUSTER_ROLE_BINDINGS, 'Request'),
  {
    name: 'K8s Secret Created',
    requests: [matchCreate('secrets', { users: NON_SYSTEM_USERS, namespaces: { except: ['kube-system'] } })],
    ...ON_SUCCESS,
  },
  {
    name: 'K8s Secret Deleted',
    requests: [matchDelete('secrets', { users: NON_SYSTEM_USERS, namespaces: { except: ['kube-system'] } })],
    ...ON_SUCCESS,
  },
  {
    name: 'K8s Secret Get Successfully',
    requests: [{ verbs: ['get'], resource: 'secrets' }],
    ...ON_SUCCESS,
    note: 'A list or watch returns the same secrets, but this rule ignores them.',
  },
  {
    name: 'K8s Secret Get Unsuccessfully Tried',
    requests: [{ verbs: ['get'], resource: 'secrets' }],
    level: 'Metadata',
    stages: COMPLETE_STAGE,
    firesOn: isFailure,
    note: 'A failed login (401) has no event of the stage ResponseComplete, so this rule never sees it.',
  },
  {
    name: 'All K8s Audit Events',
    requests: [{}],
    level: 'Metadata',
    stages: COMPLETE_STAGE,
    isDisabled: true,
  },
  {
    name: 'Full K8s Administrative Access',
    requests: [{ users: { only: ADMIN_USERS } }],
    level: 'Metadata',
    stages: COMPLETE_STAGE,
    isDisabled: true,
  },
  {
    name: 'Ingress Object without TLS Certificate Created',
    requests: [matchCreate('ingresses.networking.k8s.io')],
    level: 'Request',
    stages: COMPLETE_STAGE,
    firesOn: isSuccess,
    note: 'Without the body it sees no TLS, and reports every ingress.',
  },
  {
    name: 'Untrusted Node Successfully Joined the Cluster',
    requests: [matchCreate('nodes')],
    ...ON_SUCCESS,
    isDisabled: true,
  },
  {
    name: 'Untrusted Node Unsuccessfully Tried to Join the Cluster',
    requests: [matchCreate('nodes')],
    level: 'Metadata',
    stages: COMPLETE_STAGE,
    firesOn: isFailure,
    isDisabled: true,
  },
];
