import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startControlPlane } from '../control-plane/start.ts';
import { prepareCore, prepareIntegration } from '../prepare.ts';
import { apiFromKubeconfig } from './api.ts';
import { installControlPlaneCrds } from './control-planes.ts';
import { GO_SETTINGS } from './go-settings.ts';
import { installCrds } from './install-crds.ts';
import { installAdmissionPolicy, installRbac, writeOperatorKubeconfig } from './install-rbac.ts';
import { shared } from './shared.ts';

/**
 * Starts one control plane for all integration test files, and installs the project's CRDs, RBAC and admission policy.
 * If AUDIT_POLICY_TEST_KUBECONFIG is set already, the tests use that server. It only gets the CRDs, and keeps running.
 */
export default async function globalSetup(): Promise<void> {
  await (process.env.AUDIT_POLICY_TEST_PART === 'core' ? prepareCore() : prepareIntegration());
  // After the compilation: these settings are only for the servers, several of which share the cores.
  Object.assign(process.env, GO_SETTINGS);
  let kubeconfig = process.env.AUDIT_POLICY_TEST_KUBECONFIG;
  if (kubeconfig === undefined || kubeconfig === '') {
    shared.controlPlane = await startControlPlane();
    ({ kubeconfig } = shared.controlPlane);
    process.env.AUDIT_POLICY_TEST_KUBECONFIG = kubeconfig;
  }
  try {
    const api = await apiFromKubeconfig(kubeconfig);
    await installCrds(api);
    await installControlPlaneCrds(api);
    await installRbac(api);
    await installAdmissionPolicy(api);
    shared.folder = await mkdtemp(join(tmpdir(), 'audit-policy-test-'));
    process.env.AUDIT_POLICY_TEST_OPERATOR_KUBECONFIG = await writeOperatorKubeconfig(
      api,
      join(shared.folder, 'operator'),
    );
    api.close();
  } catch (error) {
    await shared.controlPlane?.stop();
    throw error;
  }
}
