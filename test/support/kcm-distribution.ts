import { type Api, ApiError, type KubeObject } from './api.ts';
import { auditPolicies } from './kinds.ts';

const MANAGED = 'k0rdent.mirantis.com/managed';

/** Returns a policy as KCM's AccessManagement copies it. The long test `kcm` compares this with a real copy. */
export function copyAsKcm({ apiVersion, kind, metadata: { name }, spec }: KubeObject) {
  return { apiVersion, kind, metadata: { name, labels: { [MANAGED]: 'true' } }, spec };
}

/** Copies the listed policies of `kcm-system`, and tries to delete all other copies. An existing policy is never updated. */
export async function distributePolicies(
  api: Api,
  namespace: string,
  names: readonly string[],
): Promise<void> {
  const existing = await api.list(auditPolicies(namespace));
  for (const source of await api.list(auditPolicies('kcm-system'))) {
    const { name } = source.metadata;
    if (names.includes(name) && existing.every(({ metadata }) => metadata.name !== name))
      await api.create(auditPolicies(namespace), copyAsKcm(source), { fieldManager: 'manager' });
  }
  for (const { metadata } of existing)
    if (metadata.labels?.[MANAGED] === 'true' && !names.includes(metadata.name))
      await api.delete(auditPolicies(namespace, metadata.name)).catch((error: unknown) => {
        if (!(error instanceof ApiError) || error.status !== 403) throw error;
      });
}
