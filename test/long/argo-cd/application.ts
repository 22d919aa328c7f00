import assert from 'node:assert/strict';
import { join } from 'node:path';
import { parse } from 'yaml';
import { REPO_ROOT } from '../../control-plane/paths.ts';
import type { Api, KubeObject } from '../../support/api.ts';
import { readExample } from '../../support/checkout-chart.ts';
import { dig } from '../../support/json.ts';
import { Repository } from '../gitops/git.ts';
import { until } from '../gitops/management.ts';
import { ARGO_API } from './programs.ts';

const REFRESH = 'argocd.argoproj.io/refresh';

/** An Application of examples/argo-cd, with a repository of its own. */
export class Application {
  readonly repository: Repository;
  readonly example: KubeObject;
  readonly path: string;
  readonly #api: Api;

  constructor(api: Api, dir: string, name: 'application' | 'operator') {
    this.#api = api;
    this.repository = new Repository(join(dir, name));
    const text = readExample(join(REPO_ROOT, `examples/argo-cd/${name}.yaml`));
    this.example = parse(
      text.replace(/repoURL: \S+/, `repoURL: file://${this.repository.dir}`),
    ) as KubeObject;
    this.path = `${ARGO_API}/applications/${this.example.metadata.name}`;
  }

  /** Argo CD applies nothing until the first `push`, because the repository has no commit. */
  async create(): Promise<void> {
    await this.#api.create(`${ARGO_API}/applications`, this.example);
  }

  async configure(spec: object): Promise<void> {
    await this.#api.mergePatch(this.path, { spec });
  }

  /** Commits, and tells Argo CD about the commit, as a Git host's webhook does. */
  async commit(): Promise<string> {
    const commit = this.repository.commit();
    await until(async () => {
      if (dig(await this.#api.get(this.path), 'status', 'sync', 'revision') === commit) return;
      const annotations = { [REFRESH]: 'normal' };
      const { status } = await this.#api.mergePatch(this.path, { metadata: { annotations } });
      assert.fail(`the commit is not fetched: ${JSON.stringify(status?.conditions)}`);
    });
    return commit;
  }

  /** Commits, and waits until Argo CD has applied everything. Objects that only need pruning do not count. */
  async push(): Promise<string> {
    const commit = await this.commit();
    await until(async () => {
      const { operation, status } = await this.#api.get(this.path);
      const message = JSON.stringify([dig(status, 'operationState', 'message'), status?.conditions]);
      assert.equal(operation, undefined, message);
      assert.notEqual(dig(status, 'sync', 'status'), 'Unknown', message);
      const resources = status?.resources as { status?: string; requiresPruning?: boolean }[];
      assert.deepEqual(
        resources.filter((each) => each.status === 'OutOfSync' && !each.requiresPruning),
        [],
      );
    });
    return commit;
  }

  /** Requests the operation that the Sync button requests. Returns its phase and message. */
  async sync(options: object): Promise<string> {
    const syncOptions = await until(async () => {
      const { operation, spec } = await this.#api.get(this.path);
      assert.equal(operation, undefined);
      return dig(spec, 'syncPolicy', 'syncOptions');
    });
    const sync = { revision: this.repository.git('rev-parse', 'HEAD'), syncOptions, ...options };
    await this.#api.mergePatch(this.path, { operation: { sync }, status: { operationState: null } });
    return await until(async () => {
      const { operation, status } = await this.#api.get(this.path);
      const result = ['phase', 'message'].map((key) => dig(status, 'operationState', key)).join(': ');
      assert.equal(operation, undefined, result);
      return result;
    });
  }

  /** Sets the compare options, and lets Argo CD compare without its cache. Returns `Kind/name` of each object that is not Synced. */
  async compare(options: string): Promise<string[]> {
    const annotations = { 'argocd.argoproj.io/compare-options': options, [REFRESH]: 'hard' };
    await this.#api.mergePatch(this.path, { metadata: { annotations } });
    return await until(async () => {
      const { metadata, status } = await this.#api.get(this.path);
      assert.equal(metadata.annotations?.[REFRESH], undefined);
      assert.notEqual(dig(status, 'sync', 'status'), 'Unknown', JSON.stringify(status?.conditions));
      const resources = status?.resources as { kind: string; name: string; status?: string }[];
      return resources.filter((each) => each.status !== 'Synced').map(({ kind, name }) => `${kind}/${name}`);
    });
  }

  async waitForStatus(path: string, expected: RegExp): Promise<void> {
    await until(async () =>
      assert.match(String(dig(await this.#api.get(this.path), 'status', ...path.split('.'))), expected),
    );
  }
}
