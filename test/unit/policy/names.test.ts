import * as fc from 'fast-check';
import { isObject } from '../../../src/api/json.ts';
import { readPolicyFile, readPolicySpec } from '../../../src/policy/content.ts';
import { formatCodePoint } from '../../../src/policy/characters.ts';
import { quote } from '../../../src/policy/decode/describe.ts';
import { findInvalidNames } from '../../../src/policy/names.ts';
import type { PolicyRule } from '../../../src/policy/types.ts';
import { lintText } from '../analysis/lint/lint-text.ts';
import { plainPolicy } from '../support/arbitraries/policies.ts';

const findInvalid = (rule: Omit<PolicyRule, 'level'>) =>
  Array.from(findInvalidNames({ rules: [{ level: 'None', ...rule }] }), ({ message, meant }) => [
    message,
    ...meant,
  ]);

test.each([
  ['“prod”', 'the typographic quote “ (U+201C)', 'prod'],
  ['«prod', 'the typographic quote « (U+00AB)', 'prod'],
  ['Prod', 'the capital letter P', 'prod'],
  ['prod,staging', 'the character ","', 'prod', 'staging'],
  ['prod; Staging', 'the character ";"', 'prod', 'staging'],
  ['kube–system', 'the dash – (U+2013)', 'kube-system'],
  ['prod\u200b', 'the invisible character U+200B', 'prod'],
  ['\u00a0prod', 'the space U+00A0', 'prod'],
  ['prod ', 'the space', 'prod'],
  ['a\nb', 'the space U+000A'],
  ['pr\u043ed', 'the character \u043e (U+043E)'],
  ['-prod', 'the character "-"'],
  ['prod_eu', 'the character "_"'],
  ['!prod', 'the character "!"'],
  ['$NAMESPACE', 'the character "$"'],
])('%j is not a valid namespace name', (name, wrong, ...meant) => {
  const message = `no namespace is called ${quote(name)}, because of ${wrong}`;
  expect(findInvalid({ namespaces: [name] })).toEqual([[message, ...meant]]);
});

test('a wildcard is not suggested as a verb', () => {
  expect(findInvalid({ verbs: ['“*”'] })).toHaveLength(1);
  expect(findInvalid({ verbs: ['“*”'] })[0]).toHaveLength(1);
});

test('a namespace name can have at most 63 characters', () => {
  expect(findInvalid({ namespaces: ['a'.repeat(63), 'a'.repeat(64)] })).toHaveLength(1);
});

test.each<Omit<PolicyRule, 'level'>>([
  { namespaces: ['', 'kube-system', '1', '*'] },
  {
    users: ['Alice “Al” Smith', 'CN=alice,O=dev', "O'Brien", 'al\u200bice', '張（三）', 'system:node:a', ''],
  },
  { userGroups: ['Domain Admins', 'oidc:dev-team', 'Équipe – A'] },
  {
    users: ['system:serviceaccount:ci:a.b', 'system:serviceaccount:ci:*', 'Jane <jane@example.com>', 'HOST$'],
  },
  { verbs: ['get', 'GET', '*'], nonResourceURLs: ['/healthz*', '*'] },
  {
    resources: [{ resources: ['pods/log', '*/scale', 'Pods'], resourceNames: ['', 'a.b', 'https:web:443'] }],
  },
  { resources: [{ group: 'rbac.authorization.k8s.io', resourceNames: ['Cluster Admin', 'system:node'] }] },
  { resources: [{ resources: ['events'], resourceNames: ['Web.17a'] }] },
  {
    resources: [{ group: 'user.openshift.io', resources: ['users'], resourceNames: ['Jane', 'kube:admin'] }],
  },
])('validation accepts the valid names in %j', (rule) => expect(findInvalid(rule)).toEqual([]));

