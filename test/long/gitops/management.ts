import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { fetchUpstreamCrds } from '../../control-plane/crds.ts';
import type { ControlPlane } from '../../control-plane/start.ts';
import { type Api, apiFromKubeconfig } from '../../support/api.ts';
import { ChartNode } from '../../support/chart-node.ts';
import { eventually } from '../../support/eventually.ts';
import { installCrdFiles } from '../../support/install-crds.ts';
import { asArray, dig } from '../../support/json.ts';
import * as kinds from '../../support/kinds.ts';
import { buildProgram } from '../../support/operator-process.ts';
import { Reader, readSectionCommands } from '../../support/reader.ts';
import { History, startAuditedControlPlane } from '../history.ts';
import { startFlux } from './flux.ts';
import { Repository, serveRepositories } from './git.ts';
import { saveLogs } from '../saved-logs.ts';

const KUSTOMIZATIONS = '/apis/kustomize.toolkit.fluxcd.io/v1/namespaces/flux-system/kustomizations';

export const until = <T>(check: () => Promise<T>, timeoutMs = 150_000) =>
  eventually(check, { timeoutMs, intervalMs: 500 });

export const findCondition = (object: unknown, type: string) =>
  asArray(dig(object, 'status', 'conditions') ?? [], 'conditions').find((each) => dig(each, 'type') === type);

/** A management cluster with Flux, the team's repository, and a repository with this project's charts. */
export class Management {
  readonly api: Api;
  readonly history: History;
  readonly repository: Repository;
  readonly project: Repository;
  readonly #reader: Reader;
  readonly #gitUrl: string;

  constructor(api: Api, history: History, reader: Reader, gitDir: string, gitUrl: string) {
    this.history = history;
    this.api = api;
    this.#reader = reader;
    this.#gitUrl = gitUrl;
    this.repository = new Repository(join(gitDir, 'fleet'));
    this.project = new Repository(join(gitDir, 'project'));
    this.project.copyFromProject('charts', 'charts');
  }

