// The chart's values files and examples select a delivery path, and leave every safeguard at its default.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { CHART, findOnly } from '../../support/chart.ts';
import { dig } from '../../support/json.ts';
import { readDocuments } from '../../support/read-documents.ts';

const getPath = (path: string) => join(CHART, `values-${path}.yaml`);
const readValues = (path: string) => parse(readFileSync(getPath(path), 'utf8')) as Record<string, unknown>;

const crds = { standaloneClusterDeployment: true };

test.each([
  ['flux', { crds }],
  ['injection', { crds, injection: { enabled: true } }],
  ['cluster-class', { crds, clusterClass: { enabled: true } }],
  ['k0rdent', { kcmRollouts: { enabled: true } }],
])('the file for %s only selects its path', (path, values) => expect(readValues(path)).toEqual(values));

test('the GitOps examples have the settings of their path', async () => {
  const image = expect.anything() as unknown;
  const release = findOnly(await readDocuments('examples/gitops/operator/operator.yaml'), 'HelmRelease');
  expect(dig(release, 'spec', 'values')).toEqual({
    ...readValues('flux'),
    image,
    injection: { enabled: false },
  });
  const [application] = await readDocuments('examples/argo-cd/operator.yaml');
  // The CRD is commented out there, because Argo CD cannot notice that KCM owns it.
  expect(dig(application, 'spec', 'source', 'helm', 'valuesObject')).toEqual({
    ...readValues('cluster-class'),
    image,
    crds: undefined,
  });
});
