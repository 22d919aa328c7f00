import type { Resource } from '../../../api/kinds.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import type { Logger } from '../../../framework/observability/logger.ts';
import type { Clock, Random } from '../../../framework/runtime/clock.ts';
import { Reflector } from '../../../framework/runtime/reflector.ts';
import { Store } from '../../../framework/runtime/store.ts';
import {
  createBundlePatch,
  readConfiguration,
  trustsCa,
  type ServiceName,
  type WebhookConfiguration,
} from './configuration.ts';

export interface InjectorOptions {
  service: ServiceName;
  client: KubeClient;
  clock: Clock;
  random: Random;
  logger: Logger;
}

/** Watches one webhook configuration, and writes the CA bundle into it. */
export class CaInjector {
  readonly #kind: Resource;
  readonly #name: string;
  readonly #options: InjectorOptions;
  readonly #configurations = new Store<WebhookConfiguration>();
  #isSynced = false;
  /** Empty until the first injection. */
  #bundle = '';

  constructor(kind: Resource, name: string, options: InjectorOptions) {
    this.#kind = kind;
    this.#name = name;
    this.#options = options;
  }

  trusts(authority: string): boolean {
    return this.#isSynced && trustsCa(this.#configurations.get(this.#name), authority);
  }

  /** @returns whether the bundle was outdated. If it is still outdated after the patch, the watch triggers another attempt. */
  async inject(bundle: string, signal: AbortSignal): Promise<boolean> {
    const { client, service, logger } = this.#options;
    const name = this.#name;
    this.#bundle = bundle;
    const current = this.#configurations.get(name);
    const patch = current === undefined ? [] : createBundlePatch(current, bundle);
    if (patch.length === 0) return false;
    try {
      const { object, sent } = await client.jsonPatch(this.#kind, { name }, patch, { signal });
      if (!sent) return true;
      this.#configurations.upsert(readConfiguration(object, service));
      logger.info(
        { configuration: name, webhooks: patch.length - 1 },
        'webhook configuration: caBundle updated',
      );
    } catch (error) {
      // Another replica may have changed the configuration. The watch will deliver the new version.
      if (!isKubeError(error, 'Conflict', 'Invalid', 'NotFound')) throw error;
    }
    return true;
  }

  async watch(onOutdated: () => void, signal: AbortSignal): Promise<void> {
    const { client, clock, random, logger, service } = this.#options;
    const { plural } = this.#kind;
    this.#configurations.subscribe(({ after }) => {
      if (after !== undefined && createBundlePatch(after, this.#bundle).length > 0) onOutdated();
    });
    const reflector = new Reflector({
      name: plural,
      listWatcher: client.listWatcher(this.#kind, { fieldSelector: `metadata.name=${this.#name}` }),
      sink: this.#configurations,
      project: (raw) => readConfiguration(raw, service),
      clock,
      random,
      hooks: {
        onSynced: () => {
          this.#isSynced = true;
        },
        onError: ({ error, retryInMs }) =>
          logger.warn({ kind: plural, err: error, retryInMs }, 'watch interrupted'),
      },
    });
    await reflector.run(signal);
  }
}
