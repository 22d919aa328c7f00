const HEADER = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:';
const DISCLAIMER =
  '# This is a starting point, not a compliance assessment. Read it, and adapt it to your platform.';
const WRITES = '[create, update, patch, delete, deletecollection]';

/** The built-in minimum policies, keyed by their name in `generate`. Each requirement's comment starts with its control number. */
export const STANDARD_MINIMUMS: ReadonlyMap<string, string> = new Map([
  [
    'minimum-cis',
    `# A minimum after section 3.2 of the CIS Kubernetes Benchmark.
${DISCLAIMER}
#
# It cannot prove:
# - that a cluster has a policy (3.2.1), which status --minimum shows
# - that secrets, ConfigMaps and token reviews have no bodies in the log (3.2.2), which lint --profile cis checks
# - the flags of kube-apiserver for the path, age, number and size of log files
${HEADER}
  # CIS 3.2.2: access to secrets.
  - level: Metadata
    resources: [{ group: "", resources: [secrets] }]
  # CIS 3.2.2: changes to pods and deployments.
  - level: Metadata
    verbs: ${WRITES}
    resources:
      - { group: "", resources: [pods, pods/ephemeralcontainers, pods/eviction, pods/resize] }
      - { group: apps, resources: [deployments, deployments/scale] }
  # CIS 3.2.2: shells, forwarded ports and proxies.
  - level: Metadata
    resources: [{ group: "", resources: [pods/exec, pods/portforward, pods/proxy, services/proxy] }]
`,
  ],
  [
    'minimum-pci',
    `# A minimum after requirement 10.2.1 of PCI DSS 4.
${DISCLAIMER}
#
# A log of the API server cannot prove:
# - access to cardholder data in applications and databases (10.2.1.1)
# - what somebody types in a shell, or does on a node (10.2.1.2)
# - access to log files, and their start and stop (10.2.1.3, 10.2.1.6)
# - that logs are protected, reviewed and kept for a year (10.3 to 10.5)
# No rule can select failed logins (10.2.1.4), so no minimum can require them. lint reports a policy that drops them.
#
# 10.2.1.2 asks for all actions of administrators. The last rule requires only their changes, and not their reads.
# To require reads too, remove its verbs, and add a rule at level None before it for the health checks that you drop.
${HEADER}
  # PCI DSS 10.2.1.1: access to secrets, which may unlock cardholder data.
  - level: Metadata
    resources: [{ group: "", resources: [secrets] }]
  # PCI DSS 10.2.1.2: interactive access to containers and nodes.
  - level: Metadata
    resources: [{ group: "", resources: [pods/exec, pods/attach, pods/portforward, nodes/proxy] }]
  # PCI DSS 10.2.1.2: debug containers.
  - level: Metadata
    verbs: [update, patch]
    resources: [{ group: "", resources: [pods/ephemeralcontainers] }]
  # PCI DSS 10.2.1.5: changes to permissions, with their content.
  - level: Request
    verbs: ${WRITES}
    resources:
      - group: rbac.authorization.k8s.io
        resources: [roles, rolebindings, clusterroles, clusterrolebindings]
  # PCI DSS 10.2.1.5: changes to accounts and credentials.
  - level: Metadata
    verbs: ${WRITES}
    resources:
      - { group: "", resources: [serviceaccounts, serviceaccounts/token] }
      - { group: certificates.k8s.io, resources: [certificatesigningrequests/approval] }
  # PCI DSS 10.2.1.7: creation and deletion of system-level objects, also by server-side apply.
  - level: Metadata
    verbs: [create, patch, delete, deletecollection]
    resources:
      - { group: "", resources: [namespaces, nodes, persistentvolumes] }
      - { group: apps, resources: [daemonsets, deployments, statefulsets] }
      - { group: apiextensions.k8s.io, resources: [customresourcedefinitions] }
      - group: admissionregistration.k8s.io
        resources: [mutatingwebhookconfigurations, validatingwebhookconfigurations]
  # Components of Kubernetes may be in system:masters, and are not administrators.
  - level: None
    users:
      - system:apiserver
      - system:cloud-controller-manager
      - system:kube-controller-manager
      - system:kube-proxy
      - system:kube-scheduler
  # Routine traffic, which some distributions send with an administrator's certificate.
  - level: None
    resources:
      - { group: "", resources: [events, endpoints, "*/status"] }
      - { group: apps, resources: ["*/status"] }
      - { group: batch, resources: ["*/status"] }
      - { group: coordination.k8s.io, resources: [leases] }
      - { group: discovery.k8s.io, resources: [endpointslices] }
      - { group: events.k8s.io, resources: [events] }
  # PCI DSS 10.2.1.2: changes by administrators.
  - level: Metadata
    userGroups: [system:masters, kubeadm:cluster-admins] # Add your own groups.
    verbs: ${WRITES}
`,
  ],
]);

export function listStandardMinimums(): { name: string; summary: string }[] {
  return [...STANDARD_MINIMUMS].map(([name, text]) => ({
    name,
    summary: text.slice('# '.length, text.indexOf('\n')),
  }));
}
