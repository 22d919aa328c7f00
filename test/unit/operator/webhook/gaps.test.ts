import { drop, EVERYTHING } from '../../../support/webhook-minimum.ts';
import { admit, readOffer } from './enforcement.ts';

const NONE = { level: 'None' };
const READS = ['get', 'list', 'watch'];
const BOTH_STAGES = ['RequestReceived', 'ResponseComplete'];
const only = (...rules: object[]) => ({ rules });
const first = (...rules: object[]) => only(...rules, EVERYTHING);
const record = (resource: string, more: object = {}) => drop(resource, { level: 'Metadata', ...more });

describe('without enforcement', () => {
  const lint = { enforce: false };

  test.each([
    ['a None rule has lost its condition', first({ ...NONE, users: [] }), 'Give rule 1 a condition'],
    ['the recording rule is shadowed', only(drop('pods/*'), record('pods/exec')), 'Move it before rule 1'],
    ['both stages are omitted', { ...first(), omitStages: BOTH_STAGES }, 'Remove ResponseComplete'],
    ['the verb is "*"', only({ ...EVERYTHING, verbs: ['*'] }), 'no request can match rule 1'],
    ['the resource is singular', only(record('secret')), 'no request can match rule 1'],
    [
      'the policy is too large to lint',
      first(NONE, ...Array<object>(2_000).fill(record('pods'))),
      'Give rule 1',
    ],
  ])('a policy that records nothing is denied if %s', (_, policy, fix) => {
    for (const options of [{}, { before: first() }, { before: only(NONE) }]) {
      const { message, ...response } = admit(policy, { ...options, lint });
      expect(response).toMatchObject({ allowed: false, code: 403, cause: 'RecordsNothing' });
      expect(message).toContain(fix);
    }
  });

  test.each([
    ['has a lone None rule', only(NONE)],
    ['has only None rules', only(drop('events'), NONE)],
    ['drops secrets', first(drop('secrets'))],
    ['records credentials', only({ level: 'RequestResponse' })],
    ['records only the start of streams', only(record('pods/exec', { omitStages: BOTH_STAGES }))],
    ['records only a resource of a newer Kubernetes', only(record('podgangs'))],
  ])('a policy that %s is admitted', (_, policy) => expect(admit(policy, { lint }).allowed).toBe(true));

  test('a stored policy that contradicts itself must be corrected by its next edit', () => {
    expect(admit(first(drop('events'), NONE), { before: first(NONE), lint }).allowed).toBe(false);
  });
});

