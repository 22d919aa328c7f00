import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { clusterDeployments } from '../../../support/kinds.ts';
import { formatDocuments } from '../../machines/manifests.ts';
import { until } from '../until.ts';
import type { Platform } from '../without-flux/platform.ts';
import { waitForCondition, waitForRollout } from '../without-flux/steps.ts';
import { CLUSTERS, readConfigs } from './owners.ts';
import { applyPolicy, startInjectedFleet } from './rollout.ts';

const [STAGING, ...PRODUCTION] = CLUSTERS;
/** The platform's roll deadline is one minute. */
const PAST_DEADLINE_MS = 90_000;
const HEAD = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: 'freeze' } };
const FREEZE = [
  {
    ...HEAD,
    kind: 'ValidatingAdmissionPolicy',
    spec: {
      matchConstraints: {
        resourceRules: [
          {
            apiGroups: ['controlplane.cluster.x-k8s.io'],
            apiVersions: ['*'],
            resources: ['kubeadmcontrolplanes'],
            resourceNames: [`${STAGING}-control-plane`],
            operations: ['UPDATE'],
          },
        ],
      },
      validations: [{ expression: 'false', message: 'staging is frozen', reason: 'Forbidden' }],
    },
  },
  {
    ...HEAD,
    kind: 'ValidatingAdmissionPolicyBinding',
    spec: { policyName: 'freeze', validationActions: ['Deny'] },
  },
];

/** A denied write to staging holds production past the roll deadline. After the repair, staging goes first. */
export async function testBlockedFirstWave(p: Platform): Promise<void> {
  await startInjectedFleet(p);
  const [configs, boots] = [await readConfigs(p), p.listBoots().length];
  const probe = (code: number) =>
    until(() =>
      p.run(`kubectl annotate --dry-run=server kubeadmcontrolplane ${STAGING}-control-plane a=b`, code),
    );
  const retry = () =>
    p.run(
      `kubectl annotate --overwrite clusterdeployment ${STAGING} reconcile.fluxcd.io/requestedAt=${Date.now()}`,
    );
  const readProduction = () =>
    Promise.all(PRODUCTION.map((name) => p.api.get(clusterDeployments('default', name))));
  p.files.write('freeze.yaml', formatDocuments(...FREEZE));
  await p.run('kubectl apply -f freeze.yaml');
  await probe(1);

  await applyPolicy(p, [{ level: 'Metadata', users: ['edit'] }, { level: 'Metadata' }]);
  await waitForCondition(p, STAGING, 'Forbidden');
  await sleep(PAST_DEADLINE_MS);
  const waiting = await readProduction();
  await retry();
  assert.match(await p.show('kubectl audit-policy status', 1), /frozen.*paused=true.*change-now=/s);
  assert.deepEqual([await readConfigs(p), await readProduction()], [configs, waiting]);

  await p.run('kubectl delete -f freeze.yaml');
  await probe(0);
  await retry();
  const hash = await waitForRollout(p);
  const [first, ...others] = p.listBoots().slice(boots);
  assert.deepEqual(
    [first, ...others.sort()],
    CLUSTERS.map((name) => `${name} ${hash}`),
  );
}
