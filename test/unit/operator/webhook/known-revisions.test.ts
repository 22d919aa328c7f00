import { ClusterStore } from '../../../../src/operator/controllers/cluster-store.ts';
import { readClusterAuditPolicy } from '../../../../src/operator/plan/objects/audit-policy.ts';
import { readStoredRevision } from '../../../../src/operator/plan/objects/revision.ts';
import { explainKnownRevision } from '../../../../src/operator/webhook/known-revisions.ts';
import { summarizeRequest } from '../../../../src/operator/webhook/review.ts';
import { drop, EVERYTHING } from '../../../support/webhook-minimum.ts';
import { create, policy, policyObject } from './requests.ts';

const [WEAK, STRONG] = [{ rules: [drop('secrets'), EVERYTHING] }, { rules: [EVERYTHING] }];
const digest = (content: object) => policy(content).content.accepted!.sha256;

interface Case {
  /** The stored revisions of each namespace, oldest first. */
  stored?: Record<string, object[]>;
  /** The content of the policy with the same name in each namespace. */
  current?: Record<string, object>;
  namespace?: string;
  user?: string;
  isNew?: boolean;
  isManagedByKcm?: boolean;
  isUndelivered?: true;
}

const COPY = { isNew: true, isManagedByKcm: true };

test.each<[string, boolean, Case]>([
  ['its namespace has stored it', true, { stored: { fleet: [WEAK] } }],
  ['it was deleted, and its namespace has stored it', true, { stored: { fleet: [WEAK] }, isNew: true }],
  ['an unrelated namespace has stored it', false, { stored: { other: [WEAK, STRONG] } }],
  ['the same commit will revert a sibling', true, { stored: { other: [WEAK] }, current: { other: STRONG } }],
  [
    'the same commit has reverted a sibling',
    true,
    { stored: { other: [WEAK, STRONG] }, current: { other: WEAK } },
  ],
  [
    'a sibling has stored it, but never delivered it',
    false,
    { stored: { other: [WEAK] }, current: { other: STRONG }, isUndelivered: true },
  ],
  ['a sibling got the slip first', false, { stored: { other: [STRONG, WEAK] }, current: { other: WEAK } }],
  ['it is new beside a sibling', false, { stored: { other: [WEAK] }, current: { other: WEAK }, isNew: true }],
  [
    'it is the source of delivered copies',
    true,
    { stored: { other: [WEAK] }, namespace: 'kcm-system', isNew: true },
  ],
  ['it is an exact copy', true, { ...COPY, current: { 'kcm-system': WEAK } }],
  ['it has only the label of a copy', false, { ...COPY, current: { 'kcm-system': STRONG } }],
  ['KCM copies an unreadable source', true, { ...COPY, user: 'system:serviceaccount:kcm-system:kcm' }],
  ['a tenant claims an unreadable source', false, { ...COPY, user: 'system:serviceaccount:fleet:kcm' }],
])('a weaker policy is exempt if %s: %s', (_, isExempt, facts) => {
  const { stored = {}, current = {}, namespace = 'fleet', user, isNew, isManagedByKcm = false } = facts;
  const cache = Object.defineProperty(new ClusterStore(), 'kcmPresent', { value: true });
  for (const [namespace, contents] of Object.entries(stored))
    for (const [createdMs, content] of contents.entries())
      cache.revisions.set({
        ...readStoredRevision({ metadata: { namespace, name: `audit-policy-${digest(content)}` } }),
        createdMs,
        ...(facts.isUndelivered && { isUndelivered: true }),
      });
  for (const [namespace, content] of Object.entries(current))
    cache.policies.set(readClusterAuditPolicy(policyObject(content, { namespace })));
  const request = summarizeRequest({ ...create(policyObject(WEAK)), namespace, user });
  const revision = {
    sha256: digest(WEAK),
    previousSha256: isNew ? undefined : digest(STRONG),
    isManagedByKcm,
  };
  expect(explainKnownRevision(cache, request, revision) !== undefined).toBe(isExempt);
});
