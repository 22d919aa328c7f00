/** Bytes of the object in a request that creates it, and of the object as kube-apiserver returns it. */
type Size = readonly [created: number, stored: number];

/**
 * Usual sizes of bodies, for logs that have none. `bench/simulate/sizes/measure.ts` creates usual objects on a real
 * kube-apiserver, records them with `examples/recording/bodies.yaml`, and prints this table.
 */
const SIZES = new Map<string, Size>([
  ['customresourcedefinitions.apiextensions.k8s.io', [39590, 47930]],
  ['namespaces', [350, 860]],
  ['nodes', [1230, 12080]],
  ['pods', [2870, 8360]],
  ['configmaps', [2610, 3210]],
  ['secrets', [5130, 5750]],
  ['serviceaccounts', [380, 940]],
  ['services', [650, 1540]],
  ['endpoints', [620, 1200]],
  ['persistentvolumeclaims', [560, 1290]],
  ['persistentvolumes', [750, 1660]],
  ['events', [590, 1020]],
  ['deployments.apps', [2910, 7310]],
  ['deployments.apps/scale', [0, 350]],
  ['replicasets.apps', [2770, 6260]],
  ['statefulsets.apps', [3040, 6750]],
  ['daemonsets.apps', [3000, 6670]],
  ['controllerrevisions.apps', [2240, 2830]],
  ['jobs.batch', [2790, 6380]],
  ['cronjobs.batch', [2820, 6130]],
  ['horizontalpodautoscalers.autoscaling', [690, 2270]],
  ['poddisruptionbudgets.policy', [620, 1250]],
  ['ingresses.networking.k8s.io', [650, 1280]],
  ['networkpolicies.networking.k8s.io', [720, 1370]],
  ['endpointslices.discovery.k8s.io', [1390, 2120]],
  ['leases.coordination.k8s.io', [330, 740]],
  ['roles.rbac.authorization.k8s.io', [1710, 2310]],
  ['rolebindings.rbac.authorization.k8s.io', [560, 1180]],
  ['clusterroles.rbac.authorization.k8s.io', [1720, 2300]],
  ['clusterrolebindings.rbac.authorization.k8s.io', [580, 1180]],
  ['storageclasses.storage.k8s.io', [510, 1170]],
  ['validatingwebhookconfigurations.admissionregistration.k8s.io', [3210, 4170]],
  ['mutatingwebhookconfigurations.admissionregistration.k8s.io', [3240, 4220]],
  ['serviceaccounts/token', [250, 1540]],
  ['tokenreviews.authentication.k8s.io', [1230, 1460]],
  ['subjectaccessreviews.authorization.k8s.io', [290, 580]],
  ['selfsubjectaccessreviews.authorization.k8s.io', [230, 500]],
  ['pods/binding', [210, 520]],
  ['pods/eviction', [110, 360]],
]);

/** The mean of the table without CRDs, for all other resources. */
const AVERAGE: Size = [1400, 2900];
/** Lists vary most. A namespace of a usual cluster has about so many objects of a kind. */
const LIST_OBJECTS = 20;
/** An answer without an object, such as a refusal. */
const STATUS_BYTES = 250;

/** @param kind verb and resource, such as `patch deployments.apps/status` */
export function getTypicalSize(kind: string): { request: number; response: number } {
  const [verb, resource = ''] = kind.split(' ');
  if (resource.startsWith('/')) return { request: 0, response: STATUS_BYTES };
  const [created, stored] = SIZES.get(resource) ?? SIZES.get(resource.replace(/\/.*/, '')) ?? AVERAGE;
  const isList = verb === 'list' || verb === 'deletecollection';
  return {
    request: verb === 'create' || verb === 'patch' ? created : verb === 'update' ? stored : 0,
    response: isList ? stored * LIST_OBJECTS : stored,
  };
}
