import assert from 'node:assert/strict';
import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import { startControlPlane, type ControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig, type Api } from '../api.ts';
import { ControlPlanes, installKubeadmCrd } from '../control-planes.ts';
import { eventually } from '../eventually.ts';
import { deploymentManifest, DISPOSABLE_LOG, fleet, METADATA_RULES, REQUEST_RULES } from '../fleet.ts';
import { createFluxStandIn } from '../flux-stand-in.ts';
import {
  INJECTED,
  INJECTION_LABELS,
  kubeadmControlPlanes,
  startInjectionServer,
} from '../injection-server.ts';
import { installCrdFiles, installCrds } from '../install-crds.ts';
import { installRbac, writeOperatorKubeconfig } from '../install-rbac.ts';
import { installKcmRollouts } from '../install-rollouts-through-kcm.ts';
import { asArray, dig } from '../json.ts';
import { startKcm, type RunningKcm } from '../kcm-stand-in.ts';
import { auditReports, clusterDeployments, controllerRevisions, namespaces } from '../kinds.ts';
import { OperatorProcess, type BuiltProgram } from '../operator-process.ts';
import { METADATA as GOOD, REQUEST as BAD } from '../rollout-steps.ts';

export const DELIVERY_PATHS = ['flux', 'injection', 'kcm'] as const;
export type DeliveryPath = (typeof DELIVERY_PATHS)[number];
export const FLEET = 'fleet';

const KIND = 'KubeadmControlPlane';
const CLUSTERS = ['canary', 'next'];

/** An API server with the clusters `canary` and `next` on one delivery path. An edit breaks `canary`, and is halted. */
export class HaltedFleet {
  readonly path: DeliveryPath;
  readonly server: ControlPlane;
  readonly api: Api;
  /** The operator's kubeconfig. */
  readonly kubeconfig: string;
  readonly #planes: ControlPlanes;
  #kcm: RunningKcm | undefined;

  private constructor(path: DeliveryPath, server: ControlPlane, api: Api, kubeconfig: string) {
    this.path = path;
    this.server = server;
    this.api = api;
    this.kubeconfig = kubeconfig;
    this.#planes = new ControlPlanes(api, FLEET);
  }

  /** Starts the server with an empty namespace. */
  static async start(path: DeliveryPath): Promise<HaltedFleet> {
    const { admin, server } = await (path === 'injection' ? startInjectionServer() : startServer(path));
    await admin.create(namespaces(), { metadata: { name: FLEET } });
    const kubeconfig = await writeOperatorKubeconfig(admin, join(server.dir, 'operator'));
    return new HaltedFleet(path, server, admin, kubeconfig);
  }

  async stop(): Promise<void> {
    await this.#kcm?.stop();
    this.api.close();
    await this.server.stop();
  }

  /** Starts the stand-in for KCM, if the path has one. */
  startKcm(): void {
    if (this.path === 'kcm') this.#kcm = startKcm(this.api, { namespace: FLEET });
  }

