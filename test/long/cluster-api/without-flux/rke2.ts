import assert from 'node:assert/strict';
import { readControlPlane } from '../../../../src/operator/plan/objects/control-plane.ts';
import { installCrdFiles } from '../../../support/install-crds.ts';
import { dig } from '../../../support/json.ts';
import { crds } from '../../../support/kinds.ts';
import { until } from '../until.ts';
import type { Platform } from './platform.ts';

const GROUP = 'controlplane.cluster.x-k8s.io';
const LOG = '/var/lib/rancher/rke2/server/logs/audit.log';

/** Follows the generated patch as far as the spec of an RKE2ControlPlane. The template's CRD is a stand-in without a schema. */
export async function patchRke2Class(p: Platform): Promise<void> {
  const { api, files } = p;
  const labels = { 'cluster.x-k8s.io/v1beta2': 'v1beta2' };
  const [crd] = await installCrdFiles(api, [`test/crds/control-planes/${GROUP}_rke2controlplanes.yaml`]);
  await api.mergePatch(crds(crd), { metadata: { labels } });
  const names = { kind: 'RKE2ControlPlaneTemplate', plural: 'rke2controlplanetemplates' };
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  await api.create(crds(), {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${names.plural}.${GROUP}`, labels },
    spec: {
      group: GROUP,
      scope: 'Namespaced',
      names,
      versions: [{ name: 'v1beta2', served: true, storage: true, schema }],
    },
  });
  const manifests = `${files.read('class.yaml').replace(/ {2}patches:.*/s, '')}---\n${files.read('edge-1.yaml')}`;
  files.write(
    'rke2/all.yaml',
    manifests
      .replaceAll('KubeadmControlPlane', 'RKE2ControlPlane')
      .replaceAll(/standard|edge-1/g, 'rke2')
      .replace(
        /kubeadmConfigSpec:.*?\n---/s,
        '{rolloutStrategy: {type: RollingUpdate}, serverConfig: {cni: calico}}\n---',
      )
      .replace(/version: v[\d.]+/, '$&+rke2r1'),
  );
  await until(() => p.run('kubectl apply -f rke2'));
  await p.run(
    `kubectl audit-policy class-patch rke2 --patch --log-path ${LOG} | kubectl patch clusterclass rke2 --type=json --patch-file=/dev/stdin`,
  );
  await until(async () => {
    const [controlPlane] = await api.list(`/apis/${GROUP}/v1beta2/namespaces/default/rke2controlplanes`);
    const { hasBackend, hasPolicyFile, policyFile = '' } = readControlPlane(controlPlane);
    assert.ok(hasBackend && hasPolicyFile && policyFile.startsWith('/etc/rancher/rke2/audit/'));
    const { annotations } = (await p.getCluster('rke2')).metadata;
    assert.equal(
      atob(String(dig(controlPlane, 'spec', 'files', 0, 'content'))),
      annotations?.['auditpolicy.dev/content'],
    );
    assert.equal(dig(controlPlane, 'spec', 'serverConfig', 'cni'), 'calico');
  });
  await p.run('kubectl delete clusterdeployment rke2');
  // Without its provider, this cluster never starts. It keeps its policy, so `status` fails until the cluster is exempt.
  assert.match(await p.run('kubectl audit-policy status', 1), /Needs you: no ClusterDeployment/);
  await p.run('kubectl annotate cluster rke2 auditpolicy.dev/default=false');
}
