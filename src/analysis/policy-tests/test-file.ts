import { isObject } from '../../api/json.ts';
import { describe, quote } from '../../policy/decode/describe.ts';
import { struct, type Shape } from '../../policy/decode/schema.ts';
import { formatPath } from '../../policy/decode/path.ts';
import { addProblem, decodeStruct, type DecodeContext } from '../../policy/decode/value.ts';
import { byPosition, parseDocuments, type ParsedDocument } from '../../policy/yaml/documents.ts';
import { parseKubernetesVersion, type KubernetesVersion } from '../../policy/kubernetes-version.ts';
import { describeField, documentProblem, limitProblems, type Problem } from '../../policy/problem.ts';
import type { RequestSpec } from '../request-parsing/request-spec.ts';
import { findClosest } from '../../policy/suggest.ts';
import { LEVELS, STAGES } from '../../policy/types.ts';

export const TEST_API_VERSION = 'cli.auditpolicy.dev/v1alpha1';
export const TEST_KIND = 'PolicyTest';

export interface Expectation {
  level: string;
  /** The expected rule, given as its one-based number, `none`, or a phrase from the comment above it. */
  rule?: number | string;
  /** The exact set of stages that the test expects, in any order. Listing `Panic` is optional. */
  stages?: readonly string[];
}

export interface PolicyTestCase {
  name: string;
  line: number;
  request: RequestSpec;
  /** A kubectl command line. If set, `request` only specifies the user who runs the command. */
  kubectl?: string;
  expect: Expectation;
}

export interface PolicyTest {
  name: string;
  /** The path of the policy, relative to the test file. */
  policy: string;
  kubernetesVersion?: KubernetesVersion;
  tests: readonly PolicyTestCase[];
}

export interface DecodedTest {
  /** The decoded test, which is omitted if the file has errors. */
  test?: PolicyTest;
  problems: Problem[];
}

const string: Shape = { type: 'string' };
const strings: Shape = { type: 'list', of: string };

const REQUEST_SHAPE = struct('a request', {
  user: string,
  noUser: { type: 'bool' },
  groups: strings,
  verb: string,
  resource: string,
  subresource: string,
  namespace: string,
  name: string,
  apiGroup: string,
  apiVersion: string,
  url: string,
});
const EXPECT_SHAPE = struct('an expectation', { level: string, rule: { type: 'any' }, stages: strings });
const CASE_SHAPE = struct('a test', {
  name: string,
  request: REQUEST_SHAPE,
  kubectl: string,
  expect: EXPECT_SHAPE,
});
const FILE_SHAPE = struct('a PolicyTest', {
  apiVersion: string,
  kind: string,
  metadata: struct('metadata', { name: string }),
  policy: string,
  kubernetesVersion: string,
  tests: { type: 'list', of: CASE_SHAPE },
});

/** Decodes a test file strictly, reporting unknown fields and wrong types with their positions. Never throws. */
export function decodeTestFile(text: string): DecodedTest {
  const [document, ...others] = parseDocuments(text);
  if (document === undefined)
    return { problems: [toFileProblem(1, `the file is empty. Write a ${TEST_KIND}`)] };
  const problems = [
    ...document.problems,
    ...others
      .slice(0, 1)
      .map(({ startLine }) =>
        toFileProblem(startLine, `a second document begins here. Put each ${TEST_KIND} into a separate file`),
      ),
  ];
  if (document.value === undefined) return { problems };
  const context: DecodeContext = {
    basePath: '',
    problems,
    valuesLeft: Number.POSITIVE_INFINITY,
    findPosition: (path, part) => document.findPosition(path, part),
  };
  const test = readFile(context, document);
  if (problems.some(({ severity }) => severity === 'error'))
    return { problems: [...limitProblems(problems.toSorted(byPosition))] };
  return { test, problems };
}

function toFileProblem(line: number, message: string): Problem {
  return documentProblem(line, { code: 'WrongType', message });
}

function readFile(context: DecodeContext, document: ParsedDocument): PolicyTest {
  const { value } = document;
  if (!isObject(value)) {
    addProblem(context, [], 'value', {
      code: 'WrongType',
      message: `expected a ${TEST_KIND} as an object, found ${describe(value)}`,
    });
    return { name: '', policy: '', tests: [] };
  }
  const decoded = decodeStruct(context, value, FILE_SHAPE, []);
  requireValue(context, 'apiVersion', decoded.apiVersion, TEST_API_VERSION);
  requireValue(context, 'kind', decoded.kind, TEST_KIND);
  requireField(context, ['policy'], decoded.policy);
  const tests = toObjects(decoded.tests);
  if (tests.length === 0 && (value.tests === undefined || Array.isArray(value.tests)))
    reportInvalid(context, ['tests'], 'no tests. Add at least one');
  return {
    name: text(isObject(decoded.metadata) ? decoded.metadata.name : undefined) ?? '',
    policy: text(decoded.policy) ?? '',
    ...readVersion(context, decoded.kubernetesVersion),
    tests: tests.map((testCase, i) => readCase(context, document, testCase, i)),
  };
}

