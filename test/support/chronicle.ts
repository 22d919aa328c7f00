import { createHash } from 'node:crypto';
import { CONFIG_MAPS, HELM_RELEASES, type Resource } from '../../src/api/kinds.ts';
import { readIdentity } from '../../src/framework/runtime/object-identity.ts';
import { sharedKubeconfig } from './api.ts';
import { dig } from './json.ts';
import { createScaledClock } from './scaled-clock.ts';
import { createTestClient, startReflector, stopReflectors } from './kube-client.ts';

/** A state of a cluster's ConfigMap and HelmRelease that the API server has held. */
export interface Moment {
  /** The short hash in the values. */
  readonly values: string | undefined;
  /** The short hash of the ConfigMap's content. */
  readonly content: string | undefined;
}

/** Records every state of the policies in a namespace, using its own watches, which bypass any proxy. */
export class Chronicle {
  readonly #moments = new Map<string, Moment[]>();
  readonly #generations = new Map<string, Set<number>>();
  readonly #close: () => void;

  private constructor(close: () => void) {
    this.#close = close;
  }

  /** @param kubeconfig the path of an admin kubeconfig that points directly at the server */
  static async start(namespace: string, kubeconfig = sharedKubeconfig()): Promise<Chronicle> {
    const direct = createTestClient(kubeconfig, 'chronicle');
    const chronicle = new Chronicle(() => direct.close());
    const watch = async (kind: Resource, note: (raw: unknown) => void): Promise<void> => {
      const { reflector, store } = startReflector({
        listWatcher: direct.client.listWatcher(kind, { namespace }),
        // With a faster clock, the watch of a restarted server resumes within a second or two.
        clock: createScaledClock(10),
        project: (raw) => {
          note(raw);
          return readIdentity(raw);
        },
      });
      store.subscribe(({ after, key }) => {
        if (after === undefined) chronicle.#gone(kind, key.slice(namespace.length + 1));
      });
      await reflector.ready;
    };
    await watch(HELM_RELEASES, (raw) => chronicle.#release(raw));
    await watch(CONFIG_MAPS, (raw) => chronicle.#configMap(raw));
    return chronicle;
  }

  /** Returns the states of a cluster, oldest first. Equal consecutive states count as one. */
  listMoments(cluster: string): readonly Moment[] {
    return this.#moments.get(cluster) ?? [];
  }

  /** Returns the hashes that the values have referenced, oldest first. Each change is a control-plane rollout. */
  listRollouts(cluster: string): (string | undefined)[] {
    return this.#steps(cluster, ({ values }) => values);
  }

  /** Returns the contents that the ConfigMap has held, oldest first. */
  listContents(cluster: string): (string | undefined)[] {
    return this.#steps(cluster, ({ content }) => content);
  }

  /** Returns the number of the HelmRelease's generations, each of which Flux and Helm would have processed. */
  countGenerations(cluster: string): number {
    return this.#generations.get(cluster)?.size ?? 0;
  }

  async stop(): Promise<void> {
    await stopReflectors();
    this.#close();
  }

  #release(raw: unknown): void {
    const name = String(dig(raw, 'metadata', 'name'));
    const generations = this.#generations.get(name) ?? new Set();
    this.#generations.set(name, generations.add(Number(dig(raw, 'metadata', 'generation'))));
    const hash = dig(raw, 'spec', 'values', 'audit', 'policyRef', 'hash');
    this.#note(name, { values: typeof hash === 'string' ? hash : undefined });
  }

  #configMap(raw: unknown): void {
    const cluster = parseClusterName(String(dig(raw, 'metadata', 'name')));
    const policy = dig(raw, 'data', 'policy');
    if (cluster !== undefined) this.#note(cluster, { content: shortHash(policy) });
  }

  #gone(kind: Resource, name: string): void {
    if (kind === HELM_RELEASES) this.#note(name, { values: undefined });
    const cluster = parseClusterName(name);
    if (kind === CONFIG_MAPS && cluster !== undefined) this.#note(cluster, { content: undefined });
  }

  #note(cluster: string, change: Partial<Moment>): void {
    const moments = this.#moments.get(cluster) ?? [];
    this.#moments.set(cluster, moments);
    const last = moments.at(-1) ?? { values: undefined, content: undefined };
    const next = { ...last, ...change };
    if (moments.length === 0 || next.values !== last.values || next.content !== last.content) {
      moments.push(next);
    }
  }

  #steps(cluster: string, part: (moment: Moment) => string | undefined): (string | undefined)[] {
    return this.listMoments(cluster)
      .map(part)
      .filter((value, index, all) => index === 0 || value !== all[index - 1]);
  }
}

const SUFFIX = '-audit-policy';

function parseClusterName(configMap: string): string | undefined {
  return configMap.endsWith(SUFFIX) ? configMap.slice(0, -SUFFIX.length) : undefined;
}

function shortHash(policy: unknown): string | undefined {
  return typeof policy === 'string'
    ? createHash('sha256').update(policy).digest('hex').slice(0, 8)
    : undefined;
}
