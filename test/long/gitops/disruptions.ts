import assert from 'node:assert/strict';
import { NAMESPACE, RELEASE } from '../../support/chart.ts';
import { isSettled } from '../../support/flux-status.ts';
import * as kinds from '../../support/kinds.ts';
import { type Management, until } from './management.ts';

export async function whileOperatorIsDown({ api }: Management, action: () => Promise<void>): Promise<void> {
  const scale = (replicas: number) =>
    api.mergePatch(kinds.deployments(NAMESPACE, RELEASE), { spec: { replicas } });
  await scale(0);
  await until(async () => assert.ok(!(await api.get(kinds.leases(NAMESPACE, RELEASE))).spec?.holderIdentity));
  await action();
  await scale(2);
}

export async function replaceRelease(m: Management, name: string): Promise<void> {
  await sendRelease(m, name, 'replace');
}

/** Leaves only the Cluster API objects, as in a new management cluster. Flux does not uninstall a suspended release. */
export async function rebuildRelease(m: Management, name: string): Promise<void> {
  await m.api.mergePatch(kinds.helmReleases('fleet', name), { spec: { suspend: true } });
  await m.run(`kubectl delete -n fleet helmrelease/${name}`);
  await m.run(`kubectl delete -n fleet configmap/${name}-audit-policy`);
  await m.run(`kubectl delete -n fleet secrets -l owner=helm,name=${name}`);
  await sendRelease(m, name, 'create');
}

/** Sends the HelmRelease as it is in Git. A replacement fails if a controller updates the status at the same moment. */
function sendRelease(m: Management, name: string, verb: string): Promise<string> {
  return until(() =>
    m.run(`sed 1,/^---/d '${m.repository.dir}/clusters/${name}.yaml' | kubectl ${verb} -f -`),
  );
}

export function waitForDependency(m: Management, name: string): Promise<string> {
  return m.waitForReason(kinds.helmReleases('fleet', name), 'Ready', 'DependencyNotReady');
}

export async function waitUntilApplied(m: Management, names: readonly string[]): Promise<void> {
  for (const name of names) {
    await until(async () => assert.ok(isSettled(await m.api.get(kinds.helmReleases('fleet', name))), name));
    await m.waitForReason(kinds.clusterDeployments('fleet', name), 'ClusterAuditPolicyReady', 'Succeeded');
  }
}
