import type { Api } from './api.ts';
import { eventually } from './eventually.ts';
import { dig } from './json.ts';
import { configMaps, helmReleases } from './kinds.ts';
import { releaseManifest } from './fleet.ts';

const POLICIES = '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies';
const BINDINGS = '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings';

interface Rule {
  apiGroup: string;
  apiVersion: string;
  resource: string;
  operations: ('CREATE' | 'UPDATE')[];
}

/** Writes that are denied in one namespace. */
export interface Denial extends Rule {
  /** A CEL expression. If it is true, the request is allowed. */
  unless: string;
  /** A CEL expression for the error message. */
  message: string;
}

/**
 * Makes the API server deny some writes, as a cluster's own admission policies would. Resolves once the policy is in effect.
 * @returns a function that allows the writes again
 */
export async function deny(
  api: Api,
  namespace: string,
  name: string,
  { message, unless, ...rule }: Denial,
): Promise<() => Promise<void>> {
  const id = `${namespace}-${name}`;
  const allow = await addPolicy(api, namespace, id, rule, { expression: unless, messageExpression: message });
  // The API server loads new admission policies with a delay, but in order. Once the probe policy applies, this policy does too.
  const probe = `${id}-probe`;
  const creations: Rule = { apiGroup: '', apiVersion: 'v1', resource: 'configmaps', operations: ['CREATE'] };
  const removeProbe = await addPolicy(api, namespace, probe, creations, {
    expression: `object.metadata.name != '${probe}'`,
  });
  const isDenied = () =>
    api.create(configMaps(namespace), { metadata: { name: probe } }, { dryRun: true }).then(
      () => false,
      (error: unknown) => String(error).includes(probe),
    );
  await eventually(async () => expect(await isDenied()).toBe(true));
  await removeProbe();
  return allow;
}

async function addPolicy(
  api: Api,
  namespace: string,
  id: string,
  { apiGroup, apiVersion, resource, operations }: Rule,
  validation: object,
): Promise<() => Promise<void>> {
  const rule = { apiGroups: [apiGroup], apiVersions: [apiVersion], resources: [resource], operations };
  await api.create(POLICIES, {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingAdmissionPolicy',
    metadata: { name: id },
    spec: {
      failurePolicy: 'Fail',
      matchConstraints: {
        resourceRules: [rule],
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
      },
      validations: [validation],
    },
  });
  await api.create(BINDINGS, {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingAdmissionPolicyBinding',
    metadata: { name: id },
    spec: { policyName: id, validationActions: ['Deny'] },
  });
  return async () => {
    await api.delete(`${BINDINGS}/${id}`);
    await api.delete(`${POLICIES}/${id}`);
  };
}

const MUTATING_POLICIES = '/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicies';
const MUTATING_BINDINGS = '/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicybindings';

/**
 * Makes the API server silently remove `spec.values.audit` from every HelmRelease update in a namespace. Resolves once this is in effect.
 * @returns a function that undoes it
 */
export async function dropAuditValues(api: Api, name: string): Promise<() => Promise<void>> {
  const probe = helmReleases(name, 'admission-probe');
  await api.create(helmReleases(name), releaseManifest('admission-probe'));
  const waitUntilKept = (isKept: boolean) =>
    eventually(async () => {
      const patch = { spec: { values: { audit: { probe: true } } } };
      const answer = await api.mergePatch(probe, patch, { dryRun: true });
      expect(dig(answer, 'spec', 'values', 'audit') !== undefined).toBe(isKept);
    });
  await api.create(MUTATING_POLICIES, {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingAdmissionPolicy',
    metadata: { name },
    spec: {
      failurePolicy: 'Fail',
      reinvocationPolicy: 'Never',
      matchConstraints: {
        resourceRules: [
          {
            apiGroups: ['helm.toolkit.fluxcd.io'],
            apiVersions: ['v2'],
            resources: ['helmreleases'],
            operations: ['UPDATE'],
          },
        ],
        namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } },
      },
      mutations: [
        {
          patchType: 'JSONPatch',
          jsonPatch: {
            expression:
              "has(object.spec.values.audit) ? [JSONPatch{op: 'remove', path: '/spec/values/audit'}] : []",
          },
        },
      ],
    },
  });
  await api.create(MUTATING_BINDINGS, {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingAdmissionPolicyBinding',
    metadata: { name },
    spec: { policyName: name },
  });
  await waitUntilKept(false);
  return async () => {
    await api.delete(`${MUTATING_BINDINGS}/${name}`);
    await api.delete(`${MUTATING_POLICIES}/${name}`);
    await waitUntilKept(true);
  };
}