test.each<[Omit<PolicyRule, 'level'>, ...string[]]>([
  [{ users: ['“alice”'] }, 'alice'],
  [{ users: ['"alice"'] }, 'alice'],
  [{ users: ['system:kube\u2011proxy'] }, 'system:kube-proxy'],
  [{ users: ['system：kube-proxy'] }, 'system:kube-proxy'],
  [{ users: ['system: kube-proxy'] }, 'system:kube-proxy'],
  [{ users: ['system :kube-proxy'] }, 'system:kube-proxy'],
  [{ userGroups: ['dev\u3000'] }, 'dev'],
  [{ verbs: ['get, list'] }, 'get', 'list'],
  [{ verbs: ['get list'] }, 'get', 'list'],
  [{ verbs: ['get|list'] }, 'get', 'list'],
  [{ resources: [{ resources: ['pods services'] }] }, 'pods', 'services'],
  [{ resources: [{ resources: ['secrets'], resourceNames: ['prod/db'] }] }, 'db'],
  [{ resources: [{ resources: ['secrets'], resourceNames: ['Prod-DB'] }] }, 'prod-db'],
  [{ resources: [{ group: 'rbac.authorization.k8s.io', resourceNames: ['clusterrole/admin'] }] }, 'admin'],
  [{ users: ['system:serviceaccount:Prod:app'] }, 'system:serviceaccount:prod:app'],
  [{ userGroups: ['system:serviceaccounts:Prod'] }, 'system:serviceaccounts:prod'],
  [{ nonResourceURLs: ['/healthz,/livez'] }, '/healthz', '/livez'],
  [{ resources: [{ resources: ['‘pods’'] }] }, 'pods'],
  [{ resources: [{ resources: ['secrets'], resourceNames: ['a\u200bb'] }] }, 'ab'],
  [{ resources: [{ group: 'rbac.authorization.k8s.io', resourceNames: ['“a b”'] }] }, 'a b'],
])('validation suggests a replacement for the incorrect name in %j', (rule, ...meant) =>
  expect(findInvalid(rule).map(([, ...one]) => one)).toEqual([meant]),
);

test.each<[Omit<PolicyRule, 'level'>, advice: string]>([
  [{ users: ['<your-user>'] }, 'write the real name instead of <your-user>'],
  [{ users: ['system:serviceaccount:NAMESPACE:web'] }, 'write the real name instead of NAMESPACE'],
  [{ namespaces: ['$CI_NAMESPACE'] }, 'write the real name instead of $CI_NAMESPACE'],
  [{ users: ['!jane'] }, expect.stringContaining('Put a rule for them before this one') as string],
])(
  'validation gives advice rather than a replacement for %j, because the mistake is not a typo',
  (rule, advice) => {
    const found = Array.from(findInvalidNames({ rules: [{ level: 'None', ...rule }] }));
    expect(found).toMatchObject([{ meant: [], advice }]);
  },
);

test.each<[Omit<PolicyRule, 'level'>, id: string, name: string, capital: string, remedy: object]>([
  [{ verbs: ['GET'] }, 'AP009', 'verb', 'G', { suggestion: 'get' }],
  [{ verbs: ['HEAD'], nonResourceURLs: ['/x'] }, 'AP009', 'verb', 'H', { suggestion: 'head' }],
  [{ verbs: ['get', 'Read'] }, 'AP009', 'verb', 'R', { advice: 'write get, list, watch' }],
  [{ resources: [{ resources: ['Pods'] }] }, 'AP010', 'resource', 'P', { suggestion: 'pods' }],
  [
    { resources: [{ resources: ['pods', 'Deployments'] }] },
    'AP010',
    'resource',
    'D',
    { advice: 'write {group: apps, resources: [deployments]} as a separate entry' },
  ],
  [
    { resources: [{ group: 'cert-manager.io', resources: ['Certificate'] }] },
    'AP010',
    'resource',
    'C',
    { advice: 'write the lower-case plural, as kubectl api-resources does' },
  ],
])(
  'upper-case letters in %j cause a validation warning and the lint finding %s',
  (rule, id, name, capital, remedy) => {
    const policy = { ...POLICY, rules: [{ level: 'None', ...rule }, { level: 'Metadata' }] };
    const { accepted, problems } = readPolicyFile(JSON.stringify(policy));
    expect(accepted).toBeDefined();
    expect(problems).toEqual([
      {
        code: 'CapitalLetter',
        severity: 'warning',
        path: expect.stringContaining('rules[0].') as string,
        message: expect.stringMatching(
          new RegExp(`^no ${name} is called .*, because of the capital letter ${capital}$`),
        ) as string,
        position: expect.anything() as object,
        ...remedy,
      },
    ]);
    const { findings } = lintText(JSON.stringify(policy));
    expect(findings.filter(({ path }) => path === problems[0]?.path).map((one) => one.id)).toEqual([id]);
  },
);

