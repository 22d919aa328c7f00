import { READS, WRITES } from '../../policy/kubernetes-api.ts';
import type { GroupResources } from '../../policy/types.ts';
import type { CommentedRule } from './preset.ts';

/** The building blocks of presets. Each function returns fresh objects, so that presets never share mutable rules. */

const COMPONENTS = [
  'system:apiserver',
  'system:cloud-controller-manager',
  'system:kube-controller-manager',
  'system:kube-scheduler',
];
const ENDPOINT_CONTROLLERS = [
  'system:serviceaccount:kube-system:endpoint-controller',
  'system:serviceaccount:kube-system:endpointslice-controller',
  'system:serviceaccount:kube-system:endpointslicemirroring-controller',
];
const SERVICE_READERS = [
  'system:kube-proxy',
  'system:serviceaccount:kube-system:coredns',
  'system:serviceaccount:kube-system:kube-proxy',
];
const NODES = ['system:nodes'];
const ROUTINE_VERBS = ['get', 'list', 'watch', 'create', 'update', 'patch'];

const leases = (): GroupResources => ({ group: 'coordination.k8s.io', resources: ['leases'] });
const coreEvents = (): GroupResources => ({ resources: ['events'] });
const apiEvents = (): GroupResources => ({ group: 'events.k8s.io', resources: ['events'] });
const reviews = (): GroupResources[] => [
  { group: 'authentication.k8s.io', resources: ['tokenreviews'] },
  { group: 'authorization.k8s.io', resources: ['subjectaccessreviews'] },
];
const endpointSlices = (): GroupResources => ({
  group: 'discovery.k8s.io',
  resources: ['endpointslices'],
});

export function dropK0sLeaseRenewals(): CommentedRule {
  return {
    why: 'k0s renews its leases as kubernetes-admin, the user of its admin kubeconfig. All other requests of that user are\nrecorded.',
    rule: {
      level: 'None',
      users: ['kubernetes-admin'],
      verbs: ['update'],
      namespaces: ['k0s-autopilot', 'kube-node-lease'],
      resources: [leases()],
    },
  };
}

export function dropHealthChecks(): CommentedRule {
  return {
    why: 'Health checks, the version and the schemas. Clients ask for them all the time. Only reads of these paths are\ndropped: a wider wildcard would hide an attacker who explores the API.',
    rule: {
      level: 'None',
      verbs: ['get', 'head'],
      nonResourceURLs: ['/healthz*', '/livez*', '/readyz*', '/version', '/openapi*'],
    },
  };
}

/** Drops routine traffic from the control plane and the nodes. Each rule is limited to the accounts of those components. */
export function dropInternalTraffic(): CommentedRule[] {
  return [
    {
      why: 'Kubelets: heartbeats, their own status, events, and reviews of their callers. Everything else that a kubelet does is\nrecorded, such as creating or labelling a node.',
      rule: {
        level: 'None',
        userGroups: [...NODES],
        verbs: ['create', 'update', 'patch'],
        resources: [{ resources: ['nodes/status', 'events'] }, apiEvents(), leases(), ...reviews()],
      },
    },
    {
      why: 'Kubelets that read their own node and lease.',
      rule: {
        level: 'None',
        userGroups: [...NODES],
        verbs: ['get'],
        resources: [{ resources: ['nodes'] }, leases()],
      },
    },
    {
      why: 'Control plane: leader election, events, endpoints, and reviews of callers.',
      rule: {
        level: 'None',
        users: [...COMPONENTS, ...ENDPOINT_CONTROLLERS],
        verbs: [...ROUTINE_VERBS],
        resources: [
          { resources: ['endpoints', 'events'] },
          leases(),
          endpointSlices(),
          apiEvents(),
          ...reviews(),
        ],
      },
    },
    {
      why: 'Add-ons and controllers in kube-system: leader election and events.',
      rule: {
        level: 'None',
        userGroups: ['system:serviceaccounts:kube-system'],
        verbs: [...ROUTINE_VERBS],
        resources: [coreEvents(), leases(), apiEvents()],
      },
    },
    {
      why: 'kube-proxy and CoreDNS: reads of services and endpoints.',
      rule: {
        level: 'None',
        users: [...SERVICE_READERS],
        verbs: [...READS],
        resources: [{ resources: ['endpoints', 'services'] }, endpointSlices()],
      },
    },
  ];
}

/** The rules from `dropInternalTraffic` that are still needed if a policy already drops all reads. */
export function dropInternalWrites(): CommentedRule[] {
  return dropInternalTraffic().filter(({ rule }) => rule.verbs?.some((verb) => WRITES.includes(verb)));
}

