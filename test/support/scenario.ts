import { sharedApi, type Api, type KubeObject } from './api.ts';
import { eventually } from './eventually.ts';
import { fleet, type Fleet } from './fleet.ts';
import {
  createFluxStandIn,
  type FluxStandIn,
  type RunningStandIn,
  type RunOptions,
} from './flux-stand-in.ts';
import { asArray, asRecord, dig } from './json.ts';
import { configMaps, coreEvents, helmReleases } from './kinds.ts';
import { createNamespace } from './namespace.ts';
import { waitUntilQuiet } from './quiet.ts';
import { startOperator, type OperatorOptions, type RunningOperator } from './operator.ts';

/** The operator's condition, reduced to the parts that tests compare. */
export interface SeenCondition {
  status: string;
  reason: string;
  message: string;
}

/** A namespace with a fleet, an operator that watches it, and a simulated Flux that settles all releases. */
export class Scenario {
  readonly api: Api;
  readonly fleet: Fleet;
  readonly namespace: string;
  readonly flux: FluxStandIn;
  operator: RunningOperator;
  #standIn: RunningStandIn | undefined;
  readonly #options: Partial<OperatorOptions>;

  private constructor(api: Api, namespace: string, options: Partial<OperatorOptions>) {
    this.api = api;
    this.namespace = namespace;
    this.fleet = fleet(api, namespace);
    this.flux = createFluxStandIn(api);
    this.#options = options;
    this.operator = startOperator({ namespace, ...options });
  }

  static async start(prefix: string, options: Partial<OperatorOptions> = {}, api?: Api): Promise<Scenario> {
    const scenario = await Scenario.startWithoutFlux(prefix, options, api);
    scenario.resumeFlux();
    return scenario;
  }

  /** Starts a scenario without the simulated Flux, for a test that simulates Flux itself from the start. */
  static async startWithoutFlux(
    prefix: string,
    options: Partial<OperatorOptions> = {},
    api?: Api,
  ): Promise<Scenario> {
    const server = api ?? (await sharedApi());
    return new Scenario(server, await createNamespace(server, prefix), options);
  }

  /** Starts a scenario in a namespace that already has a fleet. */
  static adopt(api: Api, namespace: string, options: Partial<OperatorOptions> = {}): Scenario {
    return new Scenario(api, namespace, options);
  }

  /** Stops the simulated Flux. From now on, the test simulates Flux itself. */
  async pauseFlux(): Promise<void> {
    await this.#standIn?.stop();
    this.#standIn = undefined;
  }

  resumeFlux(options: RunOptions = { namespace: this.namespace }): void {
    this.#standIn = this.flux.run({ intervalMs: 50, ...options });
  }

  async stop(): Promise<void> {
    await this.pauseFlux();
    await this.operator.stop();
    this.api.close();
  }

