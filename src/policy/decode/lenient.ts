import { isObject, type JsonObject } from '../../api/json.ts';
import { isRfc3339 } from '../go-time.ts';
import { NEWEST_TESTED, type KubernetesVersion } from '../kubernetes-version.ts';
import type { AuditPolicy } from '../types.ts';
import { validatePolicy } from '../validate.ts';
import { POLICY_API_VERSION, POLICY_KIND } from './policy.ts';
import { POLICY_V1, type Shape } from './schema.ts';
import { toAuditPolicy } from './to-policy.ts';

/** The newest Kubernetes version that accepts each apiVersion. All three apiVersions have the same fields. */
const LAST_SUPPORTED_IN = new Map<unknown, KubernetesVersion>([
  [POLICY_API_VERSION, NEWEST_TESTED],
  ['audit.k8s.io/v1beta1', { major: 1, minor: 23 }],
  ['audit.k8s.io/v1alpha1', { major: 1, minor: 23 }],
]);

class WrongTypeError extends Error {}

/**
 * Returns the policy that kube-apiserver would load from a parsed file, or undefined if no version accepts it. Unknown fields are ignored,
 * including those that differ only in case (`LoadPolicyFromBytes` in k8s.io/apiserver, pkg/audit/policy).
 */
export function loadLeniently(file: unknown): AuditPolicy | undefined {
  if (!isObject(file)) return undefined;
  const version = LAST_SUPPORTED_IN.get(readTypeMeta(file, 'apiversion'));
  const kind = readTypeMeta(file, 'kind') ?? '';
  if (version === undefined || (kind !== '' && kind !== POLICY_KIND)) return undefined;
  try {
    const policy = toAuditPolicy(unmarshal(file, POLICY_V1));
    const hasRules = (policy.rules ?? []).length > 0;
    return hasRules && validatePolicy(policy, version).length === 0 ? policy : undefined;
  } catch (error) {
    if (error instanceof WrongTypeError) return undefined;
    throw error;
  }
}

/** Like `loadLeniently`, but for a policy embedded in another object. That object's controller adds the apiVersion. */
export function loadFieldLeniently(field: unknown): AuditPolicy | undefined {
  return isObject(field) ? loadLeniently({ apiVersion: POLICY_API_VERSION, ...field }) : undefined;
}

/** Reads apiVersion or kind. Upstream matches only these two fields case-insensitively, and uses the last key in sorted order. */
function readTypeMeta(file: JsonObject, lowerCase: string): unknown {
  const keys = Object.keys(file).filter((key) => key.toLowerCase() === lowerCase && file[key] !== null);
  const key = keys.sort().at(-1);
  return key === undefined ? undefined : file[key];
}

/** Decodes a value as Go does, where null becomes the zero value of any type. */
function unmarshal(value: unknown, shape: Shape): unknown {
  if (value === null) return shape.type === 'string' ? '' : undefined;
  if (shape.type === 'list' && Array.isArray(value)) return value.map((item) => unmarshal(item, shape.of));
  if (shape.type === 'struct' && isObject(value)) {
    const known = [...shape.fields].filter(([key]) => Object.hasOwn(value, key));
    return Object.fromEntries(known.map(([key, field]) => [key, unmarshal(value[key], field)]));
  }
  if (!matchesShape(value, shape)) throw new WrongTypeError();
  return value;
}

function matchesShape(value: unknown, { type }: Shape): boolean {
  if (type === 'string') return typeof value === 'string';
  if (type === 'bool') return typeof value === 'boolean';
  if (type === 'int64') return Number.isSafeInteger(value);
  if (type === 'time') return typeof value === 'string' && isRfc3339(value);
  if (type === 'stringMap')
    return isObject(value) && Object.values(value).every((item) => item === null || typeof item === 'string');
  return type === 'any';
}
