import type { JsonObject } from '../../../../../src/api/json.ts';
import { KubeError } from '../../../../../src/framework/kube/errors.ts';
import { Alerts } from '../../../../model/alerts.ts';
import { DEFAULT_TRAITS, type Fault, type Traits } from '../../../../model/cluster.ts';
import { ALL_EVENTS } from '../../../../model/event-list.ts';
import { mergePatch } from '../../../../model/memory-api.ts';
import type { DeploymentSettings } from '../../../../model/model.ts';
import { Simulation, type Fleet } from '../../../../model/simulation.ts';

type Step = (site: Site) => unknown;

/** One edit, which is bad by default, and the steps around it. */
export interface Story {
  /** The traits of staging, or null if the story adds that cluster itself. */
  staging?: Partial<Traits> | null;
  others?: Fleet;
  soak?: string;
  before?: Step;
  edit?: Step;
  after?: Step;
}

export interface SiteOptions {
  namespace?: string;
}

/** `staging` is in wave -1, and `prod-1` and `prod-2` are in wave 0 of the namespace `prod`. All times are minutes since the last edit. */
export class Site {
  readonly play: Simulation;
  readonly namespace: string;
  updates: { name: string; minute: number }[] = [];
  /** The minutes in which AuditPolicyCanaryBlocked has fired. */
  alerted: number[] = [];
  readonly #alerts: Alerts;
  readonly #soak: string;
  #editedAt = 0;

  private constructor({ others, soak = '1d', staging = {} }: Story, { namespace = 'stage' }: SiteOptions) {
    const fleet = {
      'prod-1': { namespace: 'prod' },
      'prod-2': { namespace: 'prod' },
      staging: { ...staging, namespace, wave: -1 },
      ...others,
    };
    this.play = new Simulation({ fleet, minutes: 0 }, {});
    this.namespace = namespace;
    this.#soak = soak;
    this.#alerts = new Alerts(this.model);
    this.model.hasConditionTimestamps = true;
    this.model.onValues = ({ name }) => this.updates.push({ name, minute: this.model.now - this.#editedAt });
  }

  static async play(story: Story, options: SiteOptions, check: (site: Site) => Promise<void>): Promise<void> {
    const site = new Site(story, options);
    try {
      await site.play.start();
      if (story.staging === null) site.model.remove(site.get());
      await story.before?.(site);
      await site.pass(3);
      site.#restartClock();
      await (story.edit ?? ((each) => each.edit('second', 'breaks all')))(site);
      await story.after?.(site);
      await check(site);
    } finally {
      await site.model.kill();
    }
  }

  get model() {
    return this.play.model;
  }

  get hash(): string {
    return this.model.getPolicyHash('p');
  }

  get(name = 'staging') {
    return this.model.clusters.get(name)!;
  }

  /** Adds a running cluster, or creates a new cluster. */
  add(how: 'add' | 'create', name: string, wave: number, traits: Partial<Traits> = {}): void {
    const settings = { policy: 'p', wave, isPaused: false, changeNow: '' } as const;
    this.model[how](name, { ...DEFAULT_TRAITS, ...traits }, settings, wave < 0 ? this.namespace : 'prod');
  }

  edit(rules: string, fault: Fault = 'none'): void {
    this.model.edit('p', { rules, soak: this.#soak }, fault);
  }

  set(settings: Partial<DeploymentSettings>, name = 'staging'): void {
    this.model.editDeployment(name, settings);
  }

  findPath(plural: string, name = 'staging'): string {
    return [...this.model.api.objects.keys()].find((path) =>
      path.endsWith(`/${this.namespace}/${plural}/${name}`),
    )!;
  }

  patch(plural: string, patch: JsonObject, name?: string): void {
    const [{ api }, path] = [this.model, this.findPath(plural, name)];
    api.put(path, mergePatch(api.objects.get(path), patch));
  }

  /** Starts an event of the model on staging, which lasts for the whole story. */
  trigger(event: string): void {
    const history = Object.create(this.play) as Simulation;
    ALL_EVENTS[event]!(Object.assign(history, { upTo: () => 1e6 }), this.get());
  }

  /** Denies every write to a HelmRelease in staging's wave. */
  deny(): void {
    this.model.api.isWriteFailing = (path) => {
      if (!path.includes('/helmreleases/staging')) return false;
      throw new KubeError({ code: 'Forbidden', message: 'denied by an admission policy' });
    };
  }

  async pass(minutes: number): Promise<void> {
    for (const end = this.model.now + minutes; this.model.now < end;) {
      await this.model.pass();
      if (this.#alerts.evaluate().includes('AuditPolicyCanaryBlocked'))
        this.alerted.push(this.model.now - this.#editedAt);
    }
  }

  /** Returns when the first cluster with this prefix was updated. */
  findUpdate(prefix = 'prod'): number | undefined {
    return this.updates.find(({ name }) => name.startsWith(prefix))?.minute;
  }

  #restartClock(): void {
    this.#editedAt = this.model.now;
    this.updates = [];
    this.alerted = [];
  }
}
