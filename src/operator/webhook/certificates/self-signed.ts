import { FIELD_MANAGER, LABEL_MANAGED_BY } from '../../../api/names.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { Backoff } from '../../../framework/runtime/backoff.ts';
import { readIdentity } from '../../../framework/runtime/object-identity.ts';
import {
  MUTATING_WEBHOOK_CONFIGURATIONS,
  SECRETS,
  VALIDATING_WEBHOOK_CONFIGURATIONS,
} from '../../../api/kinds.ts';
import type { ServiceName } from './configuration.ts';
import { CaInjector, type InjectorOptions } from './injector.ts';
import {
  inspectCertificates,
  readCertificates,
  toSecretData,
  toTrustBundle,
  type CertificateSet,
} from './material.ts';
import { chooseRotationStep, applyRotationStep } from './rotation.ts';
import type { CertificateSource, SetCertificate } from '../server.ts';

export interface SelfSignedCertificateNames {
  /** The name of the Secret, in the operator's namespace, that all replicas share. */
  secret: string;
  service: ServiceName;
  /** The name of the ValidatingWebhookConfiguration to inject the CA bundle into, if any. */
  configuration?: string;
  mutatingConfiguration?: string | undefined;
}

type Options = SelfSignedCertificateNames & InjectorOptions;

const POLL_INTERVAL_MS = 60_000;
/** The longest rotation has three steps, and each step may have to be retried after a conflict with another replica. */
const MAX_ROUNDS = 10;

/**
 * Issues and renews certificates, and injects the CA bundle into the webhook configuration. All replicas share one Secret. The first
 * replica to find that a rotation step is due writes the Secret, and the others get a conflict and read it again.
 */
export class SelfSignedCertificates implements CertificateSource {
  readonly #options: Options;
  readonly #hosts: readonly [string, ...string[]];
  readonly #injectors: CaInjector[] = [];
  readonly #errorBackoff: Backoff;
  readonly #bundleBackoff: Backoff;
  /** The CA bundle for the API server. Empty until the Secret has been read. */
  #bundle = '';
  #servingCert: string | undefined;
  /** In dry-run mode, the certificates that would have been written to the Secret. */
  #dryRunMaterial: CertificateSet | undefined;
  #wake: () => void = () => undefined;

  constructor(options: Options) {
    const { clock, random, service, configuration, mutatingConfiguration } = options;
    this.#options = options;
    this.#hosts = [`${service.name}.${service.namespace}.svc`];
    if (configuration !== undefined)
      this.#injectors.push(new CaInjector(VALIDATING_WEBHOOK_CONFIGURATIONS, configuration, options));
    if (mutatingConfiguration !== undefined)
      this.#injectors.push(new CaInjector(MUTATING_WEBHOOK_CONFIGURATIONS, mutatingConfiguration, options));
    this.#errorBackoff = new Backoff(clock, random, { baseMs: 500, maxMs: 60_000, resetAfterMs: 120_000 });
    // Back off to avoid a write storm if another controller keeps overwriting the CA bundle.
    this.#bundleBackoff = new Backoff(clock, random, { baseMs: 50, maxMs: 300_000, resetAfterMs: 600_000 });
  }

  async run(setCertificate: SetCertificate, signal: AbortSignal): Promise<void> {
    await Promise.all([
      ...this.#injectors.map((each) => each.watch(() => this.#wake(), signal)),
      this.#runRotationLoop(setCertificate, signal),
    ]);
  }

  async #runRotationLoop(setCertificate: SetCertificate, signal: AbortSignal): Promise<void> {
    const { random, logger } = this.#options;
    while (!signal.aborted) {
      const wakeUp = new AbortController();
      this.#wake = () => wakeUp.abort();
      let pauseMs = 0;
      try {
        await this.#syncSecret(setCertificate, signal);
        const outdated = await Promise.all(this.#injectors.map((each) => each.inject(this.#bundle, signal)));
        if (outdated.includes(true)) pauseMs = this.#bundleBackoff.next();
      } catch (error) {
        if (isKubeError(error, 'Aborted')) return;
        pauseMs = this.#errorBackoff.next();
        logger.warn({ err: error, retryInMs: pauseMs }, 'webhook certificates: update failed');
        wakeUp.abort();
      }
      await this.#sleep(pauseMs, signal);
      if (!wakeUp.signal.aborted) {
        await this.#sleep(POLL_INTERVAL_MS * (1 - random() / 10), AbortSignal.any([signal, wakeUp.signal]));
      }
    }
  }

  async #sleep(ms: number, signal: AbortSignal): Promise<void> {
    if (ms > 0) await this.#options.clock.sleep(ms, signal).catch(() => undefined);
  }

  /** Reads the Secret, performs any rotation steps that are due, and serves the resulting certificate. */
  async #syncSecret(setCertificate: SetCertificate, signal: AbortSignal): Promise<void> {
    const { client, clock, secret, service, logger } = this.#options;
    const name = { namespace: service.namespace, name: secret };
    for (let round = 0; round < MAX_ROUNDS; round += 1) {
      const raw = await client.find(SECRETS, name, { signal });
      const found = this.#dryRunMaterial ?? readCertificates(raw);
      const facts = found && inspectCertificates(found, this.#hosts[0]);
      const step = chooseRotationStep(facts, clock.now(), this.#isTrusted(found));
      if (found !== undefined && step === undefined) {
        this.#useMaterial(found, setCertificate);
        return;
      }
      const material = await applyRotationStep(step ?? 'all', found, this.#hosts, clock.now());
      const isWritten = await this.#writeSecret(name, raw, material, signal);
      if (isWritten) logger.info({ step, secret }, 'webhook certificates: renewed');
    }
    throw new Error(`Secret "${secret}": changes do not persist. Check for another writer.`);
  }

  /** @returns false if another replica wrote the Secret first */
  async #writeSecret(
    name: { namespace: string; name: string },
    before: unknown,
    material: CertificateSet,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { client } = this.#options;
    const data = toSecretData(material);
    const metadata = { ...name, labels: { [LABEL_MANAGED_BY]: FIELD_MANAGER } };
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata, type: 'kubernetes.io/tls', data };
    const buildPatch = () => ({ metadata: { resourceVersion: readIdentity(before).resourceVersion }, data });
    try {
      const { sent } =
        before === undefined
          ? await client.create(SECRETS, name, secret, { signal })
          : await client.mergePatch(SECRETS, name, buildPatch(), { signal });
      this.#dryRunMaterial = sent ? undefined : material;
      return sent;
    } catch (error) {
      if (isKubeError(error, 'AlreadyExists', 'Conflict', 'NotFound')) return false;
      throw error;
    }
  }

  #useMaterial({ authorities, serving }: CertificateSet, setCertificate: SetCertificate): void {
    this.#bundle = toTrustBundle({ authorities });
    if (this.#servingCert === serving.cert) return;
    setCertificate(serving);
    this.#servingCert = serving.cert;
  }

  #isTrusted(material: CertificateSet | undefined): boolean {
    return material !== undefined && this.#injectors.every((each) => each.trusts(material.authorities[0]));
  }
}
