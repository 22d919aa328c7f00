import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { installKubeadmCrd } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { deploymentManifest, METADATA_RULES, NONE_FOR_BOB, REQUEST_RULES } from '../../support/fleet.ts';
import { evaluateHealth } from '../../support/flux-health.ts';
import { isSettled } from '../../support/flux-status.ts';
import { installCrdFiles, installCrds } from '../../support/install-crds.ts';
import { installRbac, writeOperatorKubeconfig } from '../../support/install-rbac.ts';
import { asString, dig } from '../../support/json.ts';
import { startKcm, type RunningKcm } from '../../support/kcm-stand-in.ts';
import {
  auditPolicies,
  auditReports,
  clusterDeployments,
  helmReleases,
  namespaces,
} from '../../support/kinds.ts';
import { readDocuments } from '../../support/read-documents.ts';
import { Reader } from '../../support/reader.ts';
import * as steps from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';

/** Runs the rollouts that users stage themselves, and their health checks. kubectl and Flux's expression evaluator are real. */

const { METADATA: OLD, WITHOUT_BOB: GOOD, REQUEST: BAD } = steps;
const WAVE = readFileSync(join(REPO_ROOT, 'test/fixtures/wave-kustomization.yaml'), 'utf8');
const CLUSTERS = ['edge-1', 'edge-2', 'edge-3'];
const KIND = 'KubeadmControlPlane';
const POLL = { pollIntervalMs: 200 };

let s: Scenario;

/** Returns the code block of a page that starts with this text. */
function readSnippet(page: string, start: string): string {
  const blocks = readFileSync(join(REPO_ROOT, page), 'utf8').matchAll(/^```\w+\n(.*?)^```/gms);
  return asString([...blocks].find(([, block]) => block?.startsWith(start))?.[1], `${page}: ${start}`);
}

