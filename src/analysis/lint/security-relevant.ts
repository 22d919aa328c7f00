import { RESOURCE_VERBS, WRITES } from '../../policy/kubernetes-api.ts';
import type { RequestPattern } from '../request-space/request-condition.ts';
import { RBAC_OBJECTS } from './sensitive.ts';

/** Requests that an investigation needs. */
export interface RelevantRequests {
  /** CIS 3.2.2 and PCI DSS 10.2.1 name it. */
  isRequired?: boolean;
  /** The credentials of a node or of the controller manager are enough for it. */
  includesComponents?: boolean;
  /** The rule that records it: `access` is for all verbs, `changes` for those that write, and `rbac` has bodies, too. */
  recordedAs: 'access' | 'changes' | 'rbac';
  /** Its requests by name, the worst first. The first ones that are lost name the loss. */
  parts: Readonly<Record<string, RequestPattern>>;
}

/** Few policies name deletecollection, and nobody attacks by it alone. */
const CHANGE_VERBS = WRITES.filter((verb) => verb !== 'deletecollection');

/** The worst comes first. */
export const SECURITY_RELEVANT: readonly RelevantRequests[] = [
  {
    isRequired: true,
    recordedAs: 'access',
    parts: {
      'kubectl exec': { verbs: ['get', 'create'], resources: [{ resources: ['pods/exec'] }] },
      'kubectl attach': { verbs: ['get', 'create'], resources: [{ resources: ['pods/attach'] }] },
      'kubectl port-forward': { verbs: ['get', 'create'], resources: [{ resources: ['pods/portforward'] }] },
    },
  },
  { recordedAs: 'rbac', parts: { 'changes of RBAC': { verbs: CHANGE_VERBS, resources: [...RBAC_OBJECTS] } } },
  {
    isRequired: true,
    includesComponents: true,
    recordedAs: 'access',
    parts: { 'access to secrets': { verbs: RESOURCE_VERBS, resources: [{ resources: ['secrets'] }] } },
  },
  {
    includesComponents: true,
    recordedAs: 'changes',
    parts: {
      'new ServiceAccount tokens': {
        verbs: ['create'],
        resources: [{ resources: ['serviceaccounts/token'] }],
      },
    },
  },
  {
    recordedAs: 'changes',
    parts: {
      'debug containers': {
        verbs: ['update', 'patch'],
        resources: [{ resources: ['pods/ephemeralcontainers'] }],
      },
    },
  },
  {
    recordedAs: 'access',
    parts: {
      'requests through the API proxy': {
        verbs: ['get', 'create'],
        resources: [{ resources: ['nodes/proxy', 'pods/proxy', 'services/proxy'] }],
      },
    },
  },
  {
    recordedAs: 'changes',
    parts: {
      'changes of webhooks or namespaces': {
        verbs: CHANGE_VERBS,
        resources: [
          { group: 'admissionregistration.k8s.io' },
          { group: 'apiextensions.k8s.io', resources: ['customresourcedefinitions'] },
          { group: 'apiregistration.k8s.io', resources: ['apiservices'] },
          { group: 'networking.k8s.io', resources: ['networkpolicies'] },
          { group: 'certificates.k8s.io', resources: ['certificatesigningrequests/approval'] },
          { resources: ['namespaces', 'serviceaccounts'] },
        ],
      },
    },
  },
  {
    isRequired: true,
    recordedAs: 'changes',
    parts: {
      'changes of workloads': {
        verbs: CHANGE_VERBS,
        resources: [
          { resources: ['pods'] },
          { group: 'apps', resources: ['deployments', 'daemonsets', 'statefulsets'] },
          { group: 'batch', resources: ['cronjobs', 'jobs'] },
        ],
      },
    },
  },
];
