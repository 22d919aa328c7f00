import type { RequestAttributes } from './evaluate.ts';
import type { KubernetesVersion } from './kubernetes-version.ts';

/** A resource that is served by kube-apiserver or by a commonly installed aggregated API server. */
export interface ApiResource {
  /** The plural name, as used in URLs and rules. */
  resource: string;
  /** Empty for the core API group. */
  group: string;
  version: string;
  kind: string;
  isNamespaced: boolean;
  shortNames: readonly string[];
}

/** Each row has the form `resource Kind short,names`. A leading `*` marks a cluster-scoped resource. */
const TABLE: Readonly<Record<string, readonly string[]>> = {
  '/v1': [
    '*componentstatuses ComponentStatus cs',
    'configmaps ConfigMap cm',
    'endpoints Endpoints ep',
    'events Event ev',
    'limitranges LimitRange limits',
    '*namespaces Namespace ns',
    '*nodes Node no',
    'persistentvolumeclaims PersistentVolumeClaim pvc',
    '*persistentvolumes PersistentVolume pv',
    'pods Pod po',
    'podtemplates PodTemplate',
    'replicationcontrollers ReplicationController rc',
    'resourcequotas ResourceQuota quota',
    'secrets Secret',
    'serviceaccounts ServiceAccount sa',
    'services Service svc',
  ],
  'admissionregistration.k8s.io/v1': [
    '*mutatingadmissionpolicies MutatingAdmissionPolicy',
    '*mutatingadmissionpolicybindings MutatingAdmissionPolicyBinding',
    '*mutatingwebhookconfigurations MutatingWebhookConfiguration',
    '*validatingadmissionpolicies ValidatingAdmissionPolicy',
    '*validatingadmissionpolicybindings ValidatingAdmissionPolicyBinding',
    '*validatingwebhookconfigurations ValidatingWebhookConfiguration',
  ],
  'apiextensions.k8s.io/v1': ['*customresourcedefinitions CustomResourceDefinition crd,crds'],
  'apiregistration.k8s.io/v1': ['*apiservices APIService'],
  'apps/v1': [
    'controllerrevisions ControllerRevision',
    'daemonsets DaemonSet ds',
    'deployments Deployment deploy',
    'replicasets ReplicaSet rs',
    'statefulsets StatefulSet sts',
  ],
  'authentication.k8s.io/v1': ['*selfsubjectreviews SelfSubjectReview', '*tokenreviews TokenReview'],
  'authorization.k8s.io/v1': [
    'localsubjectaccessreviews LocalSubjectAccessReview',
    '*selfsubjectaccessreviews SelfSubjectAccessReview',
    '*selfsubjectrulesreviews SelfSubjectRulesReview',
    '*subjectaccessreviews SubjectAccessReview',
  ],
  'autoscaling/v2': ['horizontalpodautoscalers HorizontalPodAutoscaler hpa'],
  'batch/v1': ['cronjobs CronJob cj', 'jobs Job'],
  'certificates.k8s.io/v1': ['*certificatesigningrequests CertificateSigningRequest csr'],
  'coordination.k8s.io/v1': ['leases Lease'],
  'discovery.k8s.io/v1': ['endpointslices EndpointSlice'],
  'events.k8s.io/v1': ['events Event ev'],
  'flowcontrol.apiserver.k8s.io/v1': [
    '*flowschemas FlowSchema',
    '*prioritylevelconfigurations PriorityLevelConfiguration',
  ],
  'metrics.k8s.io/v1beta1': ['*nodes NodeMetrics', 'pods PodMetrics'],
  'networking.k8s.io/v1': [
    '*ingressclasses IngressClass',
    'ingresses Ingress ing',
    '*ipaddresses IPAddress ip',
    'networkpolicies NetworkPolicy netpol',
    '*servicecidrs ServiceCIDR',
  ],
  'node.k8s.io/v1': ['*runtimeclasses RuntimeClass'],
  'policy/v1': ['poddisruptionbudgets PodDisruptionBudget pdb'],
  'rbac.authorization.k8s.io/v1': [
    '*clusterrolebindings ClusterRoleBinding',
    '*clusterroles ClusterRole',
    'rolebindings RoleBinding',
    'roles Role',
  ],
  'resource.k8s.io/v1': [
    '*deviceclasses DeviceClass',
    'resourceclaims ResourceClaim',
    'resourceclaimtemplates ResourceClaimTemplate',
    '*resourceslices ResourceSlice',
  ],
  'scheduling.k8s.io/v1': ['*priorityclasses PriorityClass pc'],
  'storage.k8s.io/v1': [
    '*csidrivers CSIDriver',
    '*csinodes CSINode',
    'csistoragecapacities CSIStorageCapacity',
    '*storageclasses StorageClass sc',
    '*volumeattachments VolumeAttachment',
    '*volumeattributesclasses VolumeAttributesClass vac',
  ],
};

