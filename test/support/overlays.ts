export const BASE = `apiVersion: k0rdent.mirantis.com/v1beta1
kind: ClusterAuditPolicy
metadata: { name: trail, namespace: fleet }
spec:
  policy:
    omitStages: [RequestReceived]
    rules:
      - level: None
        nonResourceURLs: [/healthz]
      - level: Metadata
`;

/** Returns a strategic merge patch with this `spec.policy`. */
export function buildPatch(policy: string, metadata = '{ name: trail, namespace: fleet }'): string {
  return `apiVersion: k0rdent.mirantis.com/v1beta1
kind: ClusterAuditPolicy
metadata: ${metadata}
spec:
  policy: ${policy}
`;
}

/** Returns the files of a repository with the folders `base` and `prod`. */
export function buildRepository(
  kustomization: string,
  files: Record<string, string> = {},
): Record<string, string> {
  return {
    'base/policy.yaml': BASE,
    'base/kustomization.yaml': 'resources: [policy.yaml]\n',
    'prod/kustomization.yaml': `resources: [../base]\n${kustomization}\n`,
    ...files,
  };
}
