import * as kinds from '../../src/api/kinds.ts';

/** Returns an API path: `(namespace)` for the collection, `(namespace, name)` for the object. */
type NamespacedPath = (namespace: string, name?: string) => string;
type ClusterPath = (name?: string) => string;
type Kind = Pick<kinds.Resource, 'group' | 'version' | 'plural'>;

function namespaced({ plural, ...api }: Kind): NamespacedPath {
  return (namespace, name) =>
    `${apiRoot(api)}/namespaces/${namespace}/${plural}${name === undefined ? '' : `/${name}`}`;
}

function cluster({ plural, ...api }: Kind): ClusterPath {
  return (name) => `${apiRoot(api)}/${plural}${name === undefined ? '' : `/${name}`}`;
}

function apiRoot({ group, version }: Omit<Kind, 'plural'>): string {
  return group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
}

export const namespaces = cluster(kinds.NAMESPACES);
export const configMaps = namespaced(kinds.CONFIG_MAPS);
export const coreEvents = namespaced(kinds.EVENTS);
export const secrets = namespaced(kinds.SECRETS);
export const deployments = namespaced(kinds.DEPLOYMENTS);
export const controllerRevisions = namespaced(kinds.CONTROLLER_REVISIONS);
export const leases = namespaced(kinds.LEASES);
export const mutatingWebhookConfigurations = cluster(kinds.MUTATING_WEBHOOK_CONFIGURATIONS);
export const webhookConfigurations = cluster(kinds.VALIDATING_WEBHOOK_CONFIGURATIONS);
export const crds = cluster(kinds.CUSTOM_RESOURCE_DEFINITIONS);
export const auditPolicies = namespaced(kinds.CLUSTER_AUDIT_POLICIES);
export const clusterDeployments = namespaced(kinds.CLUSTER_DEPLOYMENTS);
export const auditReports = namespaced(kinds.CLUSTER_AUDIT_REPORTS);
export const managements = cluster(kinds.MANAGEMENTS);
export const helmReleases = namespaced(kinds.HELM_RELEASES);
export const capiClusters = namespaced(kinds.CAPI_CLUSTER_VERSIONS[0]);

/* Kinds that only tests use. */

const CORE = { group: '', version: 'v1' };
export const podTemplates = namespaced({ ...CORE, plural: 'podtemplates' });
export const services = namespaced({ ...CORE, plural: 'services' });
export const pods = namespaced({ ...CORE, plural: 'pods' });
export const serviceAccounts = namespaced({ ...CORE, plural: 'serviceaccounts' });
export const statefulSets = namespaced({ group: 'apps', version: 'v1', plural: 'statefulsets' });
export const machines = namespaced({ group: 'cluster.x-k8s.io', version: 'v1beta2', plural: 'machines' });
export const hostedClusters = namespaced({ group: 'k0smotron.io', version: 'v1beta2', plural: 'clusters' });
export const events = namespaced({ group: 'events.k8s.io', version: 'v1', plural: 'events' });
const RBAC = { group: 'rbac.authorization.k8s.io', version: 'v1' };
export const roles = namespaced({ ...RBAC, plural: 'roles' });
export const roleBindings = namespaced({ ...RBAC, plural: 'rolebindings' });
export const clusterRoles = cluster({ ...RBAC, plural: 'clusterroles' });
export const clusterRoleBindings = cluster({ ...RBAC, plural: 'clusterrolebindings' });
const ADMISSION = { group: 'admissionregistration.k8s.io', version: 'v1' };
export const admissionPolicies = cluster({ ...ADMISSION, plural: 'validatingadmissionpolicies' });
export const admissionPolicyBindings = cluster({ ...ADMISSION, plural: 'validatingadmissionpolicybindings' });
export const helmCharts = namespaced({
  group: 'source.toolkit.fluxcd.io',
  version: 'v1',
  plural: 'helmcharts',
});
