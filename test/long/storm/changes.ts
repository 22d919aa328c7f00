import type { KubeObject } from '../../support/api.ts';
import { dig } from '../../support/json.ts';

/**
 * How the concurrency limit treats a change of `audit.policyRef`.
 * - `limited`: it needs a free slot
 * - `installation`: the first reference in a HelmRelease without a Cluster. The operator may have read it before Flux installed it.
 * - `restoration`: the operator writes a reference again that another writer has removed
 * - `orphaned`: the ClusterDeployment was deleted meanwhile, which frees its slot
 */
export const KINDS = ['limited', 'installation', 'restoration', 'orphaned'] as const;
export type Kind = (typeof KINDS)[number];

/** The interval from the operator's write until Flux has applied it, in resource versions, which are ordered across all kinds. */
export interface Change {
  name: string;
  hash: unknown;
  kind: Kind;
  begin: number;
  end: number;
}

interface ReleaseState {
  name: string;
  uid: string;
  version: number;
  generation: number;
  appliedGeneration: number;
  hash: unknown;
}

/** Finds the operator's changes in the history of the HelmReleases. It reads none of the operator's own records. */
export class ChangeLog {
  readonly #states = new Map<string, ReleaseState[]>();
  readonly #deletions = new Map<string, number>();
  readonly #foreignWrites = new Set<number>();
  readonly #orphaned: { name: string; begin: number; end: number }[] = [];
  readonly #hasCluster: (name: string) => boolean;
  #version = 0;

  /** @param hasCluster whether a Cluster API Cluster exists for the name */
  constructor(hasCluster: (name: string) => boolean) {
    this.#hasCluster = hasCluster;
  }

  /** Records a HelmRelease state. Must be called for every state, in order. */
  record(release: KubeObject): void {
    const { generation = 0, name, uid } = release.metadata;
    this.#version = getResourceVersion(release);
    const states = this.#states.get(name) ?? [];
    this.#states.set(name, states);
    states.push({
      name,
      uid,
      version: this.#version,
      generation,
      appliedGeneration: Number(dig(release, 'status', 'observedGeneration') ?? 0),
      hash: dig(release, 'spec', 'values', 'audit', 'policyRef', 'hash'),
    });
  }

  /** Records that the watch has shown the deletion of a HelmRelease. */
  recordDeletion(name: string): void {
    const last = this.#states.get(name)?.at(-1);
    if (last !== undefined) this.#deletions.set(last.uid, this.#version);
  }

  /** Records that this state of a HelmRelease does not come from the operator. */
  recordForeignWrite(release: KubeObject): void {
    this.#foreignWrites.add(getResourceVersion(release));
  }

  /** Runs a function that deletes a ClusterDeployment and returns its successor. */
  async whileOrphaned(name: string, recreate: () => Promise<KubeObject>): Promise<void> {
    const begin = this.#version;
    this.#orphaned.push({ name, begin, end: getResourceVersion(await recreate()) });
  }

  listChanges(): Change[] {
    return [...this.#states.values()].flatMap((states) => this.#findChanges(states));
  }

  #findChanges(states: readonly ReleaseState[]): Change[] {
    const changes: Change[] = [];
    const written = new Set<string>();
    for (const [index, { generation, hash, name, uid, version: begin }] of states.entries()) {
      const before = states[index - 1];
      if (before?.uid !== uid || before.hash === hash || this.#foreignWrites.has(begin)) continue;
      const last = states
        .slice(index)
        .find((next) => next.uid === uid && (next.hash !== hash || next.appliedGeneration >= generation));
      const end = last?.version ?? this.#deletions.get(uid) ?? Infinity;
      let kind: Kind = 'limited';
      if (this.#orphaned.some((gap) => gap.name === name && gap.begin < end && begin < gap.end))
        kind = 'orphaned';
      if (hash !== undefined && changes.at(-1)?.hash === hash) kind = 'restoration';
      if (!written.has(uid) && !this.#hasCluster(name)) kind = 'installation';
      written.add(uid);
      changes.push({ name, hash, kind, begin, end });
    }
    return changes;
  }
}

/** Returns the largest group of changes that were in progress at the same time. */
export function findPeakConcurrency(changes: readonly Change[]): Change[] {
  let most: Change[] = [];
  let open: Change[] = [];
  for (const change of changes.toSorted((a, b) => a.begin - b.begin)) {
    open = [...open.filter(({ end }) => end > change.begin), change];
    if (open.length > most.length) most = open;
  }
  return most;
}

function getResourceVersion({ metadata }: KubeObject): number {
  return Number(metadata.resourceVersion);
}
