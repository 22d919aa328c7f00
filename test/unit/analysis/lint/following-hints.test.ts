import { parse } from 'yaml';
import { lintPolicy } from '../../../../src/analysis/lint/lint.ts';
import { replaceAt, withChanges } from '../../../../src/policy/change.ts';
import { readPolicyFile, readPolicySpec } from '../../../../src/policy/content.ts';
import { compileRule } from '../../../../src/policy/evaluate.ts';
import { findGroups, KNOWN_RESOURCES, joinResource } from '../../../../src/policy/kubernetes-api.ts';
import type { Problem } from '../../../../src/policy/problem.ts';
import { toRequestPath, parseRequest } from '../../../../src/policy/request-path.ts';

/**
 * A rule as a user might write it, possibly with mistakes. The tests follow the hints from validate and lint until no problems remain. The
 * rule must then match the requests that its author intended.
 */
type Rule = Record<string, unknown>;

const MAX_STEPS = 4;
/** Ids of the findings about rules that match nothing. */
const MATCHES_NOTHING = /^AP(?:00\d|010|015|052)$/;

interface Advice {
  code: string;
  path: string;
  suggestion?: string | undefined;
  text: string;
}

/** Returns the first validation problem or, if there is none, the first lint finding about a rule that matches nothing. */
function findAdvice(rule: Rule): Advice | undefined {
  const content = readPolicySpec({ policy: { rules: [rule] } });
  const [problem] = content.problems;
  if (problem !== undefined) return { ...problem, text: getAdviceMessage(problem) };
  const { findings } = lintPolicy(content, { profiles: ['allow-list'] });
  const finding = findings.find(({ id }) => MATCHES_NOTHING.test(id));
  return finding && { code: finding.id, path: finding.path, text: finding.hint };
}

function getAdviceMessage({ message, advice = message }: Problem): string {
  return advice;
}

function followAdvice(rule: Rule): Rule {
  let followed = rule;
  for (let step = 0; step < MAX_STEPS; step++) {
    const advice = findAdvice(followed);
    if (advice === undefined) return followed;
    followed = apply(followed, advice);
  }
  throw new Error(`still wrong: ${JSON.stringify([rule, followed, findAdvice(followed)])}`);
}