/** The core group comes first, so that `pods` and `events` resolve to the core API group. */
export const API_RESOURCES: readonly ApiResource[] = Object.entries(TABLE).flatMap(([groupVersion, rows]) => {
  const [group = '', version = ''] = groupVersion.split('/');
  return rows.map((row) => {
    const [name = '', kind = '', shorts = ''] = row.split(' ');
    return {
      resource: name.replace('*', ''),
      group,
      version,
      kind,
      isNamespaced: !name.startsWith('*'),
      shortNames: shorts === '' ? [] : shorts.split(','),
    };
  });
});

/** The resources that `kubectl get all` lists. */
export const CATEGORY_ALL = [
  'pods',
  'replicationcontrollers',
  'services',
  'daemonsets',
  'deployments',
  'replicasets',
  'statefulsets',
  'horizontalpodautoscalers',
  'cronjobs',
  'jobs',
] as const;

/** A built-in resource or subresource. */
export interface KnownResource {
  /** Empty for the core API group. */
  group: string;
  resource: string;
  /** The subresource, or "" for the main resource. */
  subresource: string;
  isNamespaced: boolean;
  verbs: readonly string[];
}

const ALL = ['get', 'list', 'create', 'update', 'patch', 'delete', 'watch', 'deletecollection'];
const NO_DELETE_COLLECTION = ['get', 'list', 'create', 'update', 'patch', 'delete', 'watch'];
const STATUS = ['get', 'update', 'patch'];
const PROXY = ['get', 'create', 'update', 'patch', 'delete'];
const CONNECT = ['create', 'get'];
const GET_LIST = ['get', 'list'];
const CREATE = ['create'];
const UPDATE = ['update'];
const GET = ['get'];

/**
 * The resources that API discovery reports on the tested versions with all APIs and feature gates enabled, plus metrics.k8s.io from
 * metrics-server. nodes/log exists only in kubelet authorization. test/long/resources.ts reports any missing resources.
 */
