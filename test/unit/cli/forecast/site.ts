import { getString, type JsonObject } from '../../../../src/api/json.ts';
import { CLUSTER_AUDIT_POLICIES, CLUSTER_DEPLOYMENTS, type Resource } from '../../../../src/api/kinds.ts';
import {
  diffInputs,
  type FleetDiff,
  type FleetDiffOptions,
} from '../../../../src/cli/commands/diff/fleet.ts';
import { KubeClient } from '../../../../src/framework/kube/client.ts';
import { KubeError } from '../../../../src/framework/kube/errors.ts';
import { getApiVersion, objectPath } from '../../../../src/framework/kube/resources.ts';
import { DEFAULT_SETTINGS } from '../../../../src/operator/plan/defaults.ts';
import { readClusterAuditPolicy } from '../../../../src/operator/plan/objects/audit-policy.ts';
import type { PlanSettings } from '../../../../src/operator/plan/types.ts';
import { createRandom } from '../../../support/random.ts';
import { DEFAULT_TRAITS, type Traits } from '../../../model/cluster.ts';
import { isSelected, mergePatch } from '../../../model/memory-api.ts';
import { RolloutModel } from '../../../model/model.ts';

const NAMESPACES = { canary: 'test', staging: 'test', production: 'live' };
type ClusterName = keyof typeof NAMESPACES;
/** An injected site has one cluster of each shape. */
const INJECTED: Record<string, Partial<Traits>> = {
  canary: { injection: 'vendor HelmRelease', hasOwnPolicy: true },
  staging: { injection: 'no HelmRelease', labelMinutes: 2 },
  production: { injection: 'unrelated HelmRelease' },
};
const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';
const LIST =
  /(?:\/namespaces\/([^/]+))?\/(clusterdeployments|clusterauditpolicies|helmreleases|clusters|kubeadmcontrolplanes|configmaps|controllerrevisions|clusterauditreports)$/;

/** `bad` breaks every node, and `recent` needs Kubernetes 1.36. */
export type Rules = 'first' | 'edit' | 'next' | 'bad' | 'recent';
/** A change in Git. Each object has its annotations without their prefix, and null removes one. */
export type Commit = { rules?: Rules } & Partial<
  Record<ClusterName | 'policy', Record<string, string | null>>
>;

export interface SiteOptions {
  traits?: Partial<Traits>;
  /** The operator's settings, and the arguments that its Deployment shows. */
  settings?: Partial<PlanSettings>;
  args?: string[];
}

/** A tenant can read only `namespace`. */
export interface View extends Partial<FleetDiffOptions> {
  isTenant?: boolean;
  /** A part of the paths that the user may not read. */
  forbidden?: string;
}

const buildSpec = (rules: Rules) => ({
  policy: {
    rules: [
      {
        level: 'Metadata',
        users: [rules],
        ...(rules === 'recent' && { resources: [{ group: '*', resources: ['pods'] }] }),
      },
    ],
  },
});
export const getHash = (rules: Rules): string =>
  readClusterAuditPolicy({ spec: buildSpec(rules) }).content.accepted!.hash;

/** Three clusters of the rollout model in two waves, whose objects are applied from Git. The plugin and the controllers are real. */
export class Site {
  readonly model: RolloutModel;
  readonly #options: SiteOptions;
  #git: Commit = { rules: 'first', canary: { wave: '-1' }, staging: { wave: '-1' } };

  constructor(options: SiteOptions) {
    this.#options = options;
    this.model = new RolloutModel(createRandom(1), options.settings ?? {}, ['test', 'live']);
    this.model.hasKcm = options.traits?.hasKcm === true;
  }

