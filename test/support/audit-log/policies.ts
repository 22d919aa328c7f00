import { join } from 'node:path';
import { KUBERNETES_APIS, toAuditPolicy } from '../../../src/analysis/presets/preset.ts';
import { PRESETS } from '../../../src/analysis/presets/all.ts';
import type { AuditPolicy } from '../../../src/policy/types.ts';
import { decodePolicyManifestSpec } from '../../../src/policy/decode/manifest.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { readDocuments } from '../read-documents.ts';
import { NAMESPACE } from './world.ts';

/** Records all events with their bodies. */
export const EVERYTHING: AuditPolicy = { rules: [{ level: 'RequestResponse' }] };

/**
 * Records what most policies do: the metadata of each request once it is complete, and of each watch once it has ended. Only Leases have
 * bodies, and only for one of their two users.
 */
export const USUAL_RECORDING: AuditPolicy = {
  omitStages: ['RequestReceived'],
  rules: [
    {
      level: 'RequestResponse',
      users: ['alice'],
      resources: [{ group: 'coordination.k8s.io', resources: ['leases'] }],
    },
    { level: 'Metadata', users: ['alice', 'bob'], verbs: ['watch'], omitStages: ['ResponseStarted'] },
    { level: 'Metadata' },
  ],
};

/**
 * Records bodies of leases, partly without managed fields, and bodies of pods. The simulator can estimate missing
 * bodies of leases from similar ones, but not those of pods.
 */
export const BODIES: AuditPolicy = {
  rules: [
    { level: 'RequestResponse', verbs: ['patch'], resources: [{ group: 'coordination.k8s.io' }] },
    { level: 'Request', users: ['alice'], resources: [{ group: 'coordination.k8s.io' }] },
    { level: 'RequestResponse', resources: [{ group: 'coordination.k8s.io' }], omitManagedFields: true },
    { level: 'Request', resources: [{ group: '', resources: ['pods'] }] },
    { level: 'Metadata' },
  ],
};

/** Records one event for each request, when it is complete. */
export const ENDS: AuditPolicy = {
  omitStages: ['RequestReceived', 'ResponseStarted'],
  rules: [{ level: 'Metadata' }],
};

/** Rules for `managedFields`, with and without their own `omitManagedFields`, at each level. */
export const MANAGED_FIELDS: AuditPolicy = {
  omitManagedFields: true,
  rules: [
    { level: 'RequestResponse', resources: [{ group: 'apps' }], omitManagedFields: false },
    { level: 'Request', resources: [{ group: '', resources: ['pods', 'pods/*'] }] },
    { level: 'Metadata', resources: [{ group: '', resources: ['secrets'] }], omitManagedFields: true },
    { level: 'RequestResponse' },
  ],
};

/** Omits each stage in at least one rule. */
export const STAGES_LEFT_OUT: AuditPolicy = {
  omitStages: ['Panic'],
  rules: [
    { level: 'Metadata', verbs: ['watch'], omitStages: ['RequestReceived', 'ResponseComplete'] },
    {
      level: 'RequestResponse',
      resources: [{ group: '', resources: ['pods/exec', 'pods/attach', 'pods/portforward'] }],
      omitStages: ['ResponseStarted'],
    },
    { level: 'Request', verbs: ['create', 'patch'], omitStages: ['RequestReceived'] },
    { level: 'Request', verbs: ['delete'], omitStages: ['ResponseComplete'] },
    { level: 'RequestResponse', nonResourceURLs: ['*'], omitStages: ['RequestReceived', 'ResponseStarted'] },
    { level: 'Metadata', omitStages: ['ResponseStarted', 'RequestReceived'] },
  ],
};

/**
 * Rules for every attribute that a rule can match. Some select on details that rules cannot see: names in bodies, impersonated users, and
 * users without a name.
 */
export const SELECTORS: AuditPolicy = {
  omitStages: ['RequestReceived'],
  rules: [
    { level: 'None', users: ['bob'], verbs: ['list'] },
    { level: 'None', users: ['dave'] },
    {
      level: 'RequestResponse',
      verbs: ['create', 'list', 'watch', 'patch'],
      resources: [{ group: '', resources: ['configmaps'], resourceNames: ['named'] }],
    },
    {
      level: 'Request',
      verbs: ['create', 'list'],
      resources: [{ group: '', resources: ['configmaps'], resourceNames: [''] }],
    },
    { level: 'Metadata', namespaces: ['other', 'nowhere'] },
    { level: 'Request', namespaces: [''], verbs: ['create', 'delete', 'patch'] },
    { level: 'Request', userGroups: ['auditors'] },
    { level: 'RequestResponse', userGroups: ['system:serviceaccounts'] },
    { level: 'Metadata', resources: [{ group: '', resources: ['pods/log'] }] },
    { level: 'RequestResponse', resources: [{ group: '', resources: ['pods/*', '*/proxy'] }] },
    { level: 'Metadata', resources: [{ group: 'apps', resources: ['*/scale'] }] },
    { level: 'Request', namespaces: [NAMESPACE], resources: [{ group: 'example.com' }] },
    { level: 'None', nonResourceURLs: ['/healthz*', '/openapi/*'] },
    { level: 'RequestResponse', nonResourceURLs: ['/metrics', '/ver*'] },
    { level: 'Metadata', users: ['system:anonymous'] },
    { level: 'Metadata', verbs: [''] },
    { level: 'None', users: ['alice'], verbs: ['get'] },
    { level: 'Request' },
  ],
};

/** Returns the policies for which tests compare the simulator with a real API server. */
export async function loadComparedPolicies(): Promise<[string, AuditPolicy][]> {
  return [
    ['the GKE default policy', await loadExample('gke-configure-helper.yaml')],
    ['the CIS benchmark policy', await loadExample('cis-benchmark-style.yaml')],
    ['the baseline preset', buildPreset('baseline')],
    ['a policy that omits managed fields', MANAGED_FIELDS],
    ['a policy that omits stages', STAGES_LEFT_OUT],
    ['rules that use every selector', SELECTORS],
  ];
}

async function loadExample(file: string): Promise<AuditPolicy> {
  const [manifest] = await readDocuments(join(REPO_ROOT, 'examples/policies', file));
  const { policy } = decodePolicyManifestSpec(manifest?.spec);
  if (policy === undefined) throw new Error(`examples/policies/${file} cannot be decoded`);
  return policy;
}

function buildPreset(name: string): AuditPolicy {
  const found = PRESETS.find((candidate) => candidate.name === name);
  if (found === undefined) throw new Error(`no preset ${name}`);
  return toAuditPolicy(found.build({ knownApis: KUBERNETES_APIS, groups: ['system:masters'] }));
}