const SERVED_RESOURCES: readonly (readonly [
  group: string,
  isNamespaced: boolean,
  verbs: readonly string[],
  names: string,
])[] = [
  [
    '',
    true,
    ALL,
    'pods configmaps endpoints events limitranges persistentvolumeclaims podtemplates replicationcontrollers resourcequotas secrets serviceaccounts services',
  ],
  ['', true, CREATE, 'bindings pods/binding pods/eviction serviceaccounts/token'],
  ['', false, GET_LIST, 'componentstatuses'],
  ['', false, NO_DELETE_COLLECTION, 'namespaces'],
  ['', false, UPDATE, 'namespaces/finalize'],
  ['', false, STATUS, 'namespaces/status nodes/status persistentvolumes/status'],
  ['', false, ALL, 'nodes persistentvolumes'],
  ['', false, PROXY, 'nodes/proxy nodes/log'],
  [
    '',
    true,
    STATUS,
    'persistentvolumeclaims/status pods/dynamic pods/ephemeralcontainers pods/resize pods/status replicationcontrollers/scale replicationcontrollers/status resourcequotas/status services/status',
  ],
  ['', true, CONNECT, 'pods/exec pods/attach pods/portforward'],
  ['', true, GET, 'pods/log'],
  ['', true, PROXY, 'pods/proxy services/proxy'],
  ['apps', true, ALL, 'controllerrevisions daemonsets deployments replicasets statefulsets'],
  [
    'apps',
    true,
    STATUS,
    'daemonsets/status deployments/scale deployments/status replicasets/scale replicasets/status statefulsets/scale statefulsets/status',
  ],
  ['batch', true, ALL, 'cronjobs jobs'],
  ['batch', true, STATUS, 'cronjobs/status jobs/status'],
  ['rbac.authorization.k8s.io', false, ALL, 'clusterrolebindings clusterroles'],
  ['rbac.authorization.k8s.io', true, ALL, 'rolebindings roles'],
  ['networking.k8s.io', false, ALL, 'ingressclasses ipaddresses servicecidrs'],
  ['networking.k8s.io', true, ALL, 'ingresses networkpolicies'],
  ['networking.k8s.io', true, STATUS, 'ingresses/status'],
  ['networking.k8s.io', false, STATUS, 'servicecidrs/status'],
  [
    'admissionregistration.k8s.io',
    false,
    ALL,
    'mutatingadmissionpolicies mutatingadmissionpolicybindings mutatingwebhookconfigurations validatingadmissionpolicies validatingadmissionpolicybindings validatingwebhookconfigurations',
  ],
  ['admissionregistration.k8s.io', false, STATUS, 'validatingadmissionpolicies/status'],
  ['apiextensions.k8s.io', false, ALL, 'customresourcedefinitions'],
  ['apiextensions.k8s.io', false, STATUS, 'customresourcedefinitions/status'],
  ['apiregistration.k8s.io', false, ALL, 'apiservices'],
  ['apiregistration.k8s.io', false, STATUS, 'apiservices/status'],
  ['authentication.k8s.io', false, CREATE, 'selfsubjectreviews tokenreviews'],
  ['authorization.k8s.io', true, CREATE, 'localsubjectaccessreviews'],
  [
    'authorization.k8s.io',
    false,
    CREATE,
    'selfsubjectaccessreviews selfsubjectrulesreviews subjectaccessreviews',
  ],
  ['autoscaling', true, ALL, 'horizontalpodautoscalers'],
  ['autoscaling', true, STATUS, 'horizontalpodautoscalers/status'],
  ['certificates.k8s.io', false, ALL, 'certificatesigningrequests'],
  [
    'certificates.k8s.io',
    false,
    STATUS,
    'certificatesigningrequests/approval certificatesigningrequests/status',
  ],
  ['certificates.k8s.io', false, ALL, 'clustertrustbundles'],
  ['certificates.k8s.io', true, ALL, 'podcertificaterequests'],
  ['certificates.k8s.io', true, STATUS, 'podcertificaterequests/status'],
  ['coordination.k8s.io', true, ALL, 'leasecandidates leases'],
  ['discovery.k8s.io', true, ALL, 'endpointslices'],
  ['events.k8s.io', true, ALL, 'events'],
  ['flowcontrol.apiserver.k8s.io', false, ALL, 'flowschemas prioritylevelconfigurations'],
  ['flowcontrol.apiserver.k8s.io', false, STATUS, 'flowschemas/status prioritylevelconfigurations/status'],
  ['lifecycle.k8s.io', true, ALL, 'evictionrequests evictions'],
  ['lifecycle.k8s.io', true, STATUS, 'evictionrequests/status evictions/status'],
  ['internal.apiserver.k8s.io', false, ALL, 'storageversions'],
  ['internal.apiserver.k8s.io', false, STATUS, 'storageversions/status'],
  ['node.k8s.io', false, ALL, 'runtimeclasses'],
  ['policy', true, ALL, 'poddisruptionbudgets'],
  ['policy', true, STATUS, 'poddisruptionbudgets/status'],
  ['resource.k8s.io', false, ALL, 'deviceclasses devicetaintrules resourcepoolstatusrequests resourceslices'],
  ['resource.k8s.io', true, ALL, 'resourceclaims resourceclaimtemplates'],
  ['resource.k8s.io', true, STATUS, 'resourceclaims/status'],
  ['resource.k8s.io', false, STATUS, 'devicetaintrules/status resourcepoolstatusrequests/status'],
  ['scheduling.k8s.io', false, ALL, 'priorityclasses'],
  ['scheduling.k8s.io', true, ALL, 'podgroups compositepodgroups workloads'],
  ['scheduling.k8s.io', true, STATUS, 'podgroups/status compositepodgroups/status'],
  [
    'storage.k8s.io',
    false,
    ALL,
    'csidrivers csinodes storageclasses volumeattachments volumeattributesclasses',
  ],
  ['storage.k8s.io', true, ALL, 'csistoragecapacities'],
  ['storage.k8s.io', false, STATUS, 'csinodes/status volumeattachments/status'],
  ['storagemigration.k8s.io', false, ALL, 'storageversionmigrations'],
  ['storagemigration.k8s.io', false, STATUS, 'storageversionmigrations/status'],
  ['metrics.k8s.io', true, GET_LIST, 'pods'],
  ['metrics.k8s.io', false, GET_LIST, 'nodes'],
];

