import { at, type JsonObject } from '../../../../../src/api/json.ts';
import { CLUSTER_AUDIT_POLICIES, type Resource } from '../../../../../src/api/kinds.ts';
import { diffInputs, type FleetDiff } from '../../../../../src/cli/commands/diff/fleet.ts';
import { getApiVersion } from '../../../../../src/framework/kube/resources.ts';
import { DEFAULT_SETTINGS } from '../../../../../src/operator/plan/defaults.ts';
import type { PlanSettings } from '../../../../../src/operator/plan/types.ts';
import { Alerts } from '../../../../model/alerts.ts';
import { DEFAULT_TRAITS, type Fault, type Traits } from '../../../../model/cluster.ts';
import { mergePatch } from '../../../../model/memory-api.ts';
import { RolloutModel, toPath, type DeploymentSettings } from '../../../../model/model.ts';
import { connect, type View } from '../../../../model/status.ts';
import { followAdvice } from '../../../../model/user.ts';

export type Member = Partial<Traits> & { namespace?: string; wave?: number };
export type Step = (site: Site) => unknown;

export const STAGING = { namespace: 'stage', wave: -1 };
export const FLEET: Record<string, Member> = { staging: STAGING, 'prod-1': {}, 'prod-2': {} };

/** One edit of all copies, and the steps around it. */
export interface Story {
  fleet?: Record<string, Member>;
  settings?: Partial<PlanSettings>;
  rules?: string;
  fault?: Fault;
  soak?: string;
  /** True if no policy names its canary wave. */
  isBare?: boolean;
  before?: Step;
  after?: Step;
  /** The prefix of the clusters whose update the story is about. The default is `prod`. */
  who?: string;
}

const buildSpec = (rules: string) => ({ policy: { rules: [{ level: 'Metadata', users: [rules] }] } });

/** A fleet whose namespaces each have a copy of policy `p`, which names the canary wave -1 unless the story is bare. */
export class Site {
  readonly model: RolloutModel;
  /** The revision of the last edit, and what has happened since. */
  hash = '';
  updated: string[] = [];
  hasAlerted = false;
  followsAdvice = false;
  readonly #story: Story;
  readonly #alerts: Alerts;
  #editedAt = 0;

  private constructor(story: Story) {
    const members = Object.values(story.fleet ?? FLEET);
    const namespaces = new Set(['stage', 'prod', ...members.flatMap(({ namespace }) => namespace ?? [])]);
    this.#story = story;
    this.model = new RolloutModel(() => 0.5, story.settings ?? {}, [...namespaces]);
    this.model.hasConditionTimestamps = true;
    this.model.logWaiver = 'disposable';
    this.model.hasKcm = members.some(({ hasKcm }) => hasKcm);
    this.model.canaryWave = story.isBare ? undefined : -1;
    this.model.onValues = ({ name, values }) => values === this.hash && this.updated.push(name);
    this.#alerts = new Alerts(this.model);
  }

  /** Runs `work` on a fleet that has the rules `first`, after the story's step `before`. */
  static async start(story: Story, work: (site: Site) => Promise<void>): Promise<void> {
    const site = new Site(story);
    const { model } = site;
    try {
      model.edit('p', { rules: 'first' });
      for (const [name, member] of Object.entries(story.fleet ?? FLEET))
        site.add(name, member, member.kind === 'managed' ? '' : model.getPolicyHash('p'));
      model.start();
      await site.pass(20);
      for (const name of model.clusters.keys()) site.set({ changeNow: '' }, name);
      await story.before?.(site);
      await site.pass(3);
      await work(site);
    } finally {
      await model.kill();
    }
  }

  get minutesSinceEdit(): number {
    return this.model.now - this.#editedAt;
  }

  get hasStarted(): boolean {
    return this.updated.some((name) => this.isSubject(name));
  }

  isSubject(name: string): boolean {
    return name.startsWith(this.#story.who ?? 'prod');
  }

  get(name = 'staging') {
    return this.model.clusters.get(name)!;
  }

  add(name: string, { namespace = 'prod', wave = 0, ...traits }: Member = {}, changeNow = ''): void {
    this.model.add(
      name,
      { ...DEFAULT_TRAITS, ...traits },
      { policy: 'p', wave, isPaused: false, changeNow },
      namespace,
    );
  }

  create(name: string, { namespace = 'prod', wave = 0, ...traits }: Member): void {
    this.model.create(
      name,
      { ...DEFAULT_TRAITS, ...traits },
      { policy: 'p', wave, isPaused: false, changeNow: '' },
      namespace,
    );
  }

  set(settings: Partial<DeploymentSettings>, name = 'staging'): void {
    this.model.editDeployment(name, settings);
  }

  patch(kind: Resource, namespace: string, name: string, patch: JsonObject): void {
    const [{ api }, path] = [this.model, toPath(kind, { namespace, name })];
    api.put(path, mergePatch(api.objects.get(path), patch));
  }

  edit(rules = this.#story.rules ?? 'second', fault: Fault = 'none'): void {
    [this.#editedAt, this.updated, this.hasAlerted] = [this.model.now, [], false];
    this.model.edit('p', { rules, soak: this.#story.soak ?? '1d' }, fault);
    this.hash = this.model.getPolicyHash('p');
  }

  editCopy(namespace: string, rules: string): void {
    this.patch(CLUSTER_AUDIT_POLICIES, namespace, 'p', { spec: buildSpec(rules) });
  }

  annotateCopy(namespace: string, name: string, value: string | null): void {
    if (name === 'canary-wave') this.model.canaryWaveByNamespace.set(namespace, value);
    this.patch(CLUSTER_AUDIT_POLICIES, namespace, 'p', {
      metadata: { annotations: { [`auditpolicy.dev/${name}`]: value } },
    });
  }

  async pass(minutes: number, isOver = () => false): Promise<void> {
    const { model } = this;
    for (const end = model.now + minutes; model.now < end && !isOver();) {
      await model.pass();
      if (this.followsAdvice && model.now % 5 === 0)
        for (const each of model.clusters.values()) followAdvice(model, each);
      if (this.#alerts.evaluate().includes('AuditPolicyCanaryBlocked')) this.hasAlerted = true;
    }
  }

  /** Runs `diff -f` on the stored policies of one namespace or of all, after this merge patch. */
  diff(patch: JsonObject = {}, namespace?: string, view?: View): Promise<FleetDiff> {
    const inputs = [...this.model.api.objects]
      .filter(([path]) => path.includes(`${namespace ?? ''}/clusterauditpolicies/`))
      .map(([path, object]) => {
        const [name, namespace, annotations] = ['name', 'namespace', 'annotations'].map((key) =>
          at(object, 'metadata', key),
        );
        const { kind } = CLUSTER_AUDIT_POLICIES;
        const manifest = {
          apiVersion: getApiVersion(CLUSTER_AUDIT_POLICIES),
          kind,
          metadata: { name, namespace, annotations },
          spec: object.spec,
        };
        return { name: `${path}.json`, text: JSON.stringify(mergePatch(manifest, patch)), isNamed: true };
      });
    const options = {
      names: [],
      ...(namespace ? { namespace } : { all: true }),
      assumeKubernetesVersion: DEFAULT_SETTINGS.assumedVersion,
    };
    return diffInputs(connect(this.model, view), inputs, options, { err: () => undefined });
  }

  /** Previews the story's edit before it is made. */
  previewEdit(namespace?: string, view?: View): Promise<FleetDiff> {
    return this.diff({ spec: buildSpec(this.#story.rules ?? 'second') }, namespace, view);
  }
}
