import { resourcePath, buildReference } from '../../cluster-api/kinds.ts';
import { buildMachineSpec, NEVER } from '../../cluster-api/kubeadm.ts';
import { asString, dig } from '../../support/json.ts';
import { pods } from '../../support/kinds.ts';
import type { Cluster, Machine } from './cluster.ts';
import type { Fleet } from './fleet.ts';

/** Cluster problems that keep Cluster API from finishing a rollout. */

/**
 * Puts a pod on a Machine's Node that blocks its drain, and returns a function that deletes the pod. The in-memory API server answers
 * an eviction with 404, which counts as success. So the pod has the label that makes Cluster API wait for its completion instead:
 * https://github.com/kubernetes-sigs/cluster-api/blob/v1.14.2/core/reconcilers/machine/drain/drain.go
 */
export async function blockDrain(
  fleet: Fleet,
  cluster: Cluster,
  { object }: Machine,
): Promise<() => Promise<void>> {
  const nodeName = asString(dig(object, 'status', 'nodeRef', 'name'), 'nodeRef.name');
  const metadata = {
    name: 'backup',
    namespace: 'default',
    labels: { 'cluster.x-k8s.io/drain': 'wait-completed' },
  };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { nodeName } };
  fleet.record(`${cluster.name}: create a pod that blocks the drain of ${nodeName}`);
  await fleet.kubeadm.withWorkloadApi(cluster.name, (api) => api.create(pods('default'), pod));
  return async () => {
    fleet.record(`${cluster.name}: delete the pod`);
    await fleet.kubeadm.withWorkloadApi(cluster.name, (api) => api.delete(pods('default', metadata.name)));
  };
}

/** Returns the chart values of a cluster whose Machines get no host until `setStartup` lets their VM start. */
export async function withholdHosts(fleet: Fleet): Promise<Record<string, unknown>> {
  const template = buildReference('DevMachineTemplate', 'without-host');
  const spec = buildMachineSpec({ vm: NEVER, node: NEVER, apiServer: NEVER });
  await fleet.apply(template.kind, template.name, { template: { spec } });
  return { machineTemplateRef: template };
}

/** Sets how long parts of a Machine take to start. */
export async function setStartup(
  fleet: Fleet,
  { name, object }: Machine,
  durations: Parameters<typeof buildMachineSpec>[0],
): Promise<void> {
  const devMachine = asString(dig(object, 'spec', 'infrastructureRef', 'name'), 'infrastructureRef.name');
  fleet.record(`  Machine ${name} starts after ${JSON.stringify(durations)}`);
  await fleet.api.mergePatch(resourcePath('DevMachine', fleet.namespace, devMachine), {
    spec: buildMachineSpec(durations),
  });
}
