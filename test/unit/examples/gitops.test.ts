import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { readExample } from '../../support/checkout-chart.ts';
import { readDependencySnippet } from '../../support/dependency-snippet.ts';
import { asArray, asString, dig } from '../../support/json.ts';

const ROOT = 'examples/gitops';

const read = (path: string): unknown[] =>
  parseAllDocuments(readExample(path)).map((document) => document.toJS() as unknown);
const findByKind = (kind: string): unknown[] =>
  globSync(`${ROOT}/**/*.yaml`)
    .flatMap(read)
    .filter((object) => dig(object, 'kind') === kind);
const getName = (object: unknown): string => asString(dig(object, 'metadata', 'name'), 'metadata.name');

test('Flux applies the operator, the policies and the clusters, in that order', () => {
  let waiting = read(join(ROOT, 'flux/sync.yaml'));
  const ready = new Set<string>();
  const order: string[] = [];
  while (waiting.length > 0) {
    const isNext = (object: unknown): boolean =>
      asArray(dig(object, 'spec', 'dependsOn') ?? [], 'dependsOn').every((other) =>
        ready.has(asString(dig(other, 'name'), 'name')),
      );
    const next = waiting.filter(isNext);
    // Exactly one object is next. None would mean a cycle in `dependsOn`, or a name that does not exist.
    expect(next).toHaveLength(1);
    order.push(...next.map((object) => asString(dig(object, 'spec', 'path'), 'path')));
    for (const object of next) ready.add(getName(object));
    waiting = waiting.filter((object) => !next.includes(object));
  }
  expect(order).toEqual(['./operator', './policies', './clusters', './rollout']);
  for (const path of order) expect(existsSync(join(ROOT, path, 'kustomization.yaml'))).toBe(true);
});

test.each(globSync(`${ROOT}/*/kustomization.yaml`))('%s lists every file in its folder', (path) => {
  const files = globSync(`${dirname(path)}/*.yaml`).map((file) => basename(file));
  const listed = asArray(dig(read(path)[0], 'resources'), 'resources');
  expect([...listed, 'kustomization.yaml'].toSorted()).toEqual(files.toSorted());
});

test('each cluster references an existing policy and an existing chart', () => {
  const policies = findByKind('ClusterAuditPolicy').map(getName);
  const named = findByKind('ClusterDeployment').map((cluster) => dig(cluster, 'spec', 'auditPolicy'));
  expect(named).not.toEqual([]);
  expect(policies).toEqual(expect.arrayContaining(named));
  for (const release of findByKind('HelmRelease')) {
    const chart = asString(dig(release, 'spec', 'chart', 'spec', 'chart'), 'chart');
    expect(existsSync(join(chart, 'Chart.yaml'))).toBe(true);
  }
});

test.each([`${ROOT}/clusters/edge-1.yaml`, 'docs/quick-start/cluster-api.md'])("%s has the guide's dependsOn entry", (path) => {
  const normalize = (text: string) => text.replace(/#.*/g, '').replace(/\s+/g, ' ');
  expect(normalize(readFileSync(path, 'utf8'))).toContain(normalize(readDependencySnippet('docs/flux.md', 'edge-1')));
});