  /** Replaces the operator with a new instance, which knows only the objects on the API server. */
  async restartOperator(options: Partial<OperatorOptions> = {}): Promise<void> {
    await this.operator.stop();
    this.operator = startOperator({ namespace: this.namespace, ...this.#options, ...options });
  }

  /** Creates a cluster that references `policy`, with its HelmRelease. Resolves when the policy is delivered. */
  async deliver(cluster: string, policy: string, values: Record<string, unknown> = {}): Promise<void> {
    await this.fleet.createRelease(cluster, values);
    await this.fleet.createDeployment(cluster, { auditPolicy: policy });
    await this.waitFor(cluster, 'True', 'Succeeded');
    await this.waitUntilSettled(cluster);
  }

  /** Suspends the HelmRelease of a delivered cluster. Resolves when the operator has seen it. */
  async suspend(cluster: string): Promise<void> {
    await this.api.mergePatch(helmReleases(this.namespace, cluster), { spec: { suspend: true } });
    await this.waitFor(cluster, 'True', 'Succeeded', 'Flux applies no changes');
  }

  async condition(cluster: string): Promise<SeenCondition | undefined> {
    const found = asArray(
      dig(await this.fleet.deployment(cluster), 'status', 'conditions') ?? [],
      'conditions',
    )
      .map((entry) => asRecord(entry, 'condition'))
      .find(({ type }) => type === 'ClusterAuditPolicyReady');
    return (
      found && {
        status: String(found.status),
        reason: String(found.reason),
        message: String(found.message),
      }
    );
  }

  /** Waits for the condition, and returns its message. */
  waitFor(cluster: string, status: string, reason: string, message = ''): Promise<string> {
    return eventually(async () => {
      const found = await this.condition(cluster);
      expect(found).toMatchObject({ status, reason });
      expect(found?.message).toContain(message);
      return found?.message ?? '';
    });
  }

  waitForNoCondition(cluster: string): Promise<void> {
    return eventually(async () => expect(await this.condition(cluster)).toBeUndefined());
  }

  waitForHash(cluster: string, hash: string): Promise<void> {
    return eventually(async () => expect(await this.hash(cluster)).toBe(hash));
  }

  waitUntilSettled(cluster: string): Promise<void> {
    return eventually(async () => {
      const release = await this.fleet.release(cluster);
      expect(dig(release, 'status', 'observedGeneration')).toBe(release.metadata.generation);
    });
  }

  /** Returns the hash in the values, or undefined if they have none. */
  async hash(cluster: string): Promise<unknown> {
    return dig(await this.fleet.release(cluster), 'spec', 'values', 'audit', 'policyRef', 'hash');
  }

  configMap(cluster: string): Promise<KubeObject | undefined> {
    return this.api.find(configMaps(this.namespace, `${cluster}-audit-policy`));
  }

  waitForContent(cluster: string, part: string): Promise<KubeObject> {
    return eventually(async () => {
      const found = await this.configMap(cluster);
      expect(found?.data?.policy).toContain(part);
      if (found === undefined) throw new Error('unreachable');
      return found;
    });
  }

  /** Returns type and reason of the Events about an object, oldest first. */
  async events(name: string): Promise<string[]> {
    const all = await this.api.list(coreEvents(this.namespace), {
      fieldSelector: `involvedObject.name=${name}`,
    });
    return all
      .toSorted((a, b) => Number(a.metadata.resourceVersion) - Number(b.metadata.resourceVersion))
      .map((event) => `${String(event.type)} ${String(event.reason)}`);
  }

  waitForEvents(name: string, expected: string[]): Promise<void> {
    return eventually(async () => expect(await this.events(name)).toEqual(expected));
  }

  /** Returns the operator's writes since `from`, as `verb kind/name`. Events and histories have queues of their own, and are left out. */
  writesSince(from: number): string[] {
    return this.operator.writes
      .slice(from)
      .filter(
        ({ name, resource }) => resource.kind !== 'Event' && !name.name.startsWith('audit-policy-history-'),
      )
      .map(({ verb, resource, name, subresource }) =>
        [`${verb} ${resource.kind}/${name.name}`, ...(subresource === undefined ? [] : [subresource])].join(
          ' ',
        ),
      );
  }

  /**
   * Resolves when the operator and the simulated Flux have reacted to everything, and the count has not changed meanwhile.
   * @returns the count, which is the number of writes by default
   */
  async settledWrites(count = () => this.operator.writes.length): Promise<number> {
    for (;;) {
      const before = count();
      await this.operator.idle.waitForEmptyQueues();
      await this.#standIn?.poll();
      await this.operator.idle.waitUntilReconciled(this.api);
      if (count() === before) return before;
    }
  }

  /** Resolves with the number of writes when the operator has sent none for `quietMs`. Only for tests of back-offs and other delays. */
  writesAfterQuiet(quietMs: number): Promise<number> {
    return waitUntilQuiet(this.api, quietMs, () => this.operator.writes.length);
  }
}
