/** The expected shape of a JSON value, modelled on the Go types. */
export type Shape =
  | { type: 'string' | 'bool' | 'int64' | 'time' | 'any' }
  | { type: 'list'; of: Shape }
  | { type: 'stringMap' }
  | StructShape;

export interface StructShape {
  type: 'struct';
  /** The name of the struct in messages, such as `a rule`. */
  name: string;
  fields: ReadonlyMap<string, Shape>;
}

const string: Shape = { type: 'string' };
const bool: Shape = { type: 'bool' };
const time: Shape = { type: 'time' };
const int64: Shape = { type: 'int64' };
const stringMap: Shape = { type: 'stringMap' };
const strings = listShape(string);

function listShape(of: Shape): Shape {
  return { type: 'list', of };
}

export function struct(name: string, fields: Record<string, Shape>): StructShape {
  return { type: 'struct', name, fields: new Map(Object.entries(fields)) };
}

/** Mirrors `meta/v1.ObjectMeta` in k8s.io/apimachinery v0.36.3. */
export const METADATA = struct('metadata', {
  name: string,
  generateName: string,
  namespace: string,
  selfLink: string,
  uid: string,
  resourceVersion: string,
  generation: int64,
  creationTimestamp: time,
  deletionTimestamp: time,
  deletionGracePeriodSeconds: int64,
  labels: stringMap,
  annotations: stringMap,
  ownerReferences: listShape(
    struct('an owner reference', {
      apiVersion: string,
      kind: string,
      name: string,
      uid: string,
      controller: bool,
      blockOwnerDeletion: bool,
    }),
  ),
  finalizers: strings,
  managedFields: listShape(
    struct('an entry of managedFields', {
      manager: string,
      operation: string,
      apiVersion: string,
      time,
      fieldsType: string,
      fieldsV1: { type: 'any' },
      subresource: string,
    }),
  ),
});

export const GROUP_RESOURCES = struct('an entry of resources', {
  group: string,
  resources: strings,
  resourceNames: strings,
});

export const POLICY_RULE = struct('a rule', {
  level: string,
  users: strings,
  userGroups: strings,
  verbs: strings,
  resources: listShape(GROUP_RESOURCES),
  namespaces: strings,
  nonResourceURLs: strings,
  omitStages: strings,
  omitManagedFields: bool,
});

/** The shape of a ClusterAuditPolicy's `spec.policy`, which is a Policy without TypeMeta and ObjectMeta. */
export const POLICY_SPEC = struct('the policy', {
  rules: listShape(POLICY_RULE),
  omitStages: strings,
  omitManagedFields: bool,
});

/** Mirrors the audit.k8s.io/v1 `Policy` in k8s.io/apiserver v0.36.3. */
export const POLICY_V1 = struct('the policy', {
  apiVersion: string,
  kind: string,
  metadata: METADATA,
  ...Object.fromEntries(POLICY_SPEC.fields),
});