/** The most common resources come first, because example requests are built from the first resource that matches. */
export const KNOWN_RESOURCES: readonly KnownResource[] = SERVED_RESOURCES.flatMap(
  ([group, isNamespaced, verbs, names]) =>
    names.split(' ').map((name) => {
      const [resource = '', subresource = ''] = name.split('/');
      return { group, resource, subresource, isNamespaced, verbs };
    }),
);

/** Formats a resource as it appears in rules, such as `pods` or `pods/log`. */
export function joinResource({
  resource,
  subresource,
}: Pick<KnownResource, 'resource' | 'subresource'>): string {
  return subresource === '' ? resource : `${resource}/${subresource}`;
}

const byGroup = new Map<string, Map<string, readonly string[]>>();
for (const { group, resource, subresource, verbs } of KNOWN_RESOURCES) {
  const names = byGroup.get(group) ?? new Map<string, readonly string[]>();
  byGroup.set(group, names.set(joinResource({ resource, subresource }), verbs));
}

/** The `extensions` group has been empty since Kubernetes 1.22, because all of its resources moved to other groups. */
byGroup.set('extensions', new Map());

/** The resources that were removed without a replacement, mapped to the Kubernetes version that removed them. */
const REMOVED_RESOURCES = new Map<string, KubernetesVersion>([
  ['policy/podsecuritypolicies', { major: 1, minor: 25 }],
  ['extensions/podsecuritypolicies', { major: 1, minor: 25 }],
  ['settings.k8s.io/podpresets', { major: 1, minor: 20 }],
  ['auditregistration.k8s.io/auditsinks', { major: 1, minor: 19 }],
]);

export function findRemovalVersion(group: string, name: string): KubernetesVersion | undefined {
  return REMOVED_RESOURCES.get(`${group}/${name}`);
}

/** Maps each resource and subresource in a group to its verbs. Returns undefined for an unknown group. */
export function getGroupResources(group: string): ReadonlyMap<string, readonly string[]> | undefined {
  return byGroup.get(group);
}

/** Returns the built-in groups that serve this resource. */
export function findGroups(name: string): string[] {
  return [...byGroup].filter(([, names]) => names.has(name)).map(([group]) => group);
}

export const READS = ['get', 'list', 'watch'];
export const WRITES = ['create', 'update', 'patch', 'delete', 'deletecollection'];
export const RESOURCE_VERBS = [...READS, ...WRITES];
/** Non-resource requests use the lower-case HTTP method as their verb. */
export const HTTP_METHODS = ['get', 'head', 'post', 'put', 'patch', 'delete', 'options', 'connect', 'trace'];
export const ALL_VERBS: readonly string[] = [...new Set([...ALL, ...HTTP_METHODS])];

/** Reports whether the requested resource or URL supports the verb. Custom resources are assumed to support all resource verbs. */
export function isVerbSupported(
  request: Pick<RequestAttributes, 'isResourceRequest' | 'apiGroup' | 'resource' | 'subresource' | 'verb'>,
): boolean {
  if (!request.isResourceRequest) return HTTP_METHODS.includes(request.verb);
  const verbs = byGroup.get(request.apiGroup)?.get(joinResource(request)) ?? ALL;
  return verbs.includes(request.verb);
}
