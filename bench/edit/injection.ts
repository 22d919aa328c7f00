import { join } from 'node:path';
import { createHelmRelease } from '../../test/support/helm-release.ts';
import { writeOperatorKubeconfig } from '../../test/support/install-rbac.ts';
import type { RequestCount } from '../measure/api-metrics.ts';
import type { Bench } from '../phases/context.ts';

/** Installs the chart with its admission policies, and returns the kubeconfig of the only account that may inject a policy. */
export async function installInjection({ api, controlPlane }: Bench): Promise<string> {
  await createHelmRelease(controlPlane.kubeconfig).install({
    'crds.own': false,
    'crds.k0rdent': 'never',
    'injection.enabled': true,
    'webhook.enabled': false,
  });
  return writeOperatorKubeconfig(api, join(controlPlane.dir, 'operator'));
}

/** With injection, the benchmark patches only the status of control planes, so every other patch is the operator's. */
export function isInjectionWrite({ resource, subresource, verb }: RequestCount): boolean {
  return resource === 'kubeadmcontrolplanes' && subresource === '' && verb === 'PATCH';
}
