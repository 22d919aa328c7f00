import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { revisionName } from '../../../../src/api/names.ts';
import { readStoredRevision } from '../../../../src/operator/plan/objects/revision.ts';
import { ClusterStore } from '../../../../src/operator/controllers/cluster-store.ts';
import { KubeClient } from '../../../../src/framework/kube/client.ts';
import type { Transport } from '../../../../src/framework/kube/transport.ts';
import {
  admitByMinimums,
  readMinimums,
  UNDECIDED_MESSAGE,
} from '../../../../src/operator/webhook/minimum.ts';
import { createMinimumsReader } from '../../../../src/operator/webhook/mounted-minimums.ts';
import { type AdmissionRequest, allow, summarizeRequest } from '../../../../src/operator/webhook/review.ts';
import { createReviewers } from '../../../../src/operator/webhook/reviewers.ts';
import { ValidationAbortedError } from '../../../../src/operator/webhook/validator-thread.ts';
import { localValidator } from '../../../../src/operator/webhook/validator.ts';
import { drop, EVERYTHING, exemptions, MINIMUM, formatMinimum } from '../../../support/webhook-minimum.ts';
import { create, policy, policyObject, update } from './requests.ts';

const REFUSE = readMinimums({ refuse: MINIMUM });
const buildPolicy = (rules: object[], metadata = {}) =>
  policyObject({ rules: [...rules, EVERYTHING] }, metadata);
const creation = (...rules: object[]) => create(buildPolicy(rules));
const edit = (before: object[], after: object[]) =>
  update(buildPolicy(before), buildPolicy(after, { generation: 2 }));

describe('creating a policy', () => {
  test('a policy that meets the minimum requirements is allowed without a warning', () => {
    expect(admitByMinimums(creation(drop('events')), REFUSE)).toEqual(allow());
  });

  test('the denial message is a single line that includes the number of other unmet requirements', () => {
    const { allowed, message } = admitByMinimums(creation({ level: 'None', users: ['a\nb'] }), REFUSE);
    expect(allowed).toBe(false);
    expect(message).toMatch(
      /^[^\n]*"Shells in containers" [^\n]* rule 1 drops it \(and 1 more requirement\)$/,
    );
  });

  test('a requirement produces only one warning, even if several rules violate it', () => {
    const request = creation(drop('secrets', { users: ['a'] }), drop('secrets'));
    expect(admitByMinimums(request, readMinimums({ warn: MINIMUM }))).toMatchObject({
      allowed: true,
      warnings: [expect.stringContaining('"Access to secrets"')],
    });
  });

  test('at most five unmet requirements are listed, followed by a count of the rest', () => {
    const requirements = Array.from({ length: 7 }, (_, index) => ({
      level: 'Request',
      users: [`u${index}`],
    }));
    const { warnings } = admitByMinimums(creation(), readMinimums({ warn: formatMinimum(requirements) }));
    expect(warnings.slice(5)).toEqual(['minimum: the policy fails 2 more requirements']);
  });

  test('a policy that is too large to check against the minimum requirements is denied, unless they only warn', () => {
    const requirements = Array.from({ length: 100 }, (_, index) =>
      drop('secrets', { level: 'Metadata', namespaces: [`team-${index}`] }),
    );
    const [text, request] = [formatMinimum(requirements), creation(...exemptions(1000))];
    expect(admitByMinimums(request, readMinimums({ refuse: text })).allowed).toBe(false);
    expect(admitByMinimums(request, readMinimums({ warn: text }))).toEqual(allow([UNDECIDED_MESSAGE]));
  });
});

describe('updating a policy that already violates the minimum requirements', () => {
  const BELOW = [drop('secrets', { users: ['a', 'b'] })];

  test.each([
    ['an unrelated edit', [drop('events'), ...BELOW]],
    ['a partial fix', [drop('secrets', { users: ['a'] })]],
  ])('%s is denied, because the whole policy is judged', (_, rules) => {
    expect(admitByMinimums(edit(BELOW, rules), REFUSE)).toMatchObject({
      allowed: false,
      cause: 'BelowMinimum',
    });
  });

  test.each([
    ['another requirement', [drop('pods/exec'), ...BELOW], '"Shells in containers"'],
    [
      'the same requirement for more requests',
      [drop('secrets', { users: ['a', 'b', 'c'] })],
      '"Access to secrets"',
    ],
  ])(
    'if a policy already violates the minimum requirements, the webhook denies an edit that violates %s',
    (_, rules, expectedText) => {
      expect(admitByMinimums(edit(BELOW, rules), REFUSE).message).toContain(expectedText);
    },
  );

  test('a policy that already violates the minimum requirements can still have its labels changed and finalizers removed', () => {
    const deleted = buildPolicy([drop('secrets')], {
      generation: 2,
      deletionTimestamp: '2026-01-01T00:00:00Z',
    });
    for (const object of [buildPolicy(BELOW, { labels: { a: 'b' } }), deleted])
      expect(admitByMinimums(update(buildPolicy(BELOW), object), REFUSE)).toEqual(allow());
  });
});

test('an edit that stops auditing pods/exec in a 300-rule policy is denied', () => {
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
  ['has an unknown key', { 'minimum.yaml': MINIMUM }, 'only the keys "warn" and "refuse"'],
])(
  'a minimum-requirements ConfigMap that %s produces a warning but does not block policies',
  (_, data, expectedText) => {
    expect(admitByMinimums(creation(drop('secrets')), readMinimums(data))).toMatchObject({
      allowed: true,
      warnings: [expect.stringContaining(expectedText)],
    });
  },
);

test('an invalid "warn" key in the minimum-requirements ConfigMap does not disable the "refuse" key', () => {
  const minimums = readMinimums({ warn: 'rules: [', refuse: MINIMUM });
  expect(admitByMinimums(creation(drop('secrets')), minimums).allowed).toBe(false);
});

function review(request: AdmissionRequest, { cache = new ClusterStore(), validator = localValidator } = {}) {
  const body = JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request });
  return createReviewers({
    cache,
    client: new KubeClient({ transport: {} as Transport, fieldManager: 'unused' }),
    assumedVersion: { major: 1, minor: 34 },
    isSynced: () => true,
    lint: { profiles: ['baseline'], enforce: true },
    minimums: () => REFUSE,
    validator,
  })
    .get('/validate-clusterauditpolicy')!
    .review(summarizeRequest(request), Buffer.from(body));
}

test('if the check against the minimum requirements times out, the policy is not admitted', async () => {
  const validator = {
    ...localValidator,
    admitByMinimums: () => Promise.reject(new ValidationAbortedError()),
  };
  await expect(review(creation(), { validator })).rejects.toThrow(ValidationAbortedError);
});

test.each([
  ['fleet', true],
  ['other', false],
])('a revert below the minimum to a revision of namespace %s is admitted: %s', async (namespace, allowed) => {
  const { sha256 } = policy({ rules: [drop('secrets'), EVERYTHING] }).content.accepted!;
  const cache = new ClusterStore();
  cache.revisions.set(readStoredRevision({ metadata: { name: revisionName(sha256), namespace } }));
  expect(await review(edit([], [drop('secrets')]), { cache })).toMatchObject({ allowed });
});

test('an update that keeps the rules of a policy with a gap and a shortfall is admitted', async () =>
  expect(await review(edit([drop('secrets')], [drop('secrets')]))).toMatchObject({ allowed: true }));

test('the mounted ConfigMap is read again after the kubelet swaps its symlink', () => {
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
  expect(read()).toEqual({ problems: [expect.stringContaining('ENOENT')], isUnreadable: true });
});
