/** An object's size in bytes, as sent in a create request and as returned by kube-apiserver. */
type TypicalSize = readonly [created: number, stored: number];

/**
 * Typical body sizes, used when a log contains no bodies. `bench/simulate/sizes/measure.ts` generates this table by creating typical
 * objects on a real kube-apiserver and recording them with `examples/recording/bodies.yaml`.
 */
const TYPICAL_SIZES = new Map<string, TypicalSize>([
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

/** The fallback for all other resources: the mean of the table above, excluding CRDs. */
const AVERAGE_SIZE: TypicalSize = [1400, 2900];
/** The assumed number of objects in a list, based on a typical namespace. Real lists vary widely. */
const LIST_OBJECTS = 20;
/** The size of a Status response, such as the response to a rejected request. */
const STATUS_BYTES = 250;

/** @param kind the verb and resource, such as `patch deployments.apps/status` */
export function getTypicalSize(kind: string): { request: number; response: number } {
  const [verb, resource = ''] = kind.split(' ');
  if (resource.startsWith('/')) return { request: 0, response: STATUS_BYTES };
  const [created, stored] =
    TYPICAL_SIZES.get(resource) ?? TYPICAL_SIZES.get(resource.replace(/\/.*/, '')) ?? AVERAGE_SIZE;
  const isList = verb === 'list' || verb === 'deletecollection';
  return {
    request: verb === 'create' || verb === 'patch' ? created : verb === 'update' ? stored : 0,
    response: isList ? stored * LIST_OBJECTS : stored,
  };
}