const POLICY = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  omitManagedFields: true,
  rules: [
    {
      level: 'Metadata',
      users: ['alice'],
      userGroups: ['dev'],
      verbs: ['get'],
      namespaces: ['prod'],
      resources: [{ group: 'apps', resources: ['deployments'], resourceNames: ['web'] }],
      omitStages: ['Panic'],
      omitManagedFields: false,
    },
    { level: 'None', nonResourceURLs: ['/healthz'] },
  ],
};
const LOOKALIKES = ['“', '”', '„', '‘', '’', '«', '\u00a0', '\u202f', '\u3000', '\u200b', '\u2060'];

type Edit = (text: string) => string;

/** Returns one copy of the policy per value, with that value edited. */
function mutateStrings(value: unknown, edit: Edit): unknown[] {
  if (Array.isArray(value))
    return value.flatMap((item, i) =>
      mutateStrings(item, edit).map((one) => (value as unknown[]).toSpliced(i, 1, one)),
    );
  if (isObject(value))
    return Object.entries(value).flatMap(([key, inner]) =>
      mutateStrings(inner, edit).map((one) => ({ ...value, [key]: one })),
    );
  return [edit(String(value))];
}

/** Returns the line that contains this character, unless both lint (as an error) and validate report it. */
function findUnreported(policy: unknown, character: string): string[] {
  const text = JSON.stringify(policy, null, 1);
  const line = text.split('\n').findIndex((one) => one.includes(character)) + 1;
  const isReported = ({ message, position }: { message: string; position?: { line: number } }) =>
    position?.line === line && message.includes(formatCodePoint(character));
  const errors = lintText(text).findings.filter(({ severity }) => severity === 'error');
  return errors.some(isReported) && readPolicyFile(text).problems.some(isReported)
    ? []
    : [text.split('\n')[line - 1] ?? ''];
}

test('an invalid value in a rule is reported only once', () => {
  const { problems } = readPolicySpec({ policy: { rules: [{ level: 'None', nonResourceURLs: ['“/x”'] }] } });
  expect(problems.map(({ code }) => code)).toEqual(['InvalidValue']);
});

describe('typographic and invisible characters in pasted text', () => {
  test.each(LOOKALIKES)(
    'validation reports the typographic or invisible character %j in every field',
    (character) => {
      const policies = mutateStrings(POLICY, (text) => text + character);
      expect(policies).toHaveLength(16);
      expect(policies.flatMap((policy) => findUnreported(policy, character))).toEqual([]);
    },
  );

  test('validation reports typographic and invisible characters at either end of a value in any policy', async () => {
    const edits = fc.constantFrom<(character: string) => Edit>(
      (character) => (text) => character + text,
      (character) => (text) => text + character,
      (character) => (text) => character + text + character,
    );
    await fc.assert(
      fc.property(
        plainPolicy,
        fc.constantFrom(...LOOKALIKES),
        edits,
        fc.nat(),
        (policy, character, edit, at) => {
          const policies = mutateStrings({ ...POLICY, ...policy }, edit(character));
          expect(findUnreported(policies[at % policies.length], character)).toEqual([]);
        },
      ),
      { numRuns: 200 },
    );
  });
});