  async start(): Promise<void> {
    const { model } = this;
    const traits = { ...DEFAULT_TRAITS, minutes: 2, ...this.#options.traits };
    const getTraits = (name: string) => ({ ...traits, ...(traits.injection && INJECTED[name]) });
    model.edit('q', { rules: 'bad' }, 'breaks all');
    model.edit('p', { rules: 'first' });
    const forced = { policy: 'p', wave: 0, isPaused: false, changeNow: getHash('first') } as const;
    for (const [name, namespace] of Object.entries(NAMESPACES))
      model.add(name, { ...getTraits(name), minutes: 0, waits: false }, forced, namespace);
    model.start();
    await this.pass(6);
    for (const cluster of model.clusters.values()) cluster.traits = getTraits(cluster.name);
    await this.apply({});
  }

  async pass(minutes: number): Promise<void> {
    for (let minute = 0; minute < minutes; minute += 1) await this.model.pass();
  }

  /** Git is the only source of annotations here, so they are replaced as a whole. */
  async apply(commit: Commit): Promise<void> {
    const { api, clock } = this.model;
    this.#git = mergePatch(this.#git, commit);
    for (const { manifest, path } of this.#render(this.#git)) {
      const before = mergePatch(api.objects.get(path) ?? { metadata: { uid: path } }, {
        metadata: { annotations: null },
      });
      const annotations = { [LAST_APPLIED]: JSON.stringify(manifest) };
      api.put(path, mergePatch(mergePatch(before, manifest), { metadata: { annotations } }));
    }
    await clock.advance(0);
  }

  /** Runs `diff -f` on the files that the commit changes. */
  diff(commit: Commit, view: View = {}): Promise<FleetDiff> {
    const applied = this.#render(this.#git).map(({ manifest }) => JSON.stringify(manifest));
    const inputs = this.#render(mergePatch(this.#git, commit))
      .filter(({ manifest }) => [undefined, manifest.metadata.namespace].includes(view.namespace))
      .map(({ manifest }) => ({
        name: `${manifest.metadata.name}.json`,
        text: JSON.stringify(manifest),
        isNamed: true,
      }))
      .filter(({ text }) => !applied.includes(text));
    const transport = {
      request: ({ path, query }) => {
        const body = this.#read(path, getString(query, 'labelSelector') ?? '', view);
        if (body === undefined) throw new KubeError({ code: 'NotFound', message: path });
        return Promise.resolve({ status: 200, headers: {}, body });
      },
    } as KubeClient['transport'];
    const client = new KubeClient({ fieldManager: 'plugin', transport });
    const session = { client, clock: this.model.clock, address: 'model', namespace: 'default' };
    const options = { names: [], assumeKubernetesVersion: DEFAULT_SETTINGS.assumedVersion, ...view };
    return diffInputs(session, inputs, options, { err: () => undefined });
  }

  #render({ rules = 'first', ...settings }: Commit) {
    const { hasKcm } = this.model;
    const policy = hasKcm ? `p-${getHash(rules)}` : 'p';
    const build = (kind: Resource, namespace: string, name: string, own: object, spec: JsonObject) => {
      const annotations = Object.fromEntries(
        Object.entries(own).map(([key, value]) => [`auditpolicy.dev/${key}`, String(value)]),
      );
      const metadata = { namespace, name, annotations };
      return {
        path: objectPath(kind, metadata),
        manifest: { apiVersion: getApiVersion(kind), kind: kind.kind, metadata, spec },
      };
    };
    return [
      ...['test', 'live'].map((namespace) =>
        build(
          CLUSTER_AUDIT_POLICIES,
          namespace,
          policy,
          { log: 'disposable', ...settings.policy },
          buildSpec(rules),
        ),
      ),
      ...Object.entries(NAMESPACES).map(([name, namespace]) => {
        const own = { ...settings[name as ClusterName], ...(hasKcm && { policy }) };
        return build(CLUSTER_DEPLOYMENTS, namespace, name, own, hasKcm ? {} : { auditPolicy: policy });
      }),
    ];
  }

  #read(path: string, selector: string, view: View): unknown {
    const { api, hasKcm } = this.model;
    const toList = (items: unknown[]) => ({ metadata: { resourceVersion: '1' }, items });
    const served = ['clusterdeployments', 'clusterauditpolicies', ...(hasKcm ? ['managements'] : [])];
    if (/^\/apis\/[^/]+\/[^/]+$/.test(path)) return { resources: served.map((name) => ({ name })) };
    if (
      path.endsWith('/customresourcedefinitions') ||
      (view.forbidden !== undefined && path.includes(view.forbidden)) ||
      (view.isTenant && !path.includes(`/namespaces/${view.namespace ?? ''}/`))
    )
      throw new KubeError({ code: 'Forbidden', message: path });
    if (path.endsWith('/deployments'))
      return toList([
        {
          metadata: { name: 'operator', namespace: 'audit-policy-system' },
          spec: {
            template: {
              spec: {
                containers: [
                  {
                    args: this.#options.args ?? (this.#options.traits?.injection && ['--injection']),
                    // The model's operator does not check for gaps.
                    env: [{ name: 'AUDIT_POLICY_WEBHOOK_LINT_ENFORCE', value: 'false' }],
                  },
                ],
              },
            },
          },
        },
      ]);
    const [, namespace, plural] = LIST.exec(path) ?? [];
    if (plural === undefined) return api.get(path, selector);
    return toList(
      [...api.objects]
        .filter(([key]) => key.includes(`${namespace ?? ''}/${plural}/`))
        .map(([, object]) => object)
        .filter((object) => isSelected(object, selector)),
    );
  }
}

/** Plays a history of commits and of pauses in minutes, and then runs `work`. */
export async function withSite<T>(
  options: SiteOptions,
  history: readonly (Commit | number)[],
  work: (site: Site) => Promise<T>,
): Promise<T> {
  const site = new Site(options);
  try {
    await site.start();
    for (const step of history) await (typeof step === 'number' ? site.pass(step) : site.apply(step));
    return await work(site);
  } finally {
    await site.model.kill();
  }
}
