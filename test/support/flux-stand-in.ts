import { setTimeout as sleep } from 'node:timers/promises';
import { type Api, ApiError, type KubeObject } from './api.ts';
import { watchForChanges } from './change-flag.ts';
import { isSettled, computeNextStatus, type Outcome } from './flux-status.ts';
import { dig } from './json.ts';
import { helmReleases } from './kinds.ts';

/**
 * Simulates Flux's helm-controller: it writes only the *status* of HelmReleases, and installs nothing. A test that depends on
 * helm-controller's own behaviour must run the real controller.
 */
export interface FluxStandIn {
  /** Reports a successful upgrade. A suspended release only gets observedGeneration. */
  settle(namespace: string, name: string): Promise<KubeObject>;
  /** Reports that an upgrade has begun: Reconciling, Ready=Unknown, observedGeneration behind. */
  begin(namespace: string, name: string): Promise<KubeObject>;
  /** Reports a failed upgrade that will be retried (strategy RetryOnFailure): Ready=False, UpgradeFailed. */
  fail(namespace: string, name: string): Promise<KubeObject>;
  /** Reports that the last retry has failed: Stalled=True, RetriesExceeded. Nothing more happens until the next change. */
  stall(namespace: string, name: string): Promise<KubeObject>;
  /**
   * Reports that the last retry has failed, and that the previous values are deployed again: Stalled and Remediated,
   * both True.
   */
  remediate(namespace: string, name: string): Promise<KubeObject>;
  /** Polls the HelmReleases until stopped, and settles every unsettled release, including failed and stalled releases. */
  run(options?: RunOptions): RunningStandIn;
}

export interface RunOptions {
  /** The namespace of the HelmReleases. By default, those of all namespaces. Test files that share a server must set it. */
  namespace?: string;
  /** Interval of the polls in milliseconds. Default 200. */
  intervalMs?: number;
  /** The duration of an upgrade, from `begin` to `settle`. Defaults to 0, which settles immediately. */
  upgradeMs?: number;
  /** Returns true for HelmReleases to skip. */
  skip?: (release: KubeObject) => boolean;
  /** Simulates the effects of the cluster's chart, before the upgrade has succeeded. */
  upgrade?: (release: KubeObject) => Promise<void>;
  /** Simulates the rollout of the nodes, for which Flux does not wait. */
  upgraded?: (release: KubeObject) => Promise<void>;
}

export interface RunningStandIn {
  /** Polls immediately, and resolves when that poll has settled its HelmReleases. */
  poll(): Promise<void>;
  /** Resolves when the last write is done. Rejects if the run has failed. */
  stop(): Promise<void>;
}

const FIELD_MANAGER = 'helm-controller';
const ALL_NAMESPACES = '/apis/helm.toolkit.fluxcd.io/v2/helmreleases';

export function createFluxStandIn(api: Api): FluxStandIn {
  const write = async (release: KubeObject, outcome: Outcome): Promise<KubeObject> => {
    const { namespace = '', name } = release.metadata;
    const status = computeNextStatus(release, outcome, new Date());
    return await api.patchStatus(helmReleases(namespace, name), status, { fieldManager: FIELD_MANAGER });
  };
  const play = (outcome: Outcome) => async (namespace: string, name: string) =>
    await write(await api.get(helmReleases(namespace, name)), outcome);
  return {
    settle: play('succeeded'),
    begin: play('progressing'),
    fail: play('failed'),
    stall: play('stalled'),
    remediate: play('remediated'),
    run: (options = {}) => run(api, write, options),
  };
}

function run(
  api: Api,
  write: (release: KubeObject, outcome: Outcome) => Promise<KubeObject>,
  { namespace, intervalMs = 200, upgradeMs = 0, skip = () => false, upgrade, upgraded }: RunOptions,
): RunningStandIn {
  const abort = new AbortController();
  const begun = new Map<string, number>();
  const advance = async (release: KubeObject): Promise<void> => {
    const key = `${release.metadata.uid}/${String(release.metadata.generation)}`;
    if (upgradeMs > 0 && dig(release, 'spec', 'suspend') !== true) {
      const since = begun.get(key);
      if (since === undefined) {
        await write(release, 'progressing');
        begun.set(key, performance.now());
        return;
      }
      if (performance.now() - since < upgradeMs) return;
    }
    await upgrade?.(release);
    await write(release, 'succeeded');
    begun.delete(key);
    await upgraded?.(release);
  };
  const path = namespace === undefined ? ALL_NAMESPACES : helmReleases(namespace);
  const pause = () => sleep(intervalMs, undefined, { signal: abort.signal }).catch(() => undefined);
  const changes = watchForChanges(api, [path], abort.signal);
  let lastPoll = Promise.resolve();
  const poll = (): Promise<void> =>
    (lastPoll = lastPoll.then(async () => {
      changes.isSet = false;
      for (const release of (await api.list(path)).filter(needsWork)) {
        changes.isSet = true;
        if (!skip(release)) await advance(release).catch(ignoreGone);
      }
    }));
  const loop = async (): Promise<void> => {
    while (!abort.signal.aborted) {
      if (changes.isSet) await poll();
      await pause();
    }
  };
  const done = loop().finally(() => abort.abort());
  // Until stop() is called, nothing awaits this promise. stop() reports the failure.
  done.catch(() => undefined);
  return {
    poll,
    async stop() {
      abort.abort();
      await done;
    },
  };
}

function needsWork(release: KubeObject): boolean {
  if (dig(release, 'spec', 'suspend') !== true) return !isSettled(release);
  return dig(release, 'status', 'observedGeneration') !== release.metadata.generation;
}

/** Ignores the error for a HelmRelease that was deleted between the list and the write. */
function ignoreGone(error: unknown): void {
  if (!(error instanceof ApiError && error.status === 404)) throw error;
}
