import { admitDeletion, type DeletionFacts } from '../../../../src/operator/webhook/deletion.ts';
import { summarizeRequest } from '../../../../src/operator/webhook/review.ts';
import { deployment, policyObject, remove } from './requests.ts';

const REQUEST = summarizeRequest(remove(policyObject({})));
const USED: DeletionFacts = {
  isSynced: true,
  references: [deployment('b'), deployment('a')],
  isNamespaceTerminating: false,
};

test('a policy in use is refused, with the names of its clusters', () => {
  expect(admitDeletion(REQUEST, USED)).toEqual({
    allowed: false,
    code: 403,
    reason: 'Forbidden',
    message:
      'cannot delete ClusterAuditPolicy fleet/baseline: it is still referenced by one or more ClusterDeployments: a, b',
    warnings: [],
  });
});

test('up to ten clusters are named', () => {
  const references = Array.from({ length: 11 }, (_, i) => deployment(`c-${i}`));
  expect(admitDeletion(REQUEST, { ...USED, references }).message).toMatch(/: c-0, .* and 1 more$/);
});

test.each<[string, DeletionFacts]>([
  ['nobody names it', { ...USED, references: [] }],
  [
    'all who name it are being deleted',
    { ...USED, references: [deployment('a', { deletionTimestamp: 'x' })] },
  ],
  ['its namespace is being deleted', { ...USED, isNamespaceTerminating: true }],
])('a policy may be deleted when %s', (_, facts) => {
  expect(admitDeletion(REQUEST, facts)).toEqual({ allowed: true, warnings: [] });
});

test('a cluster that is being deleted is not named', () => {
  const references = [deployment('going', { deletionTimestamp: 'x' }), deployment('stays')];
  expect(admitDeletion(REQUEST, { ...USED, references }).message).toMatch(/ClusterDeployments: stays$/);
});

test('a policy that is already being deleted may be deleted', () => {
  const request = summarizeRequest(remove(policyObject({}, { deletionTimestamp: 'x' })));
  expect(admitDeletion(request, USED)).toEqual({ allowed: true, warnings: [] });
});

test.each<[string, DeletionFacts, string]>([
  ['the cache', { isSynced: false, references: [] }, 'does not watch this namespace, or has not read it yet'],
  ['the namespace', { isSynced: true, references: USED.references }, 'namespace "fleet" could not be read'],
])('without data from %s a policy may be deleted, with a warning', (_, facts, part) => {
  const { allowed, warnings } = admitDeletion(REQUEST, facts);
  expect(allowed).toBe(true);
  expect(warnings).toEqual([expect.stringContaining(part)]);
});