/** Drops every request of Kubernetes' own components, of nodes and of service accounts. */
export function dropMachines(): CommentedRule[] {
  return [
    {
      why: 'All other requests of the control plane.',
      rule: { level: 'None', users: [...COMPONENTS, 'system:kube-proxy'] },
    },
    {
      why: 'All other requests of nodes and service accounts. Whoever steals such a token is recorded only by the rules above.',
      rule: { level: 'None', userGroups: [...NODES, 'system:serviceaccounts'] },
    },
  ];
}

export function dropReads(): CommentedRule {
  return {
    why: 'Reads, of resources and of URLs, by everybody who has logged in. Anonymous requests and failed authentications (401)\nare not in this group, so they reach the last rule.',
    rule: {
      level: 'None',
      userGroups: ['system:authenticated'],
      verbs: [...READS, 'head'],
    },
  };
}

/** Records access to Secrets and tokens, for policies that do not record all reads. */
export function recordSecretAccess(): CommentedRule {
  return {
    why: 'Secrets and tokens, for all users, never with their content.',
    rule: { level: 'Metadata', resources: [{ resources: ['secrets', 'serviceaccounts/token'] }] },
  };
}

export function recordCredentials(): CommentedRule {
  return {
    why: 'Secrets, tokens and certificates, never with their content. Keep this rule before all rules that record bodies.',
    rule: {
      level: 'Metadata',
      resources: [
        { resources: ['secrets', 'configmaps', 'serviceaccounts/token'] },
        { group: 'authentication.k8s.io' },
        { group: 'certificates.k8s.io', resources: ['certificatesigningrequests/*'] },
        { group: 'oauth.openshift.io' },
        { group: 'external-secrets.io' },
        { group: 'generators.external-secrets.io' },
      ],
    },
  };
}

export function recordRemoteAccess(): CommentedRule {
  return {
    why: 'Access to containers, nodes and services, for all verbs: kubectl exec is a get over WebSockets, and a create before.\nThe command is in the URL, so Metadata records it. These streams have no body.',
    rule: {
      level: 'Metadata',
      resources: [
        {
          resources: [
            'pods/exec',
            'pods/attach',
            'pods/portforward',
            'pods/proxy',
            'services/proxy',
            'nodes/proxy',
          ],
        },
      ],
    },
  };
}

export function recordRbacChanges(level: 'Request' | 'RequestResponse' = 'Request'): CommentedRule {
  return {
    why: 'Changes to roles and their bindings, with their content.\nRequestReceived is kept: up to Kubernetes 1.36 a server-side apply in YAML leaves no other event.',
    rule: { level, verbs: [...WRITES], resources: [{ group: 'rbac.authorization.k8s.io' }] },
    hasTwoEvents: true,
  };
}

export function recordIdentityChanges(): CommentedRule {
  return {
    why: 'Changes to namespaces and service accounts, with their content.',
    rule: {
      level: 'Request',
      verbs: [...WRITES],
      resources: [{ resources: ['namespaces', 'serviceaccounts'] }],
    },
  };
}

export function recordApiExtensions(): CommentedRule {
  return {
    why: 'Changes to the API itself: webhooks, admission policies, definitions and aggregated APIs. Also network policies.',
    rule: {
      level: 'Request',
      verbs: [...WRITES],
      resources: [
        { group: 'admissionregistration.k8s.io' },
        { group: 'apiextensions.k8s.io' },
        { group: 'apiregistration.k8s.io' },
        { group: 'networking.k8s.io', resources: ['networkpolicies'] },
      ],
    },
  };
}

export function recordWorkloads(): CommentedRule {
  return {
    why: 'Changes to workloads, with their content. This includes values in "env", so keep passwords out of them.',
    rule: {
      level: 'Request',
      verbs: [...WRITES],
      resources: [
        {
          resources: [
            'pods',
            'pods/ephemeralcontainers',
            'pods/resize',
            'replicationcontrollers',
            'replicationcontrollers/scale',
          ],
        },
        { group: 'apps', resources: ['daemonsets', 'deployments', 'replicasets', 'statefulsets', '*/scale'] },
        { group: 'batch', resources: ['cronjobs', 'jobs'] },
      ],
    },
  };
}

export function recordEverythingElse(): CommentedRule {
  return {
    why: 'Everything else: who, what, when, from where. This rule has no condition, because a failed login (401) has no user\nand no group: a condition on them would miss it.',
    rule: { level: 'Metadata' },
  };
}
