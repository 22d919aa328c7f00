import type { Api } from './api.ts';
import { deploymentManifest } from './fleet.ts';
import { clusterDeployments } from './kinds.ts';

const annotations = (policy: string) => ({ 'auditpolicy.dev/policy': policy });

/** Changes the annotation from v1 to v2 and ends the dry run, in one request. Returns the field. */
export async function launchDraft(
  api: Api,
  name: string,
  { spec = {}, isRunning = false },
): Promise<unknown> {
  const path = clusterDeployments('default', name);
  await api.create(
    clusterDeployments('default'),
    deploymentManifest(name, { dryRun: true, ...spec }, annotations('v1')),
  );
  const condition = {
    type: 'HelmReleaseReady',
    status: 'True',
    reason: 'Succeeded',
    message: '',
    lastTransitionTime: '2026-01-01T00:00:00Z',
  };
  if (isRunning) await api.patchStatus(path, { conditions: [condition] });
  return (
    await api.mergePatch(path, { metadata: { annotations: annotations('v2') }, spec: { dryRun: null } })
  ).spec?.auditPolicy;
}

/** The mutating admission policy and the mutating webhook must both pass these cases. */
export const DRAFT_CASES = [
  ['a draft starts with the policy that it references last', 'draft', {}, 'v2'],
  ['dryRun does not let a running cluster skip its turn', 'running', { isRunning: true }, 'v1'],
  [
    'a draft keeps a name that a user has put into the field',
    'pinned',
    { spec: { auditPolicy: 'own' } },
    'own',
  ],
] as const;
