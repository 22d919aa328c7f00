import { readFileSync } from 'node:fs';
import { cp, readdir, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { stringify } from 'yaml';
import { fetchUpstreamCrds } from '../../control-plane/crds.ts';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { kustomizeBuild, manifestPath, type Manifest } from '../../support/chart.ts';
import { installControlPlaneCrds } from '../../support/control-planes.ts';
import { eventually } from '../../support/eventually.ts';
import { METADATA_RULES, NONE_FOR_BOB, REQUEST_RULES } from '../../support/fleet.ts';
import { evaluateHealth } from '../../support/flux-health.ts';
import { isSettled } from '../../support/flux-status.ts';
import { installCrdFiles, installCrds } from '../../support/install-crds.ts';
import { installRbac, writeOperatorKubeconfig } from '../../support/install-rbac.ts';
import { asArray, asString, dig } from '../../support/json.ts';
import { startKcm, type RunningKcm } from '../../support/kcm-stand-in.ts';
import { auditPolicies, auditReports, helmReleases, namespaces } from '../../support/kinds.ts';
import { readDocuments } from '../../support/read-documents.ts';
import { Reader } from '../../support/reader.ts';
import * as steps from '../../support/rollout-steps.ts';
import { Scenario } from '../../support/scenario.ts';

/**
 * Runs examples/gitops-kcm and the snippets of docs/gitops.md. kustomize, kubectl and Flux's expression evaluator are
 * real. `syncWaves` stands in for kustomize-controller.
 */

const { METADATA: OLD, WITHOUT_BOB: GOOD, REQUEST: BAD } = steps;
const EXAMPLE = join(REPO_ROOT, 'examples/gitops-kcm');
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
  let repository: string;

  beforeAll(async () => {
    controlPlane = await startControlPlane();
    const api = await apiFromKubeconfig(controlPlane.kubeconfig);
    await Promise.all([
      installCrds(api, 'kcm'),
      installControlPlaneCrds(api),
      installRbac(api),
      installCrdFiles(api, [
        join(REPO_ROOT, 'config/crd/auditpolicy.dev_clusterauditreports.yaml'),
        ...(await fetchUpstreamCrds(join(REPO_ROOT, 'test/crds-flux.lock'))),
      ]),
    ]);
    for (const name of ['fleet', 'flux-system'])
      await api.create(namespaces(), { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    const kubeconfig = await writeOperatorKubeconfig(api, join(controlPlane.dir, 'operator'));
    s = Scenario.adopt(api, 'fleet', { kubeconfig, settings: POLL });
    kcm = startKcm(api, { namespace: 'fleet' });
    for (const name of CLUSTERS) await steps.getControlPlanes(s).create(name, KIND, 3);
    repository = join(controlPlane.dir, 'repository');
    await cp(EXAMPLE, repository, { recursive: true });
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

  describe('the Flux example', () => {
    let waves: Manifest[];

    async function apply(objects: Manifest[]): Promise<void> {
      const options = {
        fieldManager: 'kustomize-controller',
        force: true,
        fieldValidation: 'Strict',
      } as const;
      for (const object of objects) await s.api.apply(manifestPath(object), object, options);
    }

    const build = (folder: string) => kustomizeBuild(relative(REPO_ROOT, folder));
    const readPath = (object: unknown) => join(repository, asString(dig(object, 'spec', 'path'), 'path'));

    /** Edits only waves/policy.yaml, and reconciles the Kustomization `audit-waves`. */
    async function push(name: string, rules: unknown): Promise<void> {
      const [policy] = await readDocuments(join(EXAMPLE, 'waves/policy.yaml'));
      const edited = {
        ...policy,
        metadata: { ...(policy?.metadata as object), name },
        spec: { policy: { rules } },
      };
      await writeFile(join(repository, 'waves/policy.yaml'), stringify(edited));
      const sync = await readDocuments(join(repository, 'flux/sync.yaml'));
      const objects = await build(readPath(sync[0]));
      await apply([...sync, ...objects]);
      waves = objects.filter(({ kind }) => kind === 'Kustomization');
    }

    /** Generates a kustomization.yaml with the wave's patches, as Flux does, and applies the result. */
    async function applyWave(wave: Manifest | undefined): Promise<void> {
      const folder = readPath(wave);
      const resources = (await readdir(folder)).filter((file) => file.startsWith('edge-'));
      const patches = dig(wave, 'spec', 'patches');
      await writeFile(join(folder, 'kustomization.yaml'), stringify({ resources, patches }));
      await apply(await build(folder));
    }

    const checkHealth = (wave: Manifest | undefined) =>
      Promise.all(
        asArray(dig(wave, 'spec', 'healthChecks'), 'healthChecks').map(async (check) => {
          const { namespace, name, ...type } = check as Record<string, string>;
          return evaluateHealth(
            wave?.spec,
            await s.api.get(manifestPath({ ...type, metadata: { namespace, name } })),
          );
        }),
      );

    /** Applies each wave whose dependencies are ready, and waits for its health checks. Returns the ready waves. */
    async function syncWaves(): Promise<unknown[]> {
      const ready: unknown[] = ['audit-waves'];
      for (const wave of waves) {
        const dependencies = asArray(dig(wave, 'spec', 'dependsOn'), 'dependsOn');
        if (!dependencies.every((each) => ready.includes(dig(each, 'name')))) continue;
        await applyWave(wave);
        const results = await eventually(async () => {
          await rollNodes();
          const found = await checkHealth(wave);
          expect(found).not.toContain('InProgress');
          return found;
        });
        if (!results.includes('Failed')) ready.push(dig(wave, 'metadata', 'name'));
      }
      return ready.slice(1);
    }

    test('the first sync delivers the policy to all clusters', async () => {
      await push('baseline-v1', METADATA_RULES);
      expect(await syncWaves()).toEqual(['wave-1', 'wave-2']);
      expect(await readHashes()).toEqual([OLD, OLD, OLD]);
    });

    test('editing a policy without renaming it is rejected', async () => {
      await expect(push('baseline-v1', NONE_FOR_BOB)).rejects.toThrow('Spec is immutable');
    });

    test('a rollout wave waits while the report still shows success for the old policy, and while the nodes are out of date', async () => {
      await push('baseline-v2', NONE_FOR_BOB);
      await expectReason('edge-1', 'Succeeded');
      expect(await checkHealth(waves[0])).toEqual(['InProgress']);
      await applyWave(waves[0]);
      await expectReason('edge-1', 'RollingOut');
      expect(await checkHealth(waves[0])).toEqual(['InProgress']);
    });

    test('a good policy reaches all clusters', async () => {
      expect(await syncWaves()).toEqual(['wave-1', 'wave-2']);
      expect(await readHashes()).toEqual([GOOD, GOOD, GOOD]);
    });

    test('a bad policy reaches exactly one cluster', async () => {
      await push('baseline-v3', REQUEST_RULES);
      await applyWave(waves[0]);
      await failCanary();
      expect(await syncWaves()).toEqual([]);
      expect(await readHashes()).toEqual([BAD, GOOD, GOOD]);
    });

    test("a revert reaches the broken cluster, and the earlier failure does not cause that cluster's wave to fail", async () => {
      await push('baseline-v2', NONE_FOR_BOB);
      expect(await checkHealth(waves[0])).toEqual(['InProgress']);
      expect(await syncWaves()).toEqual(['wave-1', 'wave-2']);
      expect(await readHashes()).toEqual([GOOD, GOOD, GOOD]);
    });

    test('a report without a policy counts as in progress, not as an error', async () => {
      const report = await readReport('edge-1');
      const status = { ...report.status, policy: undefined };
      expect(await evaluateHealth(waves[0]?.spec, { ...report, status })).toBe('InProgress');
    });

    test('a cluster stays in progress if the state of its nodes cannot be determined', async () => {
      await s.fleet.createDeployment('unobserved', { auditPolicy: 'baseline-v2' });
      await s.waitForHash('unobserved', GOOD);
      await s.flux.settle('fleet', 'unobserved');
      await expectReason('unobserved', 'Unconfirmed');
      expect(await evaluateHealth(waves[0]?.spec, await readReport('unobserved'))).toBe('InProgress');
    });
  });

  describe('the kubectl loop', () => {
    const variables = readSnippet('docs/gitops.md', 'policy=');
    const loop = readSnippet('docs/gitops.md', 'for cluster');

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
