import { globSync, readFileSync } from 'node:fs';
import { Ajv, type ValidateFunction } from 'ajv';
import { parse } from 'yaml';
import { K0RDENT_API_VERSION } from '../../../src/api/names.ts';
import { readPolicyFile, readPolicySpec, type PolicyContent } from '../../../src/policy/content.ts';
import { POLICY_FILE_LIMITS } from '../../../src/policy/decode/file.ts';
import { isRfc3339 } from '../../../src/policy/go-time.ts';
import { NEWEST_TESTED } from '../../../src/policy/kubernetes-version.ts';
import { parseAllDocuments } from '../../../src/policy/yaml/documents.ts';
import type { Vector } from '../../../tools/vectors/check.ts';
import { readLines } from '../../../tools/vectors/read.ts';

// Strict like the checks of SchemaStore: an unknown keyword fails.
const ajv = new Ajv({ strict: true, formats: { 'date-time': isRfc3339 } });
const compile = (path: string): ValidateFunction =>
  ajv.compile(JSON.parse(readFileSync(`schemas/${path}`, 'utf8')) as object);
const isPolicy = compile('audit.k8s.io/policy_v1.json');
const isClusterAuditPolicy = compile('k0rdent.mirantis.com/clusterauditpolicy_v1beta1.json');

const POLICY = { apiVersion: 'audit.k8s.io/v1', kind: 'Policy' };
const toClusterAuditPolicy = (policy: unknown) => ({
  apiVersion: K0RDENT_API_VERSION,
  kind: 'ClusterAuditPolicy',
  metadata: { name: 'a' },
  spec: { policy },
});

const vectors = readLines('test/vectors/validate.jsonl.gz').map((line) => JSON.parse(line) as Vector);
const filterVectors = (expected: string) => vectors.filter(({ kind }) => kind === expected);
const isAccepted = ({ accepted }: PolicyContent): boolean =>
  accepted?.checkVersion(NEWEST_TESTED).length === 0;

/** Counts how often a schema and `validate` agree and disagree. Policies that only `validate` rejects are counted by problem code. */
function compare(answers: readonly { content: PolicyContent; isValid: boolean }[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { content, isValid } of answers) {
    const code = content.problems.find(({ severity }) => severity === 'error')?.code;
    const [both, one] = isAccepted(content)
      ? ['accepted', 'refused by the schema']
      : [`only validate: ${code}`, 'refused'];
    const answer = isValid ? both : one;
    counts[answer] = (counts[answer] ?? 0) + 1;
  }
  return counts;
}

test.each<[string, (policy: object) => boolean]>([
  ['Policy', (policy) => isPolicy({ ...POLICY, ...policy })],
  ['ClusterAuditPolicy', (policy) => isClusterAuditPolicy(toClusterAuditPolicy(policy))],
])('the %s schema accepts and rejects the same policies as the validate command', (_, isValid) => {
  const answers = filterVectors('policy').map(({ policy }) => ({
    content: readPolicySpec({ policy }),
    isValid: isValid(policy as object),
  }));
  // Names with control characters cannot be rendered, but the schema accepts any string as a name.
  expect(compare(answers)).toEqual({ accepted: 94, refused: 178, 'only validate: CannotRender': 2 });
});

test('the only errors that the schema misses are YAML-level errors', () => {
  const answers = filterVectors('decode').map(({ document }) => ({
    content: readPolicyFile(String(document)),
    isValid: isPolicy(parseAllDocuments(String(document), POLICY_FILE_LIMITS)[0]?.value),
  }));
  // A schema sees the values of the first document, and not how they are written.
  expect(compare(answers)).toEqual({
    accepted: 48,
    refused: 139,
    'only validate: AliasNotAllowed': 1,
    'only validate: DuplicateField': 15,
    'only validate: MultipleDocuments': 1,
    'only validate: SyntaxError': 2,
  });
});

test.each<[string, unknown, boolean]>([
  ['null for a field', { users: null, resources: null, omitManagedFields: null }, true],
  ['null in a list', { users: [null] }, false],
  ['a misspelled field', { user: ['jane'] }, false],
  ['a URL combined with namespaces', { nonResourceURLs: ['/healthz'], namespaces: ['a'] }, false],
  [
    'a URL combined with empty lists',
    { nonResourceURLs: ['/healthz'], namespaces: [], resources: null },
    true,
  ],
  ['names without resources', { resources: [{ resourceNames: ['a'] }] }, false],
])('the schemas agree with the validate command on a rule with %s', (_, fields, isValid) => {
  const policy = { rules: [{ level: 'None', ...(fields as object) }] };
  expect(isAccepted(readPolicySpec({ policy }))).toBe(isValid);
  expect([isPolicy({ ...POLICY, ...policy }), isClusterAuditPolicy(toClusterAuditPolicy(policy))]).toEqual([
    isValid,
    isValid,
  ]);
});

interface Described {
  description?: string;
  properties?: Record<string, Described>;
  items?: Described;
}

test('every policy field has a description', () => {
  const missing: string[] = [];
  const visit = (schema: Described, path: string): void => {
    for (const [name, field] of Object.entries(schema.properties ?? {})) {
      if (field.description === undefined) missing.push(`${path}.${name}`);
      if (name !== 'metadata') visit(field, `${path}.${name}`);
    }
    if (schema.items) visit(schema.items, `${path}[]`);
  };
  visit(isPolicy.schema as Described, 'Policy');
  visit(isClusterAuditPolicy.schema as Described, 'ClusterAuditPolicy');
  expect(missing).toEqual([]);
});

test('the examples are valid against the schemas', () => {
  const files = globSync('examples/policies/*.yaml');
  expect(files).not.toEqual([]);
  for (const file of files) {
    const value = parse(readFileSync(file, 'utf8')) as { kind: string };
    const isValid = value.kind === 'Policy' ? isPolicy : isClusterAuditPolicy;
    expect([file, isValid(value), isValid.errors]).toEqual([file, true, null]);
  }
});
