import { isDeepStrictEqual } from 'node:util';
import { decodePolicyText } from '../../src/policy/decode/file.ts';
import { evaluate, type RequestAttributes } from '../../src/policy/evaluate.ts';
import { sha256Hex } from '../../src/policy/hash.ts';
import { NEWEST_TESTED } from '../../src/policy/kubernetes-version.ts';
import { renderPolicy } from '../../src/policy/render/render.ts';
import { aggregateErrors, validatePolicy } from '../../src/policy/validate.ts';
import { predictLoadError } from '../../test/oracle/load-error.ts';
import { policyFromJson, withoutEmpty } from './policy.ts';
import type { FileKind } from './read.ts';

/** The results of upstream's code and of this project's code, reduced to the parts that must be equal. */
export interface Comparison {
  expected: unknown;
  actual: unknown;
}

/** A line of a vector file: an object with `expect`. */
export type Vector = Record<string, unknown> & { expect: Record<string, unknown> };

/**
 * Compares this project's result for a vector with upstream's, as test/vectors/README.md describes. Throws if the vector has an unknown
 * kind, or is missing a field that its kind requires.
 */
export function compareVector(fileKind: FileKind, vector: Vector): Comparison {
  if (fileKind === 'render') return compareRender(vector);
  if (fileKind === 'evaluate') return compareEvaluate(vector);
  if (vector.kind === 'policy') return comparePolicy(vector);
  if (vector.kind === 'decode') return compareDecode(vector);
  throw new Error(`unknown kind of line in a validate file: ${JSON.stringify(vector.kind)}`);
}

export function isSame({ expected, actual }: Comparison): boolean {
  return isDeepStrictEqual(actual, expected);
}

/** Compares rendered policies. For errors, the messages may differ. */
function compareRender({ policy, expect }: Vector): Comparison {
  const rendered = renderPolicy(policyFromJson(policy));
  const isError = 'error' in expect;
  return {
    expected: isError ? { error: true } : { yaml: expect.yaml, hash: expect.hash },
    actual: rendered.ok
      ? { yaml: rendered.yaml, hash: sha256Hex(rendered.yaml).slice(0, 8) }
      : { error: true },
  };
}

function comparePolicy({ policy: json, expect }: Vector): Comparison {
  const policy = policyFromJson(json);
  const errors = validatePolicy(policy, NEWEST_TESTED);
  const refusal = predictLoadError(policy, NEWEST_TESTED);
  const load = object(expect.load);
  const hasNoFile = 'renderError' in load;
  return {
    expected: {
      errors: expect.errors,
      details: expect.details,
      aggregate: expect.aggregate ?? '',
      load: { ok: load.ok, error: hasNoFile ? 'no rendered file' : load.error },
    },
    actual: {
      errors: errors.map(({ message }) => message),
      details: errors.map(({ field, type, value, detail }) => ({ field, type, value, detail })),
      aggregate: aggregateErrors(errors),
      load: {
        ok: refusal === undefined,
        error: hasNoFile && refusal !== undefined && !renderPolicy(policy).ok ? 'no rendered file' : refusal,
      },
    },
  };
}

/** The reasons why this project rejects some documents that upstream accepts, with the message of the first problem. */
const STRICTER = {
  'an alias': /^YAML aliases/,
  'an empty document': /the file is empty$|^the first document of the file is empty/,
  'no apiVersion or kind': /^(?:apiVersion|kind) is (?:missing|empty)/,
  'null in a list': /found null: remove the entry/,
  'a second document': /^a second document begins here/,
};

/** Returns the reason why only this project rejects a document, or undefined if the reason is not listed. */
export function findStricterReason(document: string): string | undefined {
  const first = decodePolicyText(document).problems.find(({ severity }) => severity === 'error');
  return Object.entries(STRICTER).find(([, message]) => message.test(first?.message ?? ''))?.[0];
}

/**
 * Compares decoded documents. If this project accepts a document, upstream must read the same policy. If upstream rejects it, this project
 * must reject it too.
 */
function compareDecode({ document, expect }: Vector): Comparison {
  if (typeof document !== 'string') throw new Error('a line of kind decode needs a document');
  const strict = object(expect.strict);
  const { policy } = decodePolicyText(document);
  const expected = strict.ok === true ? withoutEmpty(policyFromJson(strict.policy)) : 'refused';
  if (policy) return { expected, actual: withoutEmpty(policy) };
  return {
    expected,
    actual: strict.ok === true && findStricterReason(document) !== undefined ? expected : 'refused',
  };
}

/** Compares decisions. Upstream's order of stages is random, so they are compared as sets. */
function compareEvaluate({ policy, request, expect }: Vector): Comparison {
  const decision = evaluate(policyFromJson(policy), requestFromJson(request));
  const asSet = (stages: unknown) =>
    Array.isArray(stages) ? [...new Set(stages.map(String))].sort() : stages;
  return {
    expected: {
      rule: expect.rule,
      level: expect.level,
      omitStages: asSet(expect.omitStages),
      omitManagedFields: expect.omitManagedFields,
    },
    actual: { ...decision, omitStages: asSet(decision.omitStages) },
  };
}

function requestFromJson(value: unknown): RequestAttributes {
  const fields = object(value);
  const text = (key: string): string => {
    const found = fields[key] ?? '';
    if (typeof found !== 'string') throw new Error(`request.${key} is no string`);
    return found;
  };
  const groups = fields.groups ?? [];
  if (!Array.isArray(groups)) throw new Error('request.groups is no list');
  return {
    user: (fields.user ?? null) === null ? null : text('user'),
    groups: groups.map(String),
    verb: text('verb'),
    namespace: text('namespace'),
    apiGroup: text('apiGroup'),
    apiVersion: text('apiVersion'),
    resource: text('resource'),
    subresource: text('subresource'),
    name: text('name'),
    path: text('path'),
    isResourceRequest: fields.isResourceRequest === true,
  };
}

/** Returns a JSON value as an object. Throws for any other type. */
export function object(value: unknown): Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new Error(`expected an object, found ${JSON.stringify(value)}`);
  }
  return value as Record<string, unknown>;
}
