import { at, isObject, type JsonObject } from '../../api/json.ts';
import { replaceAt } from '../change.ts';
import { describe, findPlaceholder, quote, describePlaceholder } from './describe.ts';
import { METADATA, POLICY_SPEC, POLICY_V1 } from './schema.ts';
import { toAuditPolicy } from './to-policy.ts';
import {
  addProblem,
  decodeStruct,
  decodeValue,
  MAX_VALUES,
  TooManyValues,
  type DecodeContext,
  type Locate,
} from './value.ts';
import { byPosition } from '../yaml/documents.ts';
import { describeField, type Problem } from '../problem.ts';
import { normalise } from '../suggest.ts';
import type { AuditPolicy } from '../types.ts';

/** The one version that kube-apiserver reads, since 1.24. */
export const POLICY_API_VERSION = 'audit.k8s.io/v1';
export const POLICY_KIND = 'Policy';

export interface DecodedPolicy {
  /** Given when there is no problem of severity error. */
  policy?: AuditPolicy;
  /** The readable part of a policy with errors. It serves only to find more of them. */
  draft?: AuditPolicy;
  /** Everything that is wrong, in the order of the text when positions are known, else of the fields. */
  problems: Problem[];
}

export interface DecodeOptions {
  /** The start of the problems' paths: `spec.policy`, or empty. */
  basePath: string;
  /** Inside a ClusterAuditPolicy, where apiVersion, kind and metadata have no place but are often pasted along. */
  embedded: boolean;
  findPosition?: Locate;
}

/**
 * Decodes a policy from a value that was parsed already. Strict: unknown fields and values of a wrong type are errors, each
 * with its path and what would be right. Never throws, whatever JSON it is given. Whether the values are allowed is for
 * `validatePolicy`.
 */
export function decodePolicyObject(value: unknown, options: DecodeOptions): DecodedPolicy {
  const { basePath, findPosition = () => undefined } = options;
  const context: DecodeContext = { basePath, findPosition, problems: [], valuesLeft: MAX_VALUES };
  try {
    const policy = options.embedded ? decodeEmbedded(context, value) : decodeStandalone(context, value);
    return toDecodedPolicy(policy, context.problems);
  } catch (error) {
    if (!(error instanceof TooManyValues)) throw error;
    context.problems = [];
    addProblem(context, [], 'value', { code: 'TooLarge', message: error.message });
    return { problems: context.problems };
  }
}

/** Sorts the problems, and withholds the policy when one of them is an error. */
export function toDecodedPolicy(policy: AuditPolicy | undefined, problems: Problem[]): DecodedPolicy {
  const sorted = problems.toSorted(byPosition);
  const isInvalid = policy === undefined || problems.some(({ severity }) => severity === 'error');
  if (!isInvalid) return { policy, problems: sorted };
  return policy === undefined ? { problems: sorted } : { draft: policy, problems: sorted };
}

/** The policy inside a ClusterAuditPolicy. */
function decodeEmbedded(context: DecodeContext, value: unknown): AuditPolicy | undefined {
  if (!isObject(value)) return reportNonObject(context, value);
  if ('apiVersion' in value) checkTypeMeta(context, 'apiVersion', value, POLICY_API_VERSION, true);
  if ('kind' in value) checkTypeMeta(context, 'kind', value, POLICY_KIND, true);
  if ('metadata' in value) reportIgnored(context, 'metadata');
  return toAuditPolicy(decodeStruct(context, withoutMeta(value), POLICY_SPEC, []));
}

/** A Policy of its own, as in a policy file. */
function decodeStandalone(context: DecodeContext, value: unknown): AuditPolicy | undefined {
  if (!isObject(value)) return reportNonObject(context, value);
  const isVersion = checkTypeMeta(context, 'apiVersion', value, POLICY_API_VERSION, false);
  const isKind = checkTypeMeta(context, 'kind', value, POLICY_KIND, false);
  // In another kind every field would be unknown, and such a list helps nobody.
  if (!isKind && !isVersion && typeof value.kind === 'string' && value.kind !== '') return undefined;
  decodeValue(context, value.metadata, METADATA, ['metadata']);
  return toAuditPolicy(decodeStruct(context, withoutMeta(value), POLICY_V1, []));
}

function withoutMeta(value: JsonObject): JsonObject {
  const entries = Object.entries(value).filter(([key]) => !['apiVersion', 'kind', 'metadata'].includes(key));
  return Object.fromEntries(entries);
}

function reportNonObject(context: DecodeContext, value: unknown): AuditPolicy | undefined {
  const placeholder = typeof value === 'string' ? findPlaceholder(value) : undefined;
  const isText = typeof value === 'string' && value.includes('\n');
  addProblem(
    context,
    [],
    'value',
    placeholder === undefined
      ? {
          code: 'WrongType',
          message: `expected a policy as an object with "rules", found ${describe(value)}${isText ? ': remove the "|" before it' : ''}`,
        }
      : { code: 'UnsubstitutedPlaceholder', message: describePlaceholder(placeholder) },
  );
  return undefined;
}

/** Checks apiVersion or kind; answers whether it is the right one. Inside a ClusterAuditPolicy the right one is superfluous. */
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
  const placeholder = typeof found === 'string' ? findPlaceholder(found) : undefined;
  if (placeholder !== undefined) {
    addProblem(context, [field], 'value', {
      code: 'UnsubstitutedPlaceholder',
      message: describePlaceholder(placeholder),
    });
    return false;
  }
  const state = found === undefined ? 'is missing' : found === null || found === '' ? 'is empty' : undefined;
  const advice = isEmbedded ? 'remove the field, it has no place here' : `write ${field}: ${expected}`;
  // A ClusterRole has rules, too, but they have no levels.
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
