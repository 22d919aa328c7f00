import assert from 'node:assert/strict';
import * as kinds from '../../support/kinds.ts';
import { extractAcceptance } from '../acceptance.ts';
import { sharePolicies } from './daily-use.ts';
import { until } from './fleet.ts';
import { API_VERSION, SYSTEM } from './manager.ts';
import { restoreByRunbook } from './restore.ts';
import { ALL, annotate, expectUnchanged, type World } from './world.ts';

/**
 * The steps with a gap. KCM distributes the policy `shared`. The policy `own` has the same rules, and never accepts the gap. Neither
 * has a staging cluster, so both name their own canary wave.
 */

const DENIAL = /denied the request: rule 1 drops access to secrets, .*kubectl exec/;

export async function acceptGap(w: World): Promise<void> {
  const denial = await applyGap(w, SYSTEM, 'shared').catch(String);
  assert.match(denial, DENIAL);
  assert.equal(await w.api.find(kinds.auditPolicies(SYSTEM, 'shared')), undefined);
  await applyGap(w, SYSTEM, 'shared', extractAcceptance(denial));
  await sharePolicies(w, ['shared']);
  const copy = await until(() => w.api.get(kinds.auditPolicies('fleet', 'shared')));
  assert.equal(copy.metadata.annotations, undefined);
  await assert.rejects(applyGap(w, 'fleet', 'own'), DENIAL);
  await deliver(w, 'shared', 'd');
}

export async function revertToGap(w: World): Promise<void> {
  const withGap = w.history.list('d', 'data').at(-1);
  await deliver(w, 'v3', 'd');
  assert.match(await applyGap(w, 'fleet', 'own'), /restores the stored revision/);
  await deliver(w, 'own', 'd');
  assert.equal(w.history.list('d', 'data').at(-1), withGap);
}

export async function restoreGap(w: World): Promise<void> {
  await expectUnchanged(w, ALL, ['field', 'values', 'data'], async () => {
    await restoreByRunbook(w);
    for (const name of ['shared', 'own']) {
      const { metadata } = await w.api.get(kinds.auditPolicies('fleet', name));
      assert.ok(metadata.labels?.['velero.io/restore-name'], `${name} was not restored`);
    }
    // The sync from Git starts again, and the new installation enforces lint too.
    await applyGap(w, 'fleet', 'own');
    await assert.rejects(applyGap(w, 'default', 'own'), DENIAL);
    await w.fleet.waitForPolicy('own', 'd');
  });
  await deliver(w, 'shared', 'c');
  await deliver(w, 'v3', 'c', 'd');
}

function applyGap(w: World, namespace: string, name: string, annotation = ''): Promise<string> {
  return w.run(`kubectl apply --server-side -f - <<'EOF'
apiVersion: ${API_VERSION}
kind: ClusterAuditPolicy
metadata: {name: ${name}, namespace: ${namespace}, annotations: {auditpolicy.dev/canary-wave: '1', ${annotation}}}
spec: {policy: {rules: [{level: None, users: [ci]}, {level: Metadata}]}}
EOF`);
}

async function deliver(w: World, policy: string, ...names: string[]): Promise<void> {
  await annotate(w, policy, names);
  await w.fleet.waitForPolicy(policy, ...names);
}