describe('alongside KCM', () => {
  let controlPlane: ControlPlane;
  let kcm: RunningKcm;

  beforeAll(async () => {
    controlPlane = await startControlPlane();
    const api = await apiFromKubeconfig(controlPlane.kubeconfig);
    await Promise.all([
      installCrds(api, 'kcm'),
      installKubeadmCrd(api),
      installRbac(api),
      installCrdFiles(api, [join(REPO_ROOT, 'config/crd/auditpolicy.dev_clusterauditreports.yaml')]),
    ]);
    await api.create(namespaces(), { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'fleet' } });
    const kubeconfig = await writeOperatorKubeconfig(api, join(controlPlane.dir, 'operator'));
    s = Scenario.adopt(api, 'fleet', { kubeconfig, settings: POLL });
    kcm = startKcm(api, { namespace: 'fleet' });
    for (const name of CLUSTERS) await steps.getControlPlanes(s).create(name, KIND, 3);
    for (const [index, rules] of [METADATA_RULES, NONE_FOR_BOB, REQUEST_RULES].entries())
      await s.fleet.createPolicy(`baseline-v${index + 1}`, rules);
  });

  afterAll(async () => {
    await kcm.stop();
    await s.stop();
    await controlPlane.stop();
  });

  const readHashes = () => Promise.all(CLUSTERS.map((name) => s.hash(name)));
  const readReport = (name: string) => s.api.get(auditReports('fleet', name));

  /** Simulates helm-controller and the provider for all changed values. A node with the bad revision dies. */
  async function rollNodes(): Promise<void> {
    const planes = steps.getControlPlanes(s);
    for (const release of await s.api.list(helmReleases('fleet'))) {
      const { name } = release.metadata;
      if (isSettled(release)) continue;
      const hash = dig(release, 'spec', 'values', 'audit', 'policyRef', 'hash');
      await planes.followValues(name, KIND, release);
      await s.flux.settle('fleet', name);
      await (hash === BAD
        ? planes.step(name, { isBad: (each) => each === BAD })
        : planes.setRolledOut(name, KIND, true));
    }
  }

  /** Shortens the rollout deadline only after the node has failed, so that a healthy rollout never races against it. */
  async function failCanary(): Promise<void> {
    await s.waitForHash('edge-1', BAD);
    await rollNodes();
    await s.restartOperator({ settings: { ...POLL, rollDeadlineMs: 300 } });
    await expectReason('edge-1', 'RolloutFailed');
    await s.restartOperator();
  }

  const expectReason = (name: string, reason: string) =>
    eventually(async () =>
      expect(dig(await readReport(name), 'status', 'conditions')).toContainEqual(
        expect.objectContaining({ type: 'RolledOut', reason }),
      ),
    );

  describe('a copy of the earlier example, with one Kustomization per wave', () => {
    const checkHealth = async (name: string, policy: string) =>
      evaluateHealth(dig(parse(WAVE.replaceAll('POLICY', policy)), 'spec'), await readReport(name));
    const apply = (name: string, auditPolicy: string) =>
      s.api.apply(clusterDeployments('fleet', name), deploymentManifest(name, { auditPolicy }), {
        fieldManager: 'kustomize-controller',
      });

    async function rollOut(names: string[], policy: string): Promise<void> {
      for (const name of names) await apply(name, policy);
      await eventually(async () => {
        await rollNodes();
        for (const name of names) expect(await checkHealth(name, policy)).toBe('Current');
      });
    }

    test('a wave is ready only when its nodes run the new policy', async () => {
      await rollOut(CLUSTERS, 'baseline-v1');
      expect(await checkHealth('edge-1', 'baseline-v2')).toBe('InProgress');
      await apply('edge-1', 'baseline-v2');
      await expectReason('edge-1', 'RollingOut');
      expect(await checkHealth('edge-1', 'baseline-v2')).toBe('InProgress');
      await rollOut(CLUSTERS, 'baseline-v2');
      expect(await readHashes()).toEqual([GOOD, GOOD, GOOD]);
    });

    test('a bad policy fails its wave until the revert', async () => {
      await apply('edge-1', 'baseline-v3');
      await failCanary();
      expect(await checkHealth('edge-1', 'baseline-v3')).toBe('Failed');
      expect(await checkHealth('edge-1', 'baseline-v2')).toBe('InProgress');
      await rollOut(['edge-1'], 'baseline-v2');
      expect(await readHashes()).toEqual([GOOD, GOOD, GOOD]);
    });

    test('a cluster stays in progress if the state of its nodes cannot be determined', async () => {
      await apply('unobserved', 'baseline-v2');
      await s.waitForHash('unobserved', GOOD);
      await s.flux.settle('fleet', 'unobserved');
      await expectReason('unobserved', 'Unconfirmed');
      expect(await checkHealth('unobserved', 'baseline-v2')).toBe('InProgress');
    });
  });

  describe('the kubectl loop', () => {
    const variables = readSnippet('docs/reference/kcm.md', 'policy=');
    const loop = readSnippet('docs/reference/kcm.md', 'for cluster');

    /** Runs a script while the provider replaces nodes, and returns its output. */
    async function run(script: string): Promise<string> {
      const reader = await Reader.start(controlPlane.kubeconfig);
      let out: string | undefined;
      const running = reader.run(script).then((answer) => (out = answer.out));
      await eventually(async () => {
        await rollNodes();
        expect(out).toBeDefined();
      });
      await reader.stop();
      return running;
    }

    test('a good policy reaches all clusters', async () => {
      const out = await run(variables.replace('baseline-v2', 'baseline-v1') + loop);
      expect(out).not.toContain('error');
      expect(await readHashes()).toEqual([OLD, OLD, OLD]);
      for (const name of CLUSTERS)
        expect(await readReport(name)).toHaveProperty('status.conditions.1.status', 'True');
    });

    test('a bad policy reaches exactly one cluster', async () => {
      const out = await run(variables.replace('baseline-v2', 'baseline-v3') + loop.replace('=30m', '=2s'));
      expect(out).toMatch(/timed out waiting for the condition on clusterauditreports\/edge-1\n$/);
      await failCanary();
      expect(await readHashes()).toEqual([BAD, OLD, OLD]);
    });

    test('with the cluster list from docs/minimum.md, a cluster without a report gets its first policy', async () => {
      await s.fleet.createPolicy('baseline');
      for (const name of ['unaudited', 'opted-out']) {
        await steps.getControlPlanes(s).create(name, KIND, 3);
        await s.fleet.createDeployment(name);
      }
      await steps.annotate(s, 'opted-out', 'default', 'false');
      await eventually(() => s.fleet.release('unaudited'));
      await rollNodes();
      const out = await run(readSnippet('docs/minimum.md', 'policy=') + loop);
      expect(out.match(/\S+(?= patched)/g)).toEqual(['clusterdeployment.k0rdent.mirantis.com/unaudited']);
      expect(await readReport('unaudited')).toHaveProperty('status.conditions.1.status', 'True');
    });
  });
});

describe('without KCM', () => {
  beforeAll(async () => {
    s = await Scenario.startWithoutFlux('health', { countIntervalMs: 200, settings: POLL });
  });
  afterAll(() => s.stop());

  test("the documented health check follows the policy's rollout", async () => {
    const spec = (await readDocuments(join(REPO_ROOT, 'examples/gitops/flux/sync.yaml'))).at(-1)?.spec;
    const check = async () => evaluateHealth(spec, await s.api.get(auditPolicies(s.namespace, 'p')));
    expect(await evaluateHealth(spec, await s.fleet.createPolicy('p'))).toBe('InProgress');
    await eventually(async () =>
      expect(JSON.stringify(await s.api.get(auditPolicies(s.namespace, 'p')))).toContain('NoClusters'),
    );
    expect(await check()).toBe('InProgress');
    await steps.install(s, 'c');
    await eventually(async () => expect(await check()).toBe('Current'));
    await s.fleet.editPolicy('p', REQUEST_RULES);
    expect(await check()).toBe('InProgress');
    await s.waitForHash('c', BAD);
    await steps.apply(s, 'c', BAD);
    await steps.getControlPlanes(s).step('c', { isBad: (hash) => hash === BAD });
    await s.restartOperator({ settings: { ...POLL, rollDeadlineMs: 300 } });
    await eventually(async () => expect(await check()).toBe('Failed'));
  });
});