  /** Lets a program deliver a policy and halt its edit. The program has stopped afterwards. */
  async playHalt(program: BuiltProgram): Promise<void> {
    const run = async (play: () => Promise<unknown>, ...args: string[]) => {
      const injection = this.path === 'injection' ? ['--injection'] : [];
      const operator = new OperatorProcess(program, this.kubeconfig, FLEET, [...injection, ...args]);
      await play().finally(() => operator.stop());
    };
    this.startKcm();
    await run(() => this.#install());
    // The pause keeps the restarts from deciding when `next` has its turn.
    await this.annotate('next', 'paused', 'true');
    await this.requestRevision(BAD);
    await run(() => this.waitForHash('canary', BAD));
    await this.#render('canary', BAD);
    await this.#planes.step('canary', { steps: 4, isBad: () => true });
    await run(async () => {
      await eventually(async () => assert.equal((await this.listHalts()).length, 1));
      await this.annotate('next', 'paused', null);
      await this.waitForReason('canary', 'RolloutFailed');
      await this.waitForReason('next', 'ChangeHalted');
    }, '--roll-deadline=1s');
  }

  /** Makes both clusters desire a revision. Beside KCM, each revision is a policy of its own. */
  async requestRevision(hash: typeof GOOD | typeof BAD): Promise<void> {
    if (this.path === 'kcm') for (const name of CLUSTERS) await this.annotate(name, 'policy', `p-${hash}`);
    else await fleet(this.api, FLEET).editPolicy(`p-${GOOD}`, hash === BAD ? REQUEST_RULES : METADATA_RULES);
  }

  async annotate(cluster: string, name: string, value: string | null): Promise<void> {
    const metadata = { annotations: { [`auditpolicy.dev/${name}`]: value } };
    await this.api.mergePatch(clusterDeployments(FLEET, cluster), { metadata });
  }

  async listHalts(): Promise<string[]> {
    const revisions = await this.api.list(controllerRevisions(FLEET));
    return revisions.flatMap(({ metadata }) => metadata.annotations?.['auditpolicy.dev/broke'] ?? []);
  }

  /** Waits until the cluster's target references the revision. */
  waitForHash(cluster: string, hash: string): Promise<void> {
    const readHash = async () =>
      this.path === 'injection'
        ? (await this.api.get(kubeadmControlPlanes(FLEET, cluster))).metadata.annotations?.[INJECTED]?.slice(
            0,
            8,
          )
        : dig(await fleet(this.api, FLEET).release(cluster), 'spec', 'values', 'audit', 'policyRef', 'hash');
    return eventually(async () => assert.equal(await readHash(), hash));
  }

  waitForReason(cluster: string, reason: string): Promise<void> {
    const isKcm = this.path === 'kcm';
    return eventually(async () => {
      const { status } = await this.api.get((isKcm ? auditReports : clusterDeployments)(FLEET, cluster));
      const condition = asArray(status?.conditions, 'conditions').find(
        (each) => dig(each, 'type') === (isKcm ? 'RolledOut' : 'ClusterAuditPolicyReady'),
      );
      assert.equal(dig(condition, 'reason'), reason, `${cluster}: ${JSON.stringify(condition)}`);
    });
  }

  async #install(): Promise<void> {
    const f = fleet(this.api, FLEET);
    const policy = `p-${GOOD}`;
    await f.createPolicy(policy);
    if (this.path === 'kcm') await f.createPolicy(`p-${BAD}`, REQUEST_RULES);
    for (const [wave, name] of CLUSTERS.entries()) {
      await this.#planes.create(name, KIND, 3);
      if (this.path === 'flux') {
        await f.createRelease(name);
        await createFluxStandIn(this.api).settle(FLEET, name);
      }
      if (this.path === 'injection')
        await this.api.mergePatch(kubeadmControlPlanes(FLEET, name), {
          metadata: { labels: INJECTION_LABELS },
        });
      const waves = { 'auditpolicy.dev/wave': String(wave) };
      const deployment =
        this.path === 'kcm'
          ? deploymentManifest(name, {}, { ...waves, ...DISPOSABLE_LOG, 'auditpolicy.dev/policy': policy })
          : deploymentManifest(name, { auditPolicy: policy }, { ...waves, ...DISPOSABLE_LOG });
      await this.api.create(clusterDeployments(FLEET), deployment);
      await this.waitForHash(name, GOOD);
      await this.#render(name, GOOD);
      await this.#planes.step(name);
      await this.waitForReason(name, 'Succeeded');
    }
  }

  /** Simulates Flux and the chart. With injection, the API server has already changed the control plane. */
  async #render(cluster: string, hash: string): Promise<void> {
    if (this.path === 'injection') return;
    await this.#planes.render(cluster, KIND, hash);
    await createFluxStandIn(this.api).settle(FLEET, cluster);
  }
}

async function startServer(path: 'flux' | 'kcm'): Promise<{ admin: Api; server: ControlPlane }> {
  const server = await startControlPlane();
  const admin = await apiFromKubeconfig(server.kubeconfig);
  await Promise.all([
    installCrds(admin, path === 'kcm' ? 'kcm' : 'standalone'),
    installKubeadmCrd(admin),
    installRbac(admin),
  ]);
  if (path === 'kcm') {
    await installCrdFiles(admin, [join(REPO_ROOT, 'config/crd/auditpolicy.dev_clusterauditreports.yaml')]);
    await installKcmRollouts(admin);
  }
  return { admin, server };
}
