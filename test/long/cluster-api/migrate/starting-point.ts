import { buildReference, type Kind } from '../../../cluster-api/kinds.ts';

/** What every cluster has before the migration, whether from a chart or from a class. */

export const CLUSTERS = ['staging', 'edge-1'] as const;
export const VERSION = 'v1.34.0';

export const OLD_PATH = '/etc/kubernetes/audit/rules.yaml';
export const OLD_POLICY = `# The webhook denies the first rule.
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: None
    namespaces: [ci]
    resources: [{ resources: [pods/exec] }]
  - level: Metadata
`;

export const WEBHOOK_PATH = '/etc/kubernetes/audit/webhook.yaml';
export const WEBHOOK_CONFIG = 'apiVersion: v1\nkind: Config\n';

export const BACKEND_FLAGS = [
  { name: 'audit-log-path', value: '/var/log/apiserver/audit.log' },
  { name: 'audit-log-maxage', value: '90' },
  { name: 'audit-webhook-config-file', value: WEBHOOK_PATH },
];

export const VOLUMES = [
  { name: 'audit-policy', hostPath: '/etc/kubernetes/audit', mountPath: '/etc/kubernetes/audit' },
  { name: 'audit-log', hostPath: '/var/log/apiserver', mountPath: '/var/log/apiserver' },
];

export function countNodes(cluster: string): number {
  return cluster === CLUSTERS[0] ? 3 : 1;
}

/** A team's chart or classes. */
export interface Templates {
  createClusters(): Promise<void>;
  /** Follows step 3 of the guide. */
  prepare(): Promise<void>;
  /** Restores the templates from before `prepare`. */
  revert(): Promise<void>;
}

export function buildObject(kind: Kind, name: string, spec: object): object {
  return { apiVersion: buildReference(kind, name).apiVersion, kind, metadata: { name }, spec };
}
