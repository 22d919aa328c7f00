import { at, isObject, type JsonObject } from '../../api/json.ts';
import { replaceAt } from '../change.ts';
import { describe, quote } from './describe.ts';
import { METADATA, POLICY_SPEC, POLICY_V1 } from './schema.ts';
import { toAuditPolicy } from './to-policy.ts';
import {
  addProblem,
  decodeStruct,
  decodeValue,
  MAX_VALUES,
  reportPlaceholder,
  TooManyValuesError,
  type DecodeContext,
  type Locate,
} from './value.ts';
import { byPosition } from '../yaml/documents.ts';
import { describeField, type Problem } from '../problem.ts';
import { normalise } from '../suggest.ts';
import type { AuditPolicy } from '../types.ts';

/** The only apiVersion that kube-apiserver has accepted since 1.24. */
export const POLICY_API_VERSION = 'audit.k8s.io/v1';
export const POLICY_KIND = 'Policy';

export interface DecodedPolicy {
  /** The decoded policy, which is set only if there are no errors. */
  policy?: AuditPolicy;
  /** The part of an invalid policy that could be decoded. Use it only to find more errors. */
  draft?: AuditPolicy;
  /** The problems, sorted by source position if it is known and by field order otherwise. */
  problems: Problem[];
}

export interface DecodeOptions {
  /** The prefix for problem paths, either `spec.policy` or "". */
  basePath: string;
  /** True if the policy is inside a ClusterAuditPolicy. Users often paste apiVersion, kind and metadata there by mistake. */
  embedded: boolean;
  findPosition?: Locate;
}

/** Strictly decodes parsed JSON, reporting unknown fields and wrong types. Never throws. `validatePolicy` checks the values. */
export function decodePolicyObject(value: unknown, options: DecodeOptions): DecodedPolicy {
  const { basePath, findPosition = () => undefined } = options;
  const context: DecodeContext = { basePath, findPosition, problems: [], valuesLeft: MAX_VALUES };
  try {
    const policy = options.embedded ? decodeEmbedded(context, value) : decodeStandalone(context, value);
    return toDecodedPolicy(policy, context.problems);
  } catch (error) {
    if (!(error instanceof TooManyValuesError)) throw error;
    context.problems = [];
    addProblem(context, [], 'value', { code: 'TooLarge', message: error.message });
    return { problems: context.problems };
  }
}

/** Builds the result with sorted problems. If there are any errors, the policy is returned as `draft` instead of `policy`. */
export function toDecodedPolicy(policy: AuditPolicy | undefined, problems: Problem[]): DecodedPolicy {
  const sorted = problems.toSorted(byPosition);
  const isInvalid = policy === undefined || problems.some(({ severity }) => severity === 'error');
  if (!isInvalid) return { policy, problems: sorted };
  return policy === undefined ? { problems: sorted } : { draft: policy, problems: sorted };
}

function decodeEmbedded(context: DecodeContext, value: unknown): AuditPolicy | undefined {
  if (!isObject(value)) return reportNonObject(context, value);
  if ('apiVersion' in value) checkTypeMeta(context, 'apiVersion', value, POLICY_API_VERSION, true);
  if ('kind' in value) checkTypeMeta(context, 'kind', value, POLICY_KIND, true);
  if ('metadata' in value) reportIgnored(context, 'metadata');
  return toAuditPolicy(decodeStruct(context, withoutMeta(value), POLICY_SPEC, []));
}

function decodeStandalone(context: DecodeContext, value: unknown): AuditPolicy | undefined {
  if (!isObject(value)) return reportNonObject(context, value);
  const isVersion = checkTypeMeta(context, 'apiVersion', value, POLICY_API_VERSION, false);
  const isKind = checkTypeMeta(context, 'kind', value, POLICY_KIND, false);
  // If the object is of a different kind, reporting every field as unknown would only be noise.
  if (!isKind && !isVersion && typeof value.kind === 'string' && value.kind !== '') return undefined;
  decodeValue(context, value.metadata, METADATA, ['metadata']);
  return toAuditPolicy(decodeStruct(context, withoutMeta(value), POLICY_V1, []));
}

function withoutMeta(value: JsonObject): JsonObject {
  const entries = Object.entries(value).filter(([key]) => !['apiVersion', 'kind', 'metadata'].includes(key));
  return Object.fromEntries(entries);
}

function reportNonObject(context: DecodeContext, value: unknown): AuditPolicy | undefined {
  if (reportPlaceholder(context, [], 'value', value)) return undefined;
  const isText = typeof value === 'string' && value.includes('\n');
  const message = `expected a policy as an object with "rules", found ${describe(value)}${isText ? ': remove the "|" before it' : ''}`;
  addProblem(context, [], 'value', { code: 'WrongType', message });
  return undefined;
}

/** Reports whether apiVersion or kind has the expected value. Inside a ClusterAuditPolicy, setting either field causes a warning. */
function checkTypeMeta(
  context: DecodeContext,
  field: 'apiVersion' | 'kind',
  policy: JsonObject,
  expected: string,
  isEmbedded: boolean,
): boolean {
  const found = policy[field];
  if (found === expected) {
    if (isEmbedded) reportIgnored(context, field);
    return true;
  }
  const code = field === 'apiVersion' ? 'WrongApiVersion' : 'WrongKind';
  if (reportPlaceholder(context, [field], 'value', found)) return false;
  const state = found === undefined ? 'is missing' : found === null || found === '' ? 'is empty' : undefined;
  const advice = isEmbedded
    ? 'remove the field, because it is not allowed here'
    : `write ${field}: ${expected}`;
  // Distinguish a policy from a ClusterRole, which also has rules but no levels.
  const isPolicy =
    Array.isArray(policy.rules) && policy.rules.some((rule) => at(rule, 'level') !== undefined);
  addProblem(context, [field], found === undefined ? 'key' : 'value', {
    code,
    ...(state === undefined
      ? {
          message: `expected ${quote(expected)}, found ${describe(found)}${explainMismatch(found)}: ${advice}`,
        }
      : describeField(field, `${state}: ${advice}`)),
    suggestion: expected,
    ...(isPolicy && { changes: [isEmbedded ? replaceAt([field]) : replaceAt([field], expected)] }),
  });
  return false;
}

function explainMismatch(found: unknown): string {
  if (typeof found !== 'string') return '';
  if (/^audit\.k8s\.io\/v1(?:alpha|beta)1$/.test(found)) return ', which Kubernetes 1.24 removed';
  return normalise(found) === 'clusterauditpolicy' ? ', which holds its policy in spec.policy' : '';
}

function reportIgnored(context: DecodeContext, field: string): void {
  addProblem(context, [field], 'key', {
    code: 'IgnoredField',
    severity: 'warning',
    ...describeField(field, 'is ignored inside spec.policy: remove it'),
    changes: [replaceAt([field])],
  });
}