function apply(rule: Rule, { code, path, suggestion, text }: Advice): Rule {
  const [, written = ''] = /\bwrite (.*?)(?: in a rule without nonResourceURLs)?$/.exec(text) ?? [];
  const [, entry] = /resources\[(\d+)\]/.exec(path) ?? [];
  const resources = [...((rule.resources ?? []) as Rule[])];
  if (written.startsWith('{') && entry !== undefined) {
    const entries = written.split(/ and (?=\{)/).map((one) => parse(one) as Rule);
    return { ...rule, resources: resources.toSpliced(Number(entry), 1, ...entries) };
  }
  if (/^\w+: /.test(written)) {
    const fields = parse(`{${written.replaceAll(/ and (?=\w+: )/g, ', ')}}`) as Rule;
    return { level: rule.level, ...fields };
  }
  const steps = (path.replace(/^.*?rules\[0\]\.?/, '').match(/[^.[\]]+/g) ?? []).map((step) =>
    /^\d+$/.test(step) ? Number(step) : step,
  );
  if (code === 'UnknownField' && suggestion !== undefined) {
    const { [String(steps[0])]: value, ...others } = rule;
    return { ...others, [suggestion]: value };
  }
  const value = suggestion ?? (parse(written || 'null') as unknown);
  if (value === null) throw new Error(`nothing to follow: ${code} ${text}`);
  return withChanges(rule, [replaceAt(steps, value)]);
}

describe.each(KNOWN_RESOURCES.filter(({ subresource }) => ['', 'status', 'exec'].includes(subresource)))(
  '$group $resource $subresource',
  (known) => {
    const { group, isNamespaced } = known;
    const name = joinResource(known);
    const url = toRequestPath({
      ...known,
      apiGroup: group,
      apiVersion: 'v1',
      namespace: isNamespaced ? 'team-a' : '',
      name: 'example',
      verb: 'get',
      isResourceRequest: true,
    });
    const matches = (rule: Rule, groups: readonly string[]) =>
      groups.some((apiGroup) =>
        compileRule({ level: 'None', ...followAdvice({ level: 'None', ...rule }) })({
          ...parseRequest('get', url),
          apiGroup,
          user: 'jane',
          groups: [],
        }),
      );

    test('following the lint hints fixes a wrong or missing API group', () => {
      const wrong = ['v1', 'core', 'core/v1', 'apps/v1'].map((one) => ({ group: one, resources: [name] }));
      const urls = [[`${url}?timeout=32s`], [{ resources: [url] }]];
      for (const resources of [...wrong.map((one) => [one]), [name], name, ...urls])
        expect(matches({ resources }, findGroups(name))).toBe(true);
    });

    test('following the lint hints fixes incorrect capitalization', () => {
      const resources = [name.toUpperCase()];
      expect(matches({ resources: [{ group, resources }] }, [group])).toBe(true);
      expect(matches({ resources: [{ resources }] }, findGroups(name))).toBe(true);
    });

    test('following the lint hints fixes a resource that is written in RBAC notation', () => {
      const rbac = { apiGroups: [group], resources: [name] };
      expect(matches({ resources: [rbac] }, [group])).toBe(true);
      expect(matches(rbac, [group])).toBe(true);
    });

    test('following the lint hints turns a URL copied from the audit log into a resource rule', () => {
      const urls = ['', '?timeout=32s', '?a=*'].map((query) => url + query);
      for (const one of [...urls, url.replace('team-a', '*').replace('example', '*')])
        expect(matches({ nonResourceURLs: [one] }, [group])).toBe(true);
    });
  },
);

test.each([
  ['/openapi/v2?timeout=32s', '/openapi/v2'],
  ['/readyz?verbose', '/readyz'],
  ['healthz', '/healthz'],
  ['https://10.0.0.1:6443/livez?verbose', '/livez'],
  ['/logs/*/x', '/logs/*'],
  ['/a%2Db', '/a-b'],
  ['GET /livez', '/livez'],
  ['localhost:8080/metrics', '/metrics'],
  ['10.0.0.1/version', '/version'],
  ['healthz/ping', '/healthz/ping'],
  ['^/healthz.*$', '/healthz*'],
  ['/healthz.*', '/healthz*'],
  ['*/healthz', '/healthz'],
  ['/*/healthz', '/healthz'],
])('following the lint hints changes the URL %s to %s', (written, right) => {
  expect(followAdvice({ level: 'None', nonResourceURLs: [written] })).toEqual({
    level: 'None',
    nonResourceURLs: [right],
  });
});

test('a URL in a flow sequence needs quotes, because YAML 1.1 ends a plain scalar at "?"', () => {
  const text =
    'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None, nonResourceURLs: [/readyz?verbose]}]';
  expect(readPolicyFile(text).problems).toMatchObject([
    {
      message: expect.stringMatching(/a string with "\?" needs quotes inside brackets$/) as string,
      position: { line: 3, column: 48 },
    },
  ]);
});

test('following the lint hints splits resources from different API groups into separate entries', () => {
  const resources = [{ group: 'v1', resources: ['pods', 'deployments'] }];
  const right = [
    { group: '', resources: ['pods'] },
    { group: 'apps', resources: ['deployments'] },
  ];
  expect(followAdvice({ level: 'None', resources })).toEqual({ level: 'None', resources: right });
  const rbac = [{ apiGroups: ['', 'apps'], resources: ['pods', 'deployments'] }];
  expect(followAdvice({ level: 'None', resources: rbac })).toEqual({ level: 'None', resources: right });
});

test.each<[wrong: Rule, right: Rule]>([
  [{ user: ['jane'] }, { users: ['jane'] }],
  [{ users: 'jane, joe' }, { users: ['jane', 'joe'] }],
  [{ users: ['serviceaccount:ci:builder'] }, { users: ['system:serviceaccount:ci:builder'] }],
  [{ users: ['ci/builder'] }, { users: ['system:serviceaccount:ci:builder'] }],
  [{ users: ['system:serviceaccounts:ci:builder'] }, { users: ['system:serviceaccount:ci:builder'] }],
  [{ users: ['system:serviceaccount:ci/builder'] }, { users: ['system:serviceaccount:ci:builder'] }],
  [{ users: ['kube-proxy'] }, { users: ['system:kube-proxy'] }],
  [
    { users: [{ kind: 'ServiceAccount', name: 'builder', namespace: 'ci' }] },
    { users: ['system:serviceaccount:ci:builder'] },
  ],
  [{ userGroups: [{ kind: 'Group', name: 'dev' }] }, { userGroups: ['dev'] }],
  [{ userGroups: ['serviceaccounts:ci'] }, { userGroups: ['system:serviceaccounts:ci'] }],
  [{ verbs: ['GET', 'POST'] }, { verbs: ['get', 'create'] }],
  [
    { verbs: ['GET', 'POST'], nonResourceURLs: ['/version'] },
    { verbs: ['get', 'post'], nonResourceURLs: ['/version'] },
  ],
  [
    { resources: [{ resources: ['Pod', 'Secrets/*'] }] },
    { resources: [{ resources: ['pods', 'secrets/*'] }] },
  ],
  [{ Level: 'metadata' }, { level: 'Metadata' }],
])('following the lint hints changes the rule %j to %j', (wrong, right) => {
  const level = 'Level' in wrong ? {} : { level: 'None' };
  expect(followAdvice({ ...level, ...wrong })).toEqual({ ...level, ...right });
});

test('validation suggests removing the version from an API group, even if the resource is unknown', () => {
  const resources = [{ group: 'apps/v1', resources: ['widgets'] }];
  expect(readPolicySpec({ policy: { rules: [{ level: 'None', resources }] } }).problems).toMatchObject([
    { suggestion: 'apps' },
  ]);
});

test('validation does not suggest an API group for an unknown resource', () => {
  const resources = [{ group: 'core', resources: ['widgets'] }];
  const { problems } = readPolicySpec({ policy: { rules: [{ level: 'None', resources }] } });
  expect(problems).toHaveLength(1);
  expect(problems[0]).not.toHaveProperty('suggestion');
});
