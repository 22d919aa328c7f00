import { isDeepStrictEqual } from 'node:util';
import { CLUSTER_AUDIT_POLICIES } from '../../../api/kinds.ts';
import type { ClusterStore } from '../../../operator/controllers/cluster-store.ts';
import { listWithCopies } from '../../../operator/controllers/policy/copies.ts';
import {
  readClusterAuditPolicy,
  type ClusterAuditPolicy,
} from '../../../operator/plan/objects/audit-policy.ts';
import {
  getReferenceField,
  type ClusterDeployment,
} from '../../../operator/plan/objects/cluster-deployment.ts';
import type { AcceptedPolicy } from '../../../policy/content.ts';
import { NEWEST_TESTED } from '../../../policy/kubernetes-version.ts';
import type { Input } from '../../input/files.ts';
import type { Manifests } from '../../input/manifests.ts';
import { checkInput, type CheckedPolicy } from '../../input/policies.ts';
import { UsageError } from '../../io.ts';
import type { Fleet } from '../read/read-fleet.ts';

/** A policy reference and the policy that it resolves to. */
export interface ResolvedReference {
  name: string;
  policy: ClusterAuditPolicy | undefined;
  /** Set if the policy comes from the input files. */
  file?: CheckedPolicy;
}

/** A ClusterDeployment whose policy reference is set, changed or removed by the input files. */
export interface ChangedReference {
  key: string;
  namespace: string;
  name: string;
  /** Where the files reference the policy. */
  field: string;
  /** The reference and its policy before the files were applied. */
  from: ResolvedReference | undefined;
  to: ResolvedReference | undefined;
}

/** Describes how applying the input files would change a fleet. */
export interface Overlay {
  /** An explanation for each policy that the API server would reject or the webhook would deny, by key. These policies are left unchanged. */
  rejected: ReadonlyMap<string, string>;
  references: readonly ChangedReference[];
  /** The keys of the clusters whose policy reference or policy content changes. */
  changed: ReadonlySet<string>;
  /** The keys of the clusters whose settings change, or those of their policy. That can start an update that has been waiting. */
  reconfigured: ReadonlySet<string>;
}

/**
 * Puts the policies and ClusterDeployments from files into a fleet, as if they had been applied. `LiveObjects` must have merged them with
 * the deployed objects. added-targets.ts does the same for new targets.
 */
export function applyOverlay(
  { cache }: Pick<Fleet, 'cache'>,
  policies: readonly DesiredPolicy[],
  files: readonly ClusterDeployment[],
  denials?: ReadonlyMap<string, string>,
): Overlay {
  const deployments = files.map((file) => {
    const before = cache.deployments.get(file.key);
    return before === undefined ? file : mergeReference(before, file);
  });
  const readReference = (deployment: ClusterDeployment | undefined): ResolvedReference | undefined =>
    deployment?.auditPolicy === undefined
      ? undefined
      : {
          name: deployment.auditPolicy,
          policy: cache.policies.get(`${deployment.namespace}/${deployment.auditPolicy}`),
        };
  const moved = deployments
    .map((deployment) => {
      const before = cache.deployments.get(deployment.key);
      // Opting out releases a change that is still waiting, so compare with the policy that KCM delivers.
      return {
        deployment,
        from: readReference(before && !deployment.assignment ? withoutAnnotation(before) : before),
      };
    })
    .filter(({ deployment, from }) => deployment.auditPolicy !== from?.name)
    .sort((a, b) => (a.deployment.key < b.deployment.key ? -1 : 1));
  const isImmutable = cache.crd(CLUSTER_AUDIT_POLICIES)?.isSpecImmutable === true;
  const rejected = new Map<string, string>();
  const changedPolicies = new Map<string, CheckedPolicy>();
  const reconfigured = deployments.filter(
    (each) => !isDeepStrictEqual(each, cache.deployments.get(each.key)),
  );
  for (const { key, object, checked } of policies) {
    const before = cache.policies.get(key);
    const isEdit =
      before !== undefined && before.content.accepted?.sha256 !== object.content.accepted?.sha256;
    const rejection = isEdit && isImmutable ? explainRejectedEdit(cache, key) : denials?.get(key);
    if (rejection !== undefined) {
      rejected.set(key, rejection);
      continue;
    }
    if (isEdit || before === undefined) changedPolicies.set(key, checked);
    // A plain policy file has no metadata.
    const after = before && checked.name === undefined ? { ...before, content: object.content } : object;
    if (before && !hasSameSettings(before, after))
      reconfigured.push(
        ...listWithCopies(cache, key).flatMap((copy) => cache.deployments.byIndex('policy', copy)),
      );
    cache.policies.remove(key);
    cache.policies.upsert(after);
  }
  for (const deployment of deployments) {
    cache.deployments.remove(deployment.key);
    cache.deployments.upsert(deployment);
  }
  const references = moved.map(({ deployment, from }) => {
    const { key, namespace, name } = deployment;
    const to = readReference(deployment);
    const file = to && changedPolicies.get(`${namespace}/${to.name}`);
    return {
      key,
      namespace,
      name,
      field: getReferenceField(deployment),
      from,
      to: to && file ? { ...to, file } : to,
    };
  });
  const users = [...changedPolicies.keys()].flatMap((key) => cache.deployments.byIndex('policy', key));
  return {
    rejected,
    references,
    changed: new Set([...references, ...users].map(({ key }) => key)),
    reconfigured: new Set(reconfigured.map(({ key }) => key)),
  };
}

