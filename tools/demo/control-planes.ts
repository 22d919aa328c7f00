import type { Api, KubeObject } from '../../test/support/api.ts';
import { ControlPlanes } from '../../test/support/control-planes.ts';
import { dig } from '../../test/support/json.ts';
import { capiClusters, configMaps } from '../../test/support/kinds.ts';
import { statefulSetName } from '../../test/support/provider/specs.ts';
import { NAMESPACE } from './examples.ts';

/** The clusters that have objects of Cluster API. */
export const SHOPS = ['shop-1', 'shop-2', 'shop-3'];

const KIND = 'K0smotronControlPlane';

export const podOf = (shop: string): string => `${statefulSetName(shop)}-0`;

/** Simulates the charts of the shops, k0smotron and Cluster API. Each control plane is one pod. */
export class Shops {
  readonly #api: Api;
  readonly #planes: ControlPlanes;
  /** The hashes of policies that log every body. A pod does not start with them. */
  readonly #bad = new Set<string | undefined>();

  constructor(api: Api) {
    this.#api = api;
    this.#planes = new ControlPlanes(api, NAMESPACE);
  }

  /** Renders the chart, and lets the new spec reach the StatefulSet. */
  async upgrade(release: KubeObject): Promise<void> {
    const { name } = release.metadata;
    const hash = dig(release, 'spec', 'values', 'audit', 'policyRef', 'hash');
    if (!SHOPS.includes(name) || typeof hash !== 'string') return;
    const { data } = await this.#api.get(configMaps(NAMESPACE, `${name}-audit-policy`));
    if (data?.policy?.endsWith('- level: RequestResponse\n') === true) this.#bad.add(hash);
    if (await this.#exists(name)) await this.#planes.render(name, KIND, hash);
    else await this.#planes.create(name, KIND, 1, hash);
    await this.#planes.step(name, { steps: 2 });
  }

  async replacePods(name: string): Promise<void> {
    if (SHOPS.includes(name) && (await this.#exists(name)))
      await this.#planes.step(name, { isBad: (hash) => this.#bad.has(hash) });
  }

  async deletePod(name: string): Promise<void> {
    await this.#planes.deleteNode(name, podOf(name));
    await this.replacePods(name);
  }

  async #exists(name: string): Promise<boolean> {
    return (await this.#api.find(capiClusters(NAMESPACE, name))) !== undefined;
  }
}