  /** Fills in the marked lines of the copied examples, shortens their intervals, and does what `flux bootstrap --path=flux` does. */
  async bootstrap(operatorValues: string[] = [], rollDeadline = '30s', log = 'disposable'): Promise<void> {
    const { repository } = this;
    const commit = this.project.commit();
    for (const file of globSync('**/*.yaml', { cwd: repository.dir })) {
      const text = repository
        .read(file)
        .replace(/url: \S+ # Change/, `url: ${this.#gitUrl}/project #`)
        .replace(/commit: \S+ # Change/, `commit: '${commit}' #`)
        .replaceAll('retryInterval: 1m', 'retryInterval: 2s')
        .replaceAll('timeout: 5m', 'timeout: 30s');
      repository.write(file, text);
    }
    repository.edit('operator/operator.yaml', /^ {4}injection: .*\n/m, '');
    for (const line of [`manager: {rollDeadline: ${rollDeadline}, log: '${log}'}`, ...operatorValues])
      repository.edit('operator/operator.yaml', '  values:\n', `$&    ${line}\n`);
    repository.commit();
    await this.run('kubectl create namespace flux-system');
    const metadata = { name: 'flux-system', namespace: 'flux-system' };
    const source = { interval: '1s', url: `${this.#gitUrl}/fleet`, ref: { branch: 'main' } };
    await this.apply({
      apiVersion: 'source.toolkit.fluxcd.io/v1',
      kind: 'GitRepository',
      metadata,
      spec: source,
    });
    const spec = {
      interval: '1h',
      path: './flux',
      prune: true,
      sourceRef: { kind: 'GitRepository', name: 'flux-system' },
    };
    await this.apply({ apiVersion: 'kustomize.toolkit.fluxcd.io/v1', kind: 'Kustomization', metadata, spec });
  }

  async apply(object: object): Promise<void> {
    await this.run(`echo '${JSON.stringify(object)}' | kubectl apply -f -`);
  }

  /** Runs a shell command that must succeed, and returns its output. */
  async run(command: string): Promise<string> {
    const { code, out } = await this.#reader.run(command);
    assert.equal(code, 0, `${command}\n${out}`);
    return out;
  }

  /** Runs the command of a page that contains `part`. */
  follow(page: string, part: string): Promise<string> {
    const command = readSectionCommands(page).find((each) => each.includes(part));
    assert.ok(command, `${page} has no command with ${part}`);
    console.log(`  $ ${command}`);
    return this.run(command);
  }

  /**
   * Commits, and waits until Flux has applied the commit.
   * @param unready the Kustomizations that are expected to wait or fail
   */
  async push(...unready: string[]): Promise<string> {
    const commit = this.repository.commit();
    await until(async () => {
      for (const { metadata, status } of await this.api.list(KUSTOMIZATIONS))
        if (!unready.includes(metadata.name))
          assert.equal(status?.lastAppliedRevision, `main@sha1:${commit}`, `${metadata.name} is not applied`);
    });
    return commit;
  }

  /** Pushes a commit that must be applied and must change nothing. */
  async pushUnrelated(...unready: string[]): Promise<void> {
    const before = await this.readFleet();
    this.repository.write('NOTES.txt', randomUUID());
    await this.push(...unready);
    assert.deepEqual(await this.readFleet(), before);
  }

  /** Pushes a commit that admission must deny, and that must change nothing. Returns the denial as Flux shows it. */
  async pushDenied(kustomization: string, cause: RegExp): Promise<string> {
    const before = await this.readFleet();
    const commit = this.repository.commit();
    const denial = await until(async () => {
      const object = await this.api.get(`${KUSTOMIZATIONS}/${kustomization}`);
      assert.equal(object.status?.lastAttemptedRevision, `main@sha1:${commit}`);
      const message = String(dig(findCondition(object, 'Ready'), 'message'));
      assert.match(message, /dry-run failed \(Forbidden\).*denied the request/);
      assert.match(message, cause);
      return message;
    });
    console.log(`  ${denial.trim()}`);
    assert.deepEqual(await this.readFleet(), before);
    return denial;
  }

  async readFleet(): Promise<unknown[]> {
    const paths = [kinds.auditPolicies, kinds.clusterDeployments, kinds.helmReleases, kinds.capiClusters];
    const objects = await Promise.all(paths.map((path) => this.api.list(path('fleet'))));
    return objects.flat().map(({ metadata: { annotations = {}, generation, labels, name, uid } }) => ({
      name,
      uid,
      generation,
      labels,
      annotations,
    }));
  }

  /** Returns the hash in each cluster's values, in the order of the clusters' names. */
  async readHashes(): Promise<unknown[]> {
    const releases = await this.api.list(kinds.helmReleases('fleet'));
    return releases.map(({ spec }) => dig(spec, 'values', 'audit', 'policyRef', 'hash'));
  }

  /** Waits for the reason of a condition, and returns its message. */
  waitForReason(path: string, type: string, reason: string): Promise<string> {
    return until(async () => {
      const condition = findCondition(await this.api.get(path), type);
      assert.equal(dig(condition, 'reason'), reason, `${path}: ${JSON.stringify(condition)}`);
      return String(dig(condition, 'message'));
    });
  }

  /** Waits until a condition of a Kustomization has a matching message. */
  waitForFlux(name: string, message: RegExp): Promise<void> {
    return until(async () =>
      assert.match(JSON.stringify((await this.api.get(`${KUSTOMIZATIONS}/${name}`)).status), message),
    );
  }

  async waitUntilDeleted(path: string): Promise<void> {
    await until(async () => assert.ok((await this.api.find(path)) === undefined, `${path} still exists`));
  }
}

/**
 * Runs a scenario on a new management cluster. After a failure, prints the state of Flux and of the fleet.
 * @param startProviders returns a function that stops the providers
 */
export async function withManagement(
  startProviders: (api: Api, controlPlane: ControlPlane) => Promise<() => unknown>,
  scenario: (management: Management, controlPlane: ControlPlane) => Promise<void>,
): Promise<void> {
  const cleanups: (() => unknown)[] = [];
  const track = <T extends { stop(): unknown }>(resource: T): T => {
    cleanups.push(() => resource.stop());
    return resource;
  };
  try {
    const controlPlane = track(await startAuditedControlPlane());
    cleanups.push(() => saveLogs(controlPlane.dir));
    const api = await apiFromKubeconfig(controlPlane.kubeconfig);
    const program = buildProgram();
    cleanups.push(
      () => api.close(),
      () => program.remove(),
    );
    await installCrdFiles(api, await fetchUpstreamCrds());
    cleanups.push(await startProviders(api, controlPlane));
    const gitDir = join(controlPlane.dir, 'git');
    const { url } = track(await serveRepositories(gitDir));
    cleanups.push(await startFlux(controlPlane, api));
    track(new ChartNode(api, program, 1_000));
    const reader = track(await Reader.start(controlPlane.kubeconfig));
    const management = new Management(api, new History(controlPlane.logs.audit), reader, gitDir, url);
    await scenario(management, controlPlane).catch(async (error: unknown) => {
      const { out } = await reader.run(
        'kubectl get gitrepositories,helmcharts,kustomizations,helmreleases -A; kubectl audit-policy status -A',
      );
      console.log(out);
      throw error;
    });
  } finally {
    for (const cleanup of cleanups.reverse()) await cleanup();
  }
}
