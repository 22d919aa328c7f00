import { admitDeletion, type DeletionInput } from '../../../../src/operator/webhook/deletion.ts';
import { summarizeRequest } from '../../../../src/operator/webhook/review.ts';
import { deployment, policyObject, remove } from './requests.ts';

const REQUEST = summarizeRequest(remove(policyObject({})));
const USED: DeletionInput = {
  isSynced: true,
  references: [deployment('b'), deployment('a')],
  isNamespaceTerminating: false,
};

test('deleting a policy that is in use is denied, and the message lists the clusters that use it', () => {
  expect(admitDeletion(REQUEST, USED)).toEqual({
    allowed: false,
    code: 403,
    reason: 'Forbidden',
    message:
      'cannot delete ClusterAuditPolicy fleet/baseline: it is still referenced by one or more ClusterDeployments: a, b',
    warnings: [],
  });
});

test('the denial message lists at most ten clusters', () => {
  const references = Array.from({ length: 11 }, (_, i) => deployment(`c-${i}`));
  expect(admitDeletion(REQUEST, { ...USED, references }).message).toMatch(/: c-0, .* and 1 more$/);
});

test.each<[string, DeletionInput]>([
  ['no cluster references it', { ...USED, references: [] }],
  [
    'every cluster that references it is being deleted',
    { ...USED, references: [deployment('a', { deletionTimestamp: 'x' })] },
  ],
  ['its namespace is being deleted', { ...USED, isNamespaceTerminating: true }],
])('a policy may be deleted when %s', (_, facts) => {
  expect(admitDeletion(REQUEST, facts)).toEqual({ allowed: true, warnings: [] });
});

test('the denial message does not list clusters that are being deleted', () => {
  const references = [deployment('going', { deletionTimestamp: 'x' }), deployment('stays')];
  expect(admitDeletion(REQUEST, { ...USED, references }).message).toMatch(/ClusterDeployments: stays$/);
});

test('a delete request is allowed for a policy that is already terminating', () => {
  const request = summarizeRequest(remove(policyObject({}, { deletionTimestamp: 'x' })));
  expect(admitDeletion(request, USED)).toEqual({ allowed: true, warnings: [] });
});

test.each<[string, DeletionInput, string]>([
  ['the cache', { isSynced: false, references: [] }, 'does not watch this namespace, or has not read it yet'],
  ['the namespace', { isSynced: true, references: USED.references }, 'namespace "fleet" could not be read'],
])('deleting a policy is allowed with a warning if %s is unavailable', (_, facts, part) => {
  const { allowed, warnings } = admitDeletion(REQUEST, facts);
  expect(allowed).toBe(true);
  expect(warnings).toEqual([expect.stringContaining(part)]);
});
