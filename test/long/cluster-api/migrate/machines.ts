import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'yaml';
import { sha256Hex } from '../../../../src/policy/hash.ts';
import { type Kind, resourcePath } from '../../../cluster-api/kinds.ts';
import { KubeadmStandIn, type Node } from '../../../cluster-api/kubeadm.ts';
import type { Api, KubeObject } from '../../../support/api.ts';
import { asString, dig } from '../../../support/json.ts';
import { findCondition } from '../cluster.ts';
import { QUIET_MS } from '../until.ts';
import {
  BACKEND_FLAGS,
  CLUSTERS,
  countNodes,
  OLD_PATH,
  OLD_POLICY,
  VOLUMES,
  WEBHOOK_CONFIG,
  WEBHOOK_PATH,
} from './starting-point.ts';

const POLICY_FLAG = '--audit-policy-file=';

/** Boots the Machines of a namespace, and checks the guide's promises on them. */
export class Machines {
  readonly kubeadm: KubeadmStandIn;
  readonly #api: Api;
  readonly #namespace: string;

  constructor(api: Api, namespace: string) {
    this.#api = api;
    this.#namespace = namespace;
    this.kubeadm = new KubeadmStandIn(api, namespace);
  }

  list(kind: Kind, cluster: string): Promise<KubeObject[]> {
    return this.#api.list(resourcePath(kind, this.#namespace), {
      labelSelector: `cluster.x-k8s.io/cluster-name=${cluster}`,
    });
  }

  /** Checks every Machine that has ever booted, and that only the last set is left. `expected` has "old" or a hash for each set. */
  async assertHistory(expected: readonly string[], clusters: readonly string[] = CLUSTERS): Promise<void> {
    for (const cluster of clusters) {
      const size = countNodes(cluster);
      const boots = [...this.kubeadm.nodes].filter(([name]) => name.startsWith(`${cluster}-`));
      const nodes = boots.map(([, node]) => node);
      assert.deepEqual(
        nodes.map(identifyPolicy),
        expected.flatMap((each) => Array<string>(size).fill(each)),
        `the Machines of ${cluster}`,
      );
      for (const node of nodes) assertKeepsLog(node, nodes[0]);
      const present = (await this.list('Machine', cluster)).map(({ metadata }) => metadata.name);
      assert.deepEqual(new Set(present), new Set(boots.slice(-size).map(([name]) => name)));
      for (const [name, { flags }] of boots) console.log(`  ${this.#namespace}/${name}  ${flags.join(' ')}`);
    }
  }

  /** Checks that an action leaves the specs of these control planes unchanged, and not because their topology has failed. */
  async assertUnchangedBy(
    action: () => Promise<unknown>,
    clusters: readonly string[] = CLUSTERS,
  ): Promise<void> {
    const listAll = async (kind: Kind) =>
      (await Promise.all(clusters.map((name) => this.list(kind, name)))).flat();
    const readSpecs = async () => (await listAll('KubeadmControlPlane')).map(({ spec }) => spec);
    const before = await readSpecs();
    assert.equal(before.length, clusters.length);
    await action();
    await sleep(QUIET_MS);
    assert.deepEqual(await readSpecs(), before);
    for (const name of clusters) {
      const cluster = await this.#api.get(resourcePath('Cluster', this.#namespace, name));
      const condition = findCondition(cluster, 'TopologyReconciled');
      if (cluster.spec?.topology) assert.equal(dig(condition, 'status'), 'True', JSON.stringify(condition));
    }
  }
}

/** Checks that a node has the original rules. Returns "old" for the team's own file, and the hash for the operator's file. */
function identifyPolicy({ fault, flags, policy }: Node): string {
  assert.equal(fault, undefined);
  const text = asString(policy, 'policy');
  for (const key of ['rules', 'omitStages'])
    assert.deepEqual(dig(parse(text), key), dig(parse(OLD_POLICY), key));
  return flags.includes(POLICY_FLAG + OLD_PATH) && text === OLD_POLICY ? 'old' : sha256Hex(text).slice(0, 8);
}

function assertKeepsLog({ files, flags, volumes }: Node, first: Node | undefined): void {
  const isOther = (flag: string) => !flag.startsWith(POLICY_FLAG);
  assert.deepEqual(flags.filter(isOther), first?.flags.filter(isOther));
  for (const { name, value } of BACKEND_FLAGS) assert.ok(flags.includes(`--${name}=${value}`), name);
  assert.deepEqual(volumes.slice(0, VOLUMES.length), VOLUMES);
  assert.equal(
    new Set(volumes.map(({ mountPath }) => mountPath)).size,
    volumes.length,
    'a mount is repeated',
  );
  assert.equal(files[WEBHOOK_PATH], WEBHOOK_CONFIG);
}
