import { run } from './run.ts';

function patchClass(extraArgs: object[], patches: object[], ...flags: string[]) {
  const templateRef = {
    apiVersion: 'controlplane.cluster.x-k8s.io/v1beta2',
    kind: 'KubeadmControlPlaneTemplate',
    name: 'shop',
  };
  const kubeadmConfigSpec = { clusterConfiguration: { apiServer: { extraArgs } } };
  const items = [
    { ...templateRef, spec: { template: { spec: { kubeadmConfigSpec } } } },
    {
      apiVersion: 'cluster.x-k8s.io/v1beta2',
      kind: 'ClusterClass',
      spec: { controlPlane: { templateRef }, patches },
    },
  ].map((object) => ({ ...object, metadata: { name: 'shop' } }));
  return run(['class-patch', '-f', '-', ...flags], { stdin: JSON.stringify({ kind: 'List', items }) });
}

const EXTENSION = [{ name: 'site', external: { generatePatchesExtension: 'generate.site' } }];

test.each([
  [[], /audit-log-path=-, which sends the log to standard output.*To keep those settings/],
  [['--log-path', '/var/log/audit/a.log'], /audit-log-maxbackup=10.*retention.*To keep those settings/],
])("with %j, a warning names the extension's settings that are overridden", async (flags, warning) => {
  expect((await patchClass([], EXTENSION, ...flags)).err).toMatch(warning);
  expect((await patchClass([], [], ...flags)).err).not.toMatch(warning);
});

test('after following that warning, the patch sets no log flag', async () => {
  const { code, err, out } = await patchClass(
    [{ name: 'audit-log-path', value: '/var/log/audit/a.log' }],
    EXTENSION,
  );
  expect([code, out.includes('audit-log'), err.includes('To keep')]).toEqual([0, false, false]);
});
