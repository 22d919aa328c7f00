import assert from 'node:assert/strict';
import { RELEASE } from '../../support/chart.ts';
import { installCrds } from '../../support/install-crds.ts';
import { startKcm } from '../../support/kcm-stand-in.ts';
import * as kinds from '../../support/kinds.ts';
import { until } from '../gitops/management.ts';
import { forceMistake, installOperator, setValues, type Management } from './management.ts';

const POLICY_CRD = kinds.crds('clusterauditpolicies.k0rdent.mirantis.com');
const CHECK = 'kubectl audit-policy check';

/** The chart and a forced sync beside KCM. No control plane runs, because the clusters' template has no chart. */
export async function runBesideKcm(m: Management): Promise<void> {
  await installCrds(m.api, 'kcm');
  const kcm = startKcm(m.api, { namespace: 'fleet', intervalMs: 500 });
  try {
    for (const step of [install, forceTypos, repairReplacedCrd, turnOffRollouts]) {
      console.log(step.name);
      await step(m);
      assert.deepEqual(m.history.list('edge-1', 'field'), ['baseline-v1']);
    }
  } finally {
    await kcm.stop();
  }
}

async function install(m: Management): Promise<void> {
  const { repository } = m.fleet;
  const { spec } = await m.api.get(POLICY_CRD);
  await installOperator(m, { kcmRollouts: { enabled: true }, manager: { log: 'disposable' } });
  assert.deepEqual((await m.api.get(POLICY_CRD)).spec, spec);
  repository.copyFromProject('examples/gitops-kcm/fleet', 'fleet');
  repository.edit('fleet/edge-1.yaml', / +auditpolicy.dev\/policy: (\S+)\n(.*)/s, '$2  auditPolicy: $1\n');
  await m.fleet.create();
  await m.fleet.push();
  await until(async () => assert.equal((await m.api.list(kinds.helmReleases('fleet'))).length, 3));
}

async function forceTypos(m: Management): Promise<void> {
  await forceMistake(
    m,
    /denied the request.*Sat 22-04/,
    'fleet/edge-2.yaml',
    /wave: .*/,
    'window: Sat 22-04',
  );
  const optIn = '$1    auditpolicy.dev/audit-policy: baseline-v1\n$2';
  const reference = /(annotations:\n)(.*) {2}auditPolicy: .*/s;
  await forceMistake(m, /keep-reference/, 'fleet/edge-1.yaml', reference, optIn);
  // With the opt-out, the misspelled opt-in reaches the webhook.
  const optedOut = optIn.replace('$2', "    auditpolicy.dev/default: 'false'\n$2");
  await forceMistake(m, /audit-policy.* is unknown/, 'fleet/edge-1.yaml', reference, optedOut);
}

/** `always` does what the default of earlier charts did. Returning to the default must not prune the CRD, and the policies with it. */
async function repairReplacedCrd(m: Management): Promise<void> {
  const readPolicy = async () => (await m.api.get(kinds.auditPolicies('fleet', 'baseline-v1'))).metadata.uid;
  const before = await readPolicy();
  await setValues(m, { crds: { k0rdent: 'always' }, check: { enabled: false } });
  await m.operator.push();
  assert.match(await m.run(CHECK, 1), /has replaced KCM's/);
  await setValues(m, { crds: null });
  await m.operator.push();
  assert.match(await m.operator.sync({ prune: true }), /^Succeeded/);
  await installCrds(m.api, 'kcm');
  await until(() => m.run(CHECK));
  assert.equal(await readPolicy(), before);
}

async function turnOffRollouts(m: Management): Promise<void> {
  const { api, fleet, operator } = m;
  await setValues(m, { kcmRollouts: null });
  await operator.push();
  await until(async () =>
    assert.equal(await api.find(kinds.admissionPolicies(`${RELEASE}-clusterdeployments`)), undefined),
  );
  await operator.waitForStatus('sync.status', /Synced/);
  await api.mergePatch(operator.path, {
    metadata: { finalizers: ['resources-finalizer.argocd.argoproj.io'] },
  });
  await m.run(`kubectl delete application -n argocd ${RELEASE} --timeout=150s`);
  fleet.repository.write(
    'fleet/new.yaml',
    fleet.repository.read('fleet/edge-3.yaml').replace('edge-3', 'new'),
  );
  await fleet.push();
  assert.deepEqual(m.history.list('new', 'field'), ['baseline-v1']);
}
