import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClusterStore } from '../../../../src/operator/controllers/cluster-store.ts';
import { KubeClient } from '../../../../src/framework/kube/client.ts';
import type { Transport } from '../../../../src/framework/kube/transport.ts';
import {
  admitByMinimums,
  readMinimums,
  UNDECIDED_WARNING,
} from '../../../../src/operator/webhook/minimum.ts';
import { createMinimumsReader } from '../../../../src/operator/webhook/mounted-minimums.ts';
import { allow, summarizeRequest } from '../../../../src/operator/webhook/review.ts';
import { createReviewers } from '../../../../src/operator/webhook/reviewers.ts';
import { ValidationAbortedError } from '../../../../src/operator/webhook/validator-thread.ts';
import { localValidator } from '../../../../src/operator/webhook/validator.ts';
import { drop, EVERYTHING, exemptions, MINIMUM, formatMinimum } from '../../../support/webhook-minimum.ts';
import { create, policyObject, update } from './requests.ts';

const REFUSE = readMinimums({ refuse: MINIMUM });
const buildPolicy = (rules: object[], metadata = {}) =>
  policyObject({ rules: [...rules, EVERYTHING] }, metadata);
const creation = (...rules: object[]) => create(buildPolicy(rules));
const edit = (before: object[], after: object[]) =>
  update(buildPolicy(before), buildPolicy(after, { generation: 2 }));

describe('a new policy', () => {
  test('that keeps the minimum passes without a warning', () => {
    expect(admitByMinimums(creation(drop('events')), REFUSE)).toEqual(allow());
  });

  test('is refused in one line, which counts the other broken demands', () => {
    const { allowed, message } = admitByMinimums(creation({ level: 'None', users: ['a\nb'] }), REFUSE);
    expect(allowed).toBe(false);
    expect(message).toMatch(
      /^[^\n]*"Shells in containers" [^\n]* rule 1 drops it \(and 1 more requirement\)$/,
    );
  });

  test('gets one warning for a demand that several rules break', () => {
    const request = creation(drop('secrets', { users: ['a'] }), drop('secrets'));
    expect(admitByMinimums(request, readMinimums({ warn: MINIMUM }))).toMatchObject({
      allowed: true,
      warnings: [expect.stringContaining('"Access to secrets"')],
    });
  });

  test('gets five warnings, and the number of the others', () => {
    const requirements = Array.from({ length: 7 }, (_, index) => ({
      level: 'Request',
      users: [`u${index}`],
    }));
    const { warnings } = admitByMinimums(creation(), readMinimums({ warn: formatMinimum(requirements) }));
    expect(warnings.slice(5)).toEqual(['minimum: the policy fails 2 more requirements']);
  });

  test('that is too large for the search passes with a warning', () => {
    const requirements = Array.from({ length: 100 }, (_, index) =>
      drop('secrets', { level: 'Metadata', namespaces: [`team-${index}`] }),
    );
    const minimums = readMinimums({ refuse: formatMinimum(requirements) });
    expect(admitByMinimums(creation(...exemptions(1000)), minimums)).toEqual(allow([UNDECIDED_WARNING]));
  });
});

describe('a policy that is below the minimum already', () => {
  const BELOW = [drop('secrets', { users: ['a', 'b'] })];

  test.each([
    ['an unrelated edit', [drop('events'), ...BELOW]],
    ['the first step of a repair', [drop('secrets', { users: ['a'] })]],
  ])('passes %s with a warning', (_, rules) => {
    expect(admitByMinimums(edit(BELOW, rules), REFUSE)).toMatchObject({
      allowed: true,
      warnings: [expect.stringContaining('"Access to secrets"')],
    });
  });

  test.each([
    ['another demand', [drop('pods/exec'), ...BELOW], '"Shells in containers"'],
    ['the same demand for more requests', [drop('secrets', { users: ['a', 'b', 'c'] })], 'user=c '],
  ])('is refused if an edit breaks %s', (_, rules, expectedText) => {
    expect(admitByMinimums(edit(BELOW, rules), REFUSE).message).toContain(expectedText);
  });

  test('may get a label, and may lose its finalizers', () => {
    const deleted = buildPolicy([drop('secrets')], {
      generation: 2,
      deletionTimestamp: '2026-01-01T00:00:00Z',
    });
    for (const object of [buildPolicy(BELOW, { labels: { a: 'b' } }), deleted])
      expect(admitByMinimums(update(buildPolicy(BELOW), object), REFUSE)).toEqual(allow());
  });
});

