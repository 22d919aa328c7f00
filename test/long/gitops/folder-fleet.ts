import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import type { KubeObject } from '../../support/api.ts';
import { asArray, dig } from '../../support/json.ts';
import { buildSpec, extractHash } from '../../support/provider/specs.ts';
import { readSectionCommands } from '../../support/reader.ts';
import { readYamlBlock } from '../../support/shown-commands.ts';
import { formatManifests } from '../injection-owners/manifests.ts';
import { type Management, until } from './management.ts';
import { CONTROL_PLANES, type SimulatedKubeadm } from './simulated-kubeadm.ts';

const GUIDE = 'docs/audit-folder.md';
const POLICY = 'audit/base/policy.yaml';
const APPLIED_KINDS =
  'namespaces,clusters.cluster.x-k8s.io,kubeadmcontrolplanes,clusterdeployments,clusterauditpolicies,kustomizations,helmreleases';

export const readSnippet = (start: string) => readYamlBlock(join(REPO_ROOT, GUIDE), start);

/** Reports whether the forecast is an update only after a halt or a hold has ended. */
const isStopped = (cluster: unknown) =>
  dig(cluster, 'schedule', 'isHalted') === true || dig(cluster, 'reason') === 'ChangeHeld';

interface Expected {
  /** The clusters that `diff -k` must forecast, and that must be updated once. The first must go first. */
  updated?: string[];
  /** The objects that Flux must prune, as `Kind namespace/name`. */
  deleted?: string[];
}

/** The team's repository, and the clusters that Flux creates from it. */
export class FolderFleet {
  readonly m: Management;
  readonly kubeadm: SimulatedKubeadm;
  readonly repository: Management['repository'];

  constructor(m: Management, kubeadm: SimulatedKubeadm) {
    this.m = m;
    this.kubeadm = kubeadm;
    this.repository = m.repository;
  }

  /** Previews and pushes a commit, waits for its effect, and checks what was updated and deleted. */
  async commit(
    { deleted = [], updated = [] }: Expected,
    wait: () => Promise<unknown> = () => this.follow('status', GUIDE, '--timeout 3m'),
  ): Promise<void> {
    const before = await this.#listObjects();
    assert.deepEqual((await this.preview()).updated, updated.toSorted(), 'the forecast is wrong');
    await this.m.push();
    await wait();
    const updates = this.kubeadm.updates.splice(0);
    assert.deepEqual([updates[0], updates.toSorted()], [updated[0], updated.toSorted()]);
    const after = await this.#listObjects();
    const gone = [...before].flatMap(([uid, object]) => (after.has(uid) ? [] : object));
    assert.deepEqual(gone.sort(), deleted.toSorted());
  }

  /** Returns the clusters that `diff -k` would update, and the revision of the first policy. */
  async preview(): Promise<{ hash: string; updated: string[] }> {
    const diff: unknown = JSON.parse(await this.follow('diff -k', GUIDE, '-o json || test $? = 1'));
    const updated = asArray(dig(diff, 'clusters'), 'clusters')
      .filter((cluster) => dig(cluster, 'willRoll') === true && !isStopped(cluster))
      .map((cluster) => String(dig(cluster, 'name')));
    return { hash: String(dig(diff, 'policies', 0, 'hash')), updated: updated.sort() };
  }

  /** Runs the command of a page that contains `part`, in the repository. */
  follow(part: string, page = GUIDE, suffix = ''): Promise<string> {
    // The simulated nodes cannot ship, so their logs are waived.
    const command = readSectionCommands(page)
      .find((each) => each.includes(part))
      ?.replace(/--store \S+/, '--log disposable');
    assert.ok(command, `${page} has no command with ${part}`);
    console.log(`  $ ${command}`);
    return this.m.run(`cd ${this.repository.dir}; ${command} ${suffix}`);
  }

  /** Writes the guide's snippet that starts with the file's name. */
  paste(file: string): void {
    this.repository.write(file, readSnippet(`# ${file}\n`));
  }

  remove(path: string): void {
    rmSync(join(this.repository.dir, path), { recursive: true });
  }

  addRule(user: string): void {
    this.repository.edit(
      POLICY,
      /^ +rules:\n(?: *#.*\n|\n)*( +)/m,
      `$&- {level: Metadata, users: [${user}]}\n$1`,
    );
  }

  writeCluster(name: string, labels: Record<string, string> = {}): void {
    const [apiGroup, kind] = ['controlplane.cluster.x-k8s.io', 'KubeadmControlPlane'] as const;
    const metadata = { name, namespace: name };
    const controlPlane = {
      apiVersion: `${apiGroup}/v1beta2`,
      kind,
      metadata: { ...metadata, labels: { 'cluster.x-k8s.io/cluster-name': name, ...labels } },
      spec: buildSpec(kind, name, 3, undefined),
    };
    const spec = { controlPlaneRef: { apiGroup, kind, name } };
    const cluster = { apiVersion: 'cluster.x-k8s.io/v1beta2', kind: 'Cluster', metadata, spec };
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
    this.repository.write(`clusters/${name}.yaml`, formatManifests([controlPlane, cluster]));
    this.repository.write(`clusters/namespace-${name}.yaml`, formatManifests([namespace]));
  }

  waitUntilRunning(...names: string[]): Promise<void> {
    return until(() => {
      for (const name of names) assert.ok(this.kubeadm.isRunning(name), `${name} is not running`);
      return Promise.resolve();
    });
  }

  /** Returns the revision in the spec of a control plane. */
  async readHash(name: string): Promise<string | undefined> {
    const controlPlane = (await this.m.api.list(CONTROL_PLANES)).find(
      ({ metadata }) => metadata.name === name,
    );
    assert.ok(controlPlane?.spec, `${name} has no control plane`);
    return extractHash(controlPlane.spec);
  }

  /** Returns the objects of the kinds that Flux applies, by UID, without those that are being deleted. */
  async #listObjects(): Promise<Map<unknown, string>> {
    const list: unknown = JSON.parse(await this.m.run(`kubectl get ${APPLIED_KINDS} -A -o json`));
    const objects = asArray(dig(list, 'items'), 'items') as (KubeObject & { kind: string })[];
    return new Map(
      objects
        .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
        .map(({ kind, metadata: { name, namespace = '', uid } }) => [uid, `${kind} ${namespace}/${name}`]),
    );
  }
}