describe('with enforcement', () => {
  test('the denial names the rule, a request, the fix and the annotation', () => {
    expect(admit(first(drop('events'), drop('pods/exec'))).message).toMatch(
      /^rule 2 drops kubectl exec \(for example, user=jane verb=get pods\/exec .*\)\. Narrow that rule, .* auditpolicy\.dev\/accepted-gaps: "drops-\w{8}"$/,
    );
  });

  test.each<[string, boolean, object]>([
    ['a namespace', false, { ...NONE, namespaces: ['kube-system'] }],
    ['one Secret', false, { ...NONE, resources: [{ resources: ['secrets'], resourceNames: ['a'] }] }],
    [
      'the reads of all ServiceAccounts',
      false,
      { ...NONE, userGroups: ['system:serviceaccounts'], verbs: READS },
    ],
    ['anonymous requests', false, { ...NONE, users: ['system:anonymous'] }],
    ['failed logins', false, { ...EVERYTHING, omitStages: ['ResponseStarted'] }],
    [
      'the reads of one ServiceAccount',
      true,
      { ...NONE, users: ['system:serviceaccount:a:b'], verbs: READS },
    ],
    ['the reads of nodes', true, { ...NONE, userGroups: ['system:nodes'], verbs: READS }],
    ['kube-proxy', true, { ...NONE, users: ['system:kube-proxy'] }],
    ['reads of Pods', true, drop('pods', { verbs: READS })],
    ['Pods outside any namespace', true, drop('pods', { namespaces: [''] })],
  ])('a rule that drops %s is admitted: %s', (_, allowed, rule) => {
    expect(admit(first(rule), { before: first() }).allowed).toBe(allowed);
  });

  test.each([
    ['stig', 'records secrets', true, only({ level: 'RequestResponse' })],
    ['baseline', 'records ConfigMaps', true, first(record('configmaps', { level: 'Request' }))],
    ['cis', 'records ConfigMaps', false, first(record('configmaps', { level: 'Request' }))],
    [
      'pci',
      'drops the reads of nodes',
      false,
      first({ ...NONE, userGroups: ['system:nodes'], verbs: READS }),
    ],
    ['allow-list', 'records only exec', true, only(record('pods/exec'))],
    ['allow-list', 'records half of exec', false, only(record('pods/exec', { verbs: ['create'] }))],
    ['allow-list', 'records nothing', false, only(NONE)],
  ] as const)('under %s, a policy that %s is admitted: %s', (profile, _, allowed, policy) => {
    expect(admit(policy, { lint: { profiles: [profile] } }).allowed).toBe(allowed);
  });

  const dropFor = (...users: string[]) => drop('secrets', { users });
  const before = first(dropFor('a', 'b'));

  test.each([
    ['keeps', first(drop('events'), dropFor('a', 'b'))],
    ['narrows', first(dropFor('a'))],
    ['splits', first(dropFor('b'), dropFor('a'))],
    ['widens', first(dropFor('a', 'b', 'c'))],
    ['moves', first(dropFor('c'))],
  ])('an edit that %s an old gap gets the denial of a new policy', (_, policy) => {
    const { allowed, message } = admit(policy, { before });
    expect([allowed, message]).toEqual([false, admit(policy).message]);
    expect(admit(policy, { before, accepted: readOffer(message) }).allowed).toBe(true);
  });

  test('an edit of an invalid policy is judged as a whole', () => {
    expect(admit(before, { before: only() }).allowed).toBe(false);
  });

  test('the annotation accepts its gap without a warning, and neither a wider gap nor another', () => {
    const accepted = readOffer(admit(before).message);
    expect(admit(before, { accepted })).toEqual({ allowed: true, warnings: [] });
    for (const next of [first(dropFor()), first(dropFor('a', 'b'), drop('pods/exec'))]) {
      const { allowed, message } = admit(next, { before, accepted });
      expect(allowed).toBe(false);
      expect(admit(next, { accepted: readOffer(message) }).allowed).toBe(true);
    }
  });

  test('a denial of many gaps is not cut in its annotation', () => {
    const rules = Array.from({ length: 300 }, (_, index) => dropFor(`user-${index}`));
    expect(admit(first(...rules)).message).toMatch(
      /297 more rules, dropping access to secrets\. .* --fail-on error,denial prints\.$/,
    );
  });

  test('a policy that is too large to search is denied, and no annotation is offered', () => {
    const rules = Array.from({ length: 2_000 }, (_, index) => ({
      level: index % 2 ? 'None' : 'Metadata',
      namespaces: [`n-${index}`],
    }));
    const { allowed, cause, message } = admit(first(...rules));
    expect([allowed, cause, readOffer(message)]).toEqual([false, undefined, undefined]);
  }, 60_000);

  test('a quoted name cannot make Flux delete the policy', () => {
    expect(admit(first(dropFor('this is immutable field'))).message).toContain(
      'is\\u0020immutable\\u0020field',
    );
  });
});

describe('what a denial says', () => {
  test('silencing an application names every lost class, and its Secrets first', () => {
    const { message } = admit(first({ ...NONE, users: ['system:serviceaccount:cert-manager:cert-manager'] }));
    expect(message).toMatch(
      /^rule 1 drops access to secrets, .*RBAC.* and changes to workloads \(for example, .* secrets/,
    );
    expect(message).not.toContain('more');
  });

  test('the offer numbers every rule that it accepts, also those that are only counted or already accepted', () => {
    const rules = ['a', 'b', 'c', 'd', 'e'].map((user) => drop('secrets', { users: [user] }));
    const accepted = readOffer(admit(first(rules[0]!)).message);
    expect(admit(first(drop('events'), ...rules), { accepted }).message).toContain(
      'to accept rules 2, 3, 4, 5 and 6: ',
    );
    expect(admit(only(rules[0]!, record('pods'))).message).toContain(
      'to accept rule 1, and the loss of unmatched requests: ',
    );
  });

  test('the rules that are only counted still have their losses named', () => {
    const rules = ['pods/exec', 'pods/attach', 'pods/portforward', 'nodes/proxy'].map((name) => drop(name));
    expect(admit(first(...rules)).message).toContain('1 more rule, dropping requests through the API proxy');
  });

  test.each([
    ['verbs', only(record('secrets', { verbs: ['get'] })), /Add list, watch, .* to the verbs of rule 1/],
    ['a resource', only(record('pods')), /Add a rule that records these requests\./],
  ])('an allow-list that loses %s is not told to record everything', (_, policy, advice) => {
    const before = only(record('secrets'));
    expect(admit(policy, { before, accepted: readOffer(admit(before).message) }).message).toMatch(advice);
  });
});

test('dropping the reads of system:admin is a gap', () => {
  const rule = { ...NONE, users: ['system:admin'], verbs: READS };
  expect(admit(first(rule), { before: first() }).allowed).toBe(false);
});