test('an edit that drops shells from a policy of 300 rules is refused', () => {
  const rules = exemptions(298);
  expect(admitByMinimums(edit(rules, [...rules, drop('pods/exec')]), REFUSE).allowed).toBe(false);
});

test.each([
  ['is not YAML', { refuse: 'rules: [' }, 'key "refuse"'],
  ['is empty', { refuse: '' }, 'key "refuse"'],
  ['has a typo', { refuse: MINIMUM.replace('Metadata', 'Metdata') }, 'Metdata'],
  [
    'has too many rules',
    { refuse: formatMinimum(Array<object>(101).fill(EVERYTHING)) },
    'more than 100 rules',
  ],
  ['has too many bytes', { refuse: `${MINIMUM}#${'x'.repeat(65_536)}` }, 'larger than 64 KiB'],
  ['has another key', { 'minimum.yaml': MINIMUM }, 'only the keys "warn" and "refuse"'],
])('a minimum that %s stops nobody, and is reported', (_, data, expectedText) => {
  expect(admitByMinimums(creation(drop('secrets')), readMinimums(data))).toMatchObject({
    allowed: true,
    warnings: [expect.stringContaining(expectedText)],
  });
});

test('an unreadable key does not switch off the other one', () => {
  const minimums = readMinimums({ warn: 'rules: [', refuse: MINIMUM });
  expect(admitByMinimums(creation(drop('secrets')), minimums).allowed).toBe(false);
});

test('a search that misses the deadline of the thread lets the policy pass, with all warnings', async () => {
  const reviewer = createReviewers({
    cache: new ClusterStore(),
    client: new KubeClient({ transport: {} as Transport, fieldManager: 'unused' }),
    assumedVersion: { major: 1, minor: 34 },
    isSynced: () => true,
    minimums: () => REFUSE,
    validator: {
      ...localValidator,
      admitPolicy: () => Promise.resolve(allow(['lint'])),
      admitByMinimums: () => Promise.reject(new ValidationAbortedError()),
    },
  }).get('/validate-clusterauditpolicy');
  const response = await reviewer?.review(summarizeRequest(creation()), Buffer.from(''));
  expect(response).toEqual(allow([UNDECIDED_WARNING, 'lint']));
});

test('the mounted ConfigMap is read again after the kubelet has switched its link', () => {
  const dir = mkdtempSync(join(tmpdir(), 'audit-policy-minimum-'));
  const mount = (version: string, text: string): void => {
    mkdirSync(join(dir, version));
    writeFileSync(join(dir, version, 'refuse'), text);
    symlinkSync(version, join(dir, '..data_tmp'));
    renameSync(join(dir, '..data_tmp'), join(dir, '..data'));
  };
  const read = createMinimumsReader(dir);
  try {
    expect(read()).toBeUndefined();
    mount('..1', MINIMUM);
    symlinkSync('..data/refuse', join(dir, 'refuse'));
    expect(read()).toEqual(REFUSE);
    mount('..2', formatMinimum([EVERYTHING]));
    expect(read()?.refuse?.reasons).toHaveLength(1);
  } finally {
    rmSync(dir, { recursive: true });
  }
  expect(read()).toEqual({ problems: [expect.stringContaining('ENOENT')] });
});
