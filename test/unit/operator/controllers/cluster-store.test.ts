import { ClusterStore } from '../../../../src/operator/controllers/cluster-store.ts';
import { readClusterAuditPolicy } from '../../../../src/operator/plan/objects/audit-policy.ts';
import { readPolicyConfigMap } from '../../../../src/operator/plan/objects/config-map.ts';
import { readClusterAuditReport } from '../../../../src/operator/plan/objects/audit-report.ts';
import { readStoredRevision } from '../../../../src/operator/plan/objects/revision.ts';
import { formatErrors } from '../../../../src/policy/problem.ts';

const meta = (name: string, resourceVersion = '1') => ({ namespace: 'ns', name, uid: 'u', resourceVersion });

test('the cache ignores ConfigMaps whose names do not match the policy ConfigMap naming pattern', () => {
  const { configMaps } = new ClusterStore();
  const read = (name: string, version: string) => readPolicyConfigMap({ metadata: meta(name, version) });
  configMaps.replaceAll([read('c-audit-policy', '1'), read('theirs', '2')], '2');
  configMaps.upsert(read('theirs', '3'));
  configMaps.upsert(read('d-audit-policy', '4'));
  expect(configMaps.keys()).toEqual(['ns/c-audit-policy', 'ns/d-audit-policy']);
});

test("the cache stores only a short summary of an invalid policy's errors", () => {
  const cache = new ClusterStore();
  const rules = Array.from({ length: 5_000 }, () => ({ level: 'Non', usrs: [] }));
  const raw = { metadata: meta('p'), spec: { policy: { rules } } };
  const kept = cache.readPolicy(raw);
  const text = formatErrors(readClusterAuditPolicy(raw).content.problems);
  expect(text).toContain('; and more');
  expect(formatErrors(kept.content.problems)).toBe(text);
  expect(JSON.stringify(kept).length).toBeLessThan(2_000);
  cache.policies.upsert(kept);
  expect(cache.readPolicy({ ...raw, metadata: meta('p', '2') }).content).toBe(kept.content);
});

test('the cache keeps a single parsed copy of identical policies in different namespaces', () => {
  const cache = new ClusterStore();
  const read = (namespace: string, level: string) =>
    cache.readPolicy({
      metadata: { ...meta('p'), namespace },
      spec: { policy: { rules: [{ level }] } },
    }).content.accepted;
  expect(read('b', 'Metadata')).toBe(read('a', 'Metadata'));
  expect(read('c', 'Request')).not.toBe(read('a', 'Metadata'));
});

test('a labelled ControllerRevision with an unrelated name is not treated as a stored revision', () => {
  const cache = new ClusterStore();
  const sha256 = 'ab'.repeat(32);
  for (const name of [`audit-policy-${sha256}`, 'theirs'])
    cache.revisions.upsert(readStoredRevision({ metadata: meta(name) }));
  expect(cache.listStoredRevisions('ns')).toEqual([sha256]);
});

test('a report is cached with an empty status until its status is written', () =>
  expect(readClusterAuditReport({ metadata: meta('c') }).status).toEqual({}));