/** Returns where the clusters of a policy reference it, for messages. An unused policy gets the answer for the whole fleet. */
export function describeReferenceFields({ deployments }: ClusterStore, key: string): string {
  const users = deployments.byIndex('policy', key);
  const fields = new Set((users.length > 0 ? users : deployments.list()).map(getReferenceField));
  return [...fields].sort().join(' or, without it, ') || 'spec.auditPolicy';
}

function explainRejectedEdit(cache: ClusterStore, key: string): string {
  return `ClusterAuditPolicy ${key}: the API server will reject this edit, because the spec is immutable. Create the policy under a new name, and reference it in ${describeReferenceFields(cache, key)} of each ClusterDeployment.`;
}

/** Predicts `spec.auditPolicy` of a cluster that has, gets or loses the annotation `auditpolicy.dev/policy`. */
function mergeReference(before: ClusterDeployment, file: ClusterDeployment): ClusterDeployment {
  const name = withoutAnnotation(before).auditPolicy;
  if (file.assignment === undefined) {
    // An apply does not remove a field that no manager owns.
    const isKept = name !== undefined && before.assignment?.otherManagers.length === 0;
    return isKept ? { auditPolicy: name, ...file } : file;
  }
  // The chart's mutating admission policy keeps the field.
  if (file.assignment.name === undefined) return { ...file, assignment: { name, otherManagers: [] } };
  // KCM delivers a new value of the field immediately, whatever the annotation says.
  if (file.assignment.name !== name) return withoutAnnotation(file);
  return { ...file, assignment: before.assignment ?? { name, otherManagers: ['this manifest'] } };
}

function withoutAnnotation({ assignment, auditPolicy, ...rest }: ClusterDeployment): ClusterDeployment {
  const name = assignment ? assignment.name : auditPolicy;
  return name === undefined ? rest : { ...rest, auditPolicy: name };
}

/** A policy from the input files that would be applied to the management cluster. */
export interface DesiredPolicy {
  key: string;
  namespace: string;
  name: string;
  /** The object as it would be stored. For a plain policy file, only the policy content comes from the file. */
  object: ClusterAuditPolicy;
  checked: CheckedPolicy;
}

/**
 * Returns every ClusterAuditPolicy in the files. A plain policy file is treated as an edit of the single policy in `names`.
 * @param namespace the namespace to use for a plain policy file
 * @param names the policies that the files must contain
 * @param namespaces all namespaces in which a plain policy file edits the policy
 * @throws UsageError if the files contain no policy or ClusterDeployment, if a plain policy file has no name, or if a name is not found
 */
export function readDesiredPolicies(
  inputs: readonly Input[],
  manifests: Manifests,
  namespace: string,
  names: readonly string[],
  namespaces: readonly string[] = [namespace],
): DesiredPolicy[] {
  const objects = listPolicyObjects(manifests);
  const hasObjects = objects.length > 0 || (manifests.deployments.size > 0 && names.length === 0);
  // Without a plain policy among the objects, the files with a ClusterAuditPolicy need no second validation.
  const known = new Set(
    manifests.barePolicies.length > 0 ? [] : objects.map(({ checked }) => checked.source),
  );
  const bare = inputs
    .filter((input) => !known.has(input))
    .flatMap((input) => checkInput(input, { version: NEWEST_TESTED, isChosen: false }))
    .filter(({ name, path }) => name === undefined && (path === undefined || !hasObjects));
  const files = inputs.map(({ name }) => name).join(', ');
  if (!hasObjects && bare.length === 0)
    throw new UsageError(`${files}: no audit policy found (kind ClusterAuditPolicy or Policy).`);
  const [only] = bare;
  if (only !== undefined)
    return namespaces.map((each) => fromPolicyFile(only, bare.length + objects.length, each, names));
  const missing = names.find((name) => !objects.some((object) => object.name === name));
  if (missing !== undefined) throw new UsageError(`${files}: no ClusterAuditPolicy "${missing}" found.`);
  return objects;
}

export function listPolicyObjects({ policies }: Manifests): DesiredPolicy[] {
  return [...policies.values()]
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ source, ...object }) => {
      const { key, content } = object;
      const title = `${source.name}: ClusterAuditPolicy ${object.name}`;
      const checked = { source, title, name: object.name, namespace: object.namespace, ...content };
      return { key, namespace: object.namespace, name: object.name, object, checked };
    });
}

function fromPolicyFile(
  checked: CheckedPolicy,
  found: number,
  namespace: string,
  names: readonly string[],
): DesiredPolicy {
  const [name] = names;
  if (name === undefined || names.length > 1 || found > 1) {
    throw new UsageError(
      `${checked.source.name}: a policy file has no name. Specify the ClusterAuditPolicy that it changes, and give no other file: -f policy.yaml -n fleet baseline.`,
    );
  }
  const { accepted, problems, locate } = checked;
  const object = {
    ...readClusterAuditPolicy({ metadata: { name, namespace } }),
    content: { problems, ...(accepted ? { accepted } : {}), ...(locate ? { locate } : {}) },
  };
  return { key: object.key, namespace, name, object, checked };
}

export type DeployedPolicy =
  | { state: 'missing' }
  | { state: 'refused'; policy: ClusterAuditPolicy }
  | { state: 'accepted'; accepted: AcceptedPolicy };

export function findDeployedPolicy({ cache }: Fleet, key: string): DeployedPolicy {
  const policy = cache.policies.get(key);
  if (policy === undefined) return { state: 'missing' };
  const { accepted } = policy.content;
  return accepted === undefined ? { state: 'refused', policy } : { state: 'accepted', accepted };
}

function hasSameSettings(before: ClusterAuditPolicy, after: ClusterAuditPolicy): boolean {
  const ignored = { content: null, specSha256: null };
  return isDeepStrictEqual({ ...before, ...ignored }, { ...after, ...ignored });
}