function readVersion(context: DecodeContext, found: unknown): { kubernetesVersion?: KubernetesVersion } {
  const written = text(found);
  if (written === undefined) return {};
  const kubernetesVersion = parseKubernetesVersion(written);
  if (kubernetesVersion !== undefined) return { kubernetesVersion };
  reportInvalid(
    context,
    ['kubernetesVersion'],
    `${quote(written)} is not a version. Use a value such as 1.34 or v1.34.2`,
  );
  return {};
}

function readCase(
  context: DecodeContext,
  document: ParsedDocument,
  testCase: Readonly<Record<string, unknown>>,
  index: number,
): PolicyTestCase {
  const path = ['tests', index];
  requireField(context, [...path, 'name'], testCase.name);
  const kubectl = text(testCase.kubectl);
  const request = isObject(testCase.request) ? testCase.request : undefined;
  const target = ['verb', 'resource', 'url'].find((field) => request?.[field] !== undefined);
  if (kubectl === undefined && request === undefined && !isMisspelled(context, path, ['kubectl', 'request']))
    reportInvalid(context, path, 'a test needs a request or a kubectl command line');
  if (kubectl !== undefined && target !== undefined)
    reportInvalidField(
      context,
      [...path, 'request', target],
      'contradicts kubectl, which already describes the request. Remove one of them',
    );
  return {
    name: text(testCase.name) ?? '',
    line: document.findPosition(path, 'value')?.line ?? 1,
    request: toSpec(request ?? {}),
    ...(kubectl === undefined ? {} : { kubectl }),
    expect: readExpectation(context, [...path, 'expect'], testCase.expect),
  };
}

function toSpec(request: Readonly<Record<string, unknown>>): RequestSpec {
  return Object.fromEntries(Object.entries(request).filter(([, value]) => value !== undefined));
}

function readExpectation(context: DecodeContext, path: (string | number)[], found: unknown): Expectation {
  if (!isObject(found)) {
    requireField(context, path, found === undefined ? undefined : '');
    return { level: '' };
  }
  const level = text(found.level);
  requireField(context, [...path, 'level'], level);
  if (level !== undefined) requireOneOf(context, [...path, 'level'], level, LEVELS);
  const stages = Array.isArray(found.stages)
    ? found.stages.filter((stage): stage is string => typeof stage === 'string')
    : undefined;
  for (const [i, stage] of (stages ?? []).entries())
    requireOneOf(context, [...path, 'stages', i], stage, STAGES);
  const { rule } = found;
  const isRule = typeof rule === 'string' ? rule !== '' : Number.isInteger(rule) && Number(rule) >= 1;
  if (rule !== undefined && !isRule)
    reportInvalid(
      context,
      [...path, 'rule'],
      `expected the number of a rule (from 1), text from the comment above it, or "none", found ${describe(rule)}`,
    );
  return {
    level: level ?? '',
    ...(typeof rule === 'string' || typeof rule === 'number' ? { rule } : {}),
    ...(stages === undefined ? {} : { stages }),
  };
}

function requireValue(context: DecodeContext, field: string, found: unknown, expected: string): void {
  if (found === expected) return;
  const advice = `Write ${field}: ${expected}`;
  addProblem(context, [field], found === undefined ? 'key' : 'value', {
    code: field === 'kind' ? 'WrongKind' : 'WrongApiVersion',
    ...(typeof found === 'string'
      ? { message: `expected ${quote(expected)}, found ${quote(found)}. ${advice}` }
      : describeField(field, `is missing. ${advice}`)),
    suggestion: expected,
  });
}

function requireField(context: DecodeContext, path: (string | number)[], found: unknown): void {
  const isAlreadyReported =
    context.problems.some(({ path: known }) => known === formatPath('', path)) ||
    isMisspelled(context, path.slice(0, -1), [String(path.at(-1))]);
  if ((found === undefined || found === '') && !isAlreadyReported)
    reportInvalidField(context, path, 'is missing');
}

/** Checks whether a misspelled field was already reported, so that it is not also reported as missing. */
function isMisspelled(context: DecodeContext, path: (string | number)[], fields: readonly string[]): boolean {
  const parent = formatPath('', path);
  return context.problems.some(
    ({ code, suggestion = '', path: found }) =>
      code === 'UnknownField' && fields.includes(suggestion) && found.startsWith(parent),
  );
}

function requireOneOf(
  context: DecodeContext,
  path: (string | number)[],
  word: string,
  allowed: readonly string[],
): void {
  if (allowed.includes(word)) return;
  const suggestion = findClosest(word, allowed);
  addProblem(context, path, 'value', {
    code: 'InvalidValue',
    message: `${quote(word)} is unknown. Allowed are ${allowed.join(', ')}`,
    ...(suggestion === undefined ? {} : { suggestion }),
  });
}

function reportInvalid(context: DecodeContext, path: (string | number)[], message: string): void {
  addProblem(context, path, 'value', { code: 'InvalidValue', message });
}

function reportInvalidField(context: DecodeContext, path: (string | number)[], predicate: string): void {
  addProblem(context, path, 'value', {
    code: 'InvalidValue',
    ...describeField(String(path.at(-1)), predicate),
  });
}

function text(value: unknown): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}

function toObjects(value: unknown): readonly Readonly<Record<string, unknown>>[] {
  return Array.isArray(value) ? value.filter(isObject) : [];
}
