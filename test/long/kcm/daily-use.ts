import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { copyAsKcm } from '../../support/kcm-distribution.ts';
import * as kinds from '../../support/kinds.ts';
import { runPrintedCommand } from '../../support/printed-command.ts';
import { until } from './fleet.ts';
import { SYSTEM } from './manager.ts';
import { expectUnchanged, type World } from './world.ts';

/** The steps in which a rollout meets KCM's other features. They use the clusters `f` and `g`. */

const PAIR = ['f', 'g'];

async function commit({ fleet }: World, annotation: string, otherFields = {}, names = PAIR): Promise<void> {
  for (const name of names)
    await fleet.apply(name, {
      annotation,
      otherFields,
      otherAnnotations: { 'auditpolicy.dev/wave': String(PAIR.indexOf(name)) },
    });
}

/** `f` is corrected first and launched later, and `g` gets both edits in one commit. */
export async function launchDraft(w: World): Promise<void> {
  const { api, fleet, history } = w;
  for (const name of ['withdrawn', 'launched']) await fleet.createPolicy(name);
  await commit(w, 'withdrawn', { dryRun: true });
  for (const name of PAIR) await fleet.waitForKcm(name, 'True');
  await commit(w, 'launched', { dryRun: true }, ['f']);
  await commit(w, 'launched');
  await fleet.waitForPolicy('launched', ...PAIR);
  for (const name of PAIR) assert.equal(history.list(name, 'values').length, 1);
  await api.delete(kinds.auditPolicies('fleet', 'withdrawn'));
}

/** Applies the guide's AccessManagement with these names. */
export async function sharePolicies(w: World, names: string[]): Promise<void> {
  const [, manifest] =
    /```yaml\n([^`]*kind: AccessManagement[^`]*)```/.exec(
      readFileSync(join(REPO_ROOT, 'docs/k0rdent.md'), 'utf8'),
    ) ?? [];
  const edited = String(manifest).replace(/names: .*/, `names: [${names.join()}]`);
  await w.run(`kubectl apply -f - <<'EOF'\n${edited}EOF`);
}

/** The hold and the soak time are set before the copy exists. */
export async function distribute(w: World): Promise<void> {
  const { api, fleet } = w;
  const [old, name] = ['baseline-v1', 'baseline-v2'];
  for (const each of [old, name]) await fleet.createPolicy(each, each, SYSTEM);
  const annotateSource = (change: string) =>
    w.run(`kubectl annotate clusterauditpolicy -n ${SYSTEM} ${name} auditpolicy.dev/${change}`);
  await annotateSource('soak=24h');
  await w.run(`kubectl audit-policy hold -n ${SYSTEM} ${name}`);
  await sharePolicies(w, [old, name]);
  const { apiVersion, kind, metadata, spec } = await until(() => api.get(kinds.auditPolicies('fleet', name)));
  assert.equal(metadata.annotations, undefined);
  assert.deepEqual(
    { apiVersion, kind, metadata: { name, labels: metadata.labels }, spec },
    copyAsKcm(await api.get(kinds.auditPolicies(SYSTEM, name))),
  );
  await commit(w, old);
  await fleet.waitForPolicy(old, ...PAIR);

  await expectUnchanged(w, PAIR, ['field'], async () => {
    await commit(w, name);
    await fleet.waitForReason('g', name, 'ChangeHeld');
  });
  await runPrintedCommand(await fleet.waitForReason('f', name, 'ChangeHeld'), 'resume', w.kubeconfig);
  await fleet.waitForPolicy(name, 'f');
  await until(async () => assert.match(await fleet.waitForReason('g', name, 'ChangeQueued'), /is soaking/));

  // No field references the old policy any more, so KCM would allow its deletion.
  await w.planes.setIdle('g');
  await annotateSource('soak-');
  await fleet.waitForReason('g', name, 'RollingOut');
  const paths = [SYSTEM, 'fleet'].map((namespace) => kinds.auditPolicies(namespace, old));
  await fleet.settle();
  for (const path of paths) await assert.rejects(api.delete(path), /needed to revert/);
  await w.planes.setIdle('g', false);
  await fleet.waitForPolicy(name, 'g');
  for (const path of paths) await api.delete(path);
}

/** An idle provider stands for the minutes that a real upgrade takes. */
export async function upgradeFirst(w: World): Promise<void> {
  const { fleet, planes } = w;
  await fleet.createPolicy('with-upgrade');
  await planes.setIdle('f');
  await expectUnchanged(w, ['f'], ['field'], async () => {
    await commit(w, 'with-upgrade', { config: { workersNumber: 1, k0s: { version: 'v1.36.99+k0s.0' } } }, [
      'f',
    ]);
    assert.match(
      await fleet.waitForReason('f', 'with-upgrade', 'ControlPlaneUnwell'),
      /upgrade is in progress/,
    );
  });
  await planes.setIdle('f', false);
  await fleet.waitForPolicy('with-upgrade', 'f');
}

export async function repairDrift(w: World): Promise<void> {
  const patch = 'spec: {k0sConfig: {spec: {api: {extraArgs: {audit-log-path: null}}}}}';
  await w.run(`kubectl patch k0smotroncontrolplane -n fleet g-cp --type=merge -p '${patch}'`);
  const message = await w.fleet.waitForReason('g', 'baseline-v2', 'NothingRecorded');
  assert.match(message, /autoscaler/);
  assert.doesNotMatch(message, /in Git/);
  // The edit must reach the pods, so that the repair has to replace them.
  await w.planes.step('g');
  await runPrintedCommand(message, 'driftDetection', w.kubeconfig);
  await w.fleet.waitForPolicy('baseline-v2', 'g');
}
