import { dirname } from 'node:path';
import { policy, run, TestFolder } from './run.ts';

const files = new TestFolder();
afterAll(() => files.remove());

const buildObject = (apiVersion: string, kind: string, annotation: string, labels = '') =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  name: a\n  labels: {${labels}}\n  annotations:\n    ${annotation}\n`;
const SERVICE = buildObject('v1', 'Service', 'prometheus.io/scrape: true');

/** The kubeconfig does not exist, so an error about it shows that the files were accepted. */
async function diff(text: string): Promise<string> {
  const file = files.write('diff.yaml', `${text}---\n${policy('p')}`);
  return (await run(['diff', '-f', file, '--kubeconfig', `${files.path}/missing.kubeconfig`])).err;
}

test.each([SERVICE, buildObject('hive.openshift.io/v1', 'ClusterDeployment', 'a: [b]')])(
  'diff -f ignores an unquoted value in a kind that it does not read (%#)',
  async (text) => {
    expect(await diff(text)).toContain('missing.kubeconfig');
  },
);

test.each([
  ['k0rdent.mirantis.com/v1beta1', 'ClusterAuditPolicy', 'auditpolicy.dev/accepted-gaps: [a]', ''],
  ['helm.toolkit.fluxcd.io/v2', 'HelmRelease', 'a: true', ''],
  [
    'controlplane.cluster.x-k8s.io/v1beta2',
    'KubeadmControlPlane',
    'a: 1',
    'auditpolicy.dev/delivery: injection',
  ],
])('diff -f rejects a %s %s with %s', async (apiVersion, kind, annotation, labels) => {
  expect(await diff(buildObject(apiVersion, kind, annotation, labels))).toMatch(
    /diff\.yaml:7.*must be a string/,
  );
});

test('validate fails on a folder without a policy, even if an object has an unquoted value', async () => {
  const folder = dirname(files.write('apps/service.yaml', SERVICE));
  expect(await run(['validate', folder])).toMatchObject({
    code: 2,
    err: expect.stringMatching(/must be a string.*no audit policy found/s) as unknown,
  });
});
