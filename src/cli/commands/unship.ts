import type { Command } from 'commander';
import { getList } from '../../api/json.ts';
import * as kinds from '../../api/kinds.ts';
import { LABEL_SHIPPING } from '../../api/names.ts';
import { GUARD, SHIPPER, SHIPPING, RECEIPT_NAMES } from '../../api/shipping.ts';
import type { KubeClient } from '../../framework/kube/client.ts';
import { isKubeError } from '../../framework/kube/errors.ts';
import { listAll } from '../../framework/kube/list-all.ts';
import { readCapiCluster, type CapiCluster } from '../../operator/plan/objects/capi-cluster.ts';
import { readObjectMeta } from '../../operator/plan/objects/object-meta.ts';
import { isShippingEntry } from '../../operator/plan/objects/shipping.ts';
import { listOwnPods } from '../../shipper/cluster.ts';
import { getName, getNodeName, isTerminating, selectPods } from '../../shipper/objects.ts';
import { forEachLimit } from '../fleet/read/read-fleet.ts';
import {
  addScopeOptions,
  resolveNamespace,
  withSession,
  type ScopeOptions,
  type Session,
} from '../fleet/read/session.ts';
import { readClusterAccess, withWorkloadCluster } from '../fleet/read/workload-cluster.ts';
import { EXIT, UsageError, type Finish, type Io } from '../io.ts';
import { CROSS, printableLine, TICK } from '../output/terminal.ts';

interface Options extends ScopeOptions {
  all?: boolean;
}

interface Result {
  isDone: boolean;
  line: string;
}

/** Each cluster needs a dozen requests in turn, and an unreachable cluster must not delay the others. */
const MAX_PARALLEL_CLUSTERS = 8;
const [CLUSTERS] = kinds.CAPI_CLUSTER_VERSIONS;
const RBAC = 'rbac.authorization.k8s.io/v1';
/** The bindings go first, because a guard that has lost its permissions unblocks its drain. */
const RBAC_KINDS = [
  kinds.clusterScoped(RBAC, 'clusterrolebindings', 'ClusterRoleBinding'),
  kinds.namespaced(RBAC, 'rolebindings', 'RoleBinding'),
  kinds.clusterScoped(RBAC, 'clusterroles', 'ClusterRole'),
  kinds.namespaced(RBAC, 'roles', 'Role'),
];

const help = (name: string) => `
Examples:
  $ ${name} unship -n fleet edge-1
  $ ${name} unship --all -A

Removes the label ${LABEL_SHIPPING} from each Cluster, and deletes
the shipper and the guards, using the Secret <cluster>-kubeconfig.
That ends a blocked drain, whose node is then deleted with its unsent events.
The other nodes keep theirs. If Git has the label, remove it there first.
Exit code: 0 success, 1 a cluster was not found or not cleaned, 2 usage error,
or the management cluster cannot be read.`;

export function addUnship(program: Command, io: Io, finish: Finish): void {
  addScopeOptions(
    program
      .command('unship')
      .description('Remove the shipper and its guards from clusters.')
      .argument('[clusters...]', 'clean these Clusters')
      .option('--all', 'clean all Clusters that have shipped in the namespace, or everywhere with -A'),
  )
    .addHelpText('after', help(io.programName))
    .action(async (names: string[], options: Options) => {
      if ((options.all ?? false) === names.length > 0)
        throw new UsageError('specify either the clusters or --all.');
      const isDone = await withSession(options, io, (session) => unshipAll(session, names, options, io));
      finish(isDone ? EXIT.ok : EXIT.problems);
    });
}

async function unshipAll(
  session: Session,
  names: readonly string[],
  options: Options,
  io: Io,
): Promise<boolean> {
  const { client } = session;
  const namespace = resolveNamespace(options, session);
  const all = await listAll(
    client,
    CLUSTERS,
    { namespace, labelSelector: options.selector },
    readCapiCluster,
  );
  const bindings = await listAll(client, kinds.RESOURCE_SET_BINDINGS, { namespace }, (raw) =>
    findEntry(raw) < 0 ? undefined : readObjectMeta(raw).key,
  );
  const clusters = all.filter(({ hasShippingLabel, key, name }) =>
    options.all ? (hasShippingLabel ?? bindings.includes(key)) : names.includes(name),
  );
  const missing = names.filter((name) => !clusters.some((each) => each.name === name));
  for (const name of missing) io.err(`Cluster "${name}" not found\n`);
  if (options.all && clusters.length === 0) io.out('No cluster ships its log.\n');
  const results: Result[] = [];
  let printed = 0;
  await forEachLimit(clusters.entries(), MAX_PARALLEL_CLUSTERS, async ([index, cluster]) => {
    results[index] = await tryUnship(client, cluster, io);
    for (let next; (next = results[printed]); printed++) io.out(next.line);
  });
  return missing.length === 0 && results.every(({ isDone }) => isDone);
}

async function tryUnship(client: KubeClient, cluster: CapiCluster, io: Io): Promise<Result> {
  try {
    const losses = (await unship(client, cluster, io)).map(
      (node) =>
        `  The drain of node "${printableLine(node)}" is no longer blocked, so its unsent events will be deleted.\n`,
    );
    return { isDone: true, line: `${TICK} ${cluster.key}: no longer ships its log\n${losses.join('')}` };
  } catch (error) {
    if (!isKubeError(error)) throw error;
    const cause = printableLine(error.message.replace(/\.$/, ''));
    return {
      isDone: false,
      line: `${CROSS} ${cluster.key}: ${cause}. Its guards may remain, so run this again.\n`,
    };
  }
}

/** The binding's entry would keep Cluster API from installing the shipper again, and would still count as a receipt. */
async function unship(client: KubeClient, { name, namespace }: CapiCluster, io: Io): Promise<string[]> {
  const id = { name, namespace };
  const { connection } = await readClusterAccess(client, id, io.env);
  await client.mergePatch(CLUSTERS, id, { metadata: { labels: { [LABEL_SHIPPING]: null } } });
  const unblocked = await withWorkloadCluster(connection, deleteWorkloads);
  const index = findEntry(await client.find(kinds.RESOURCE_SET_BINDINGS, id));
  const path = `/spec/bindings/${index}`;
  if (index >= 0)
    await client.jsonPatch(kinds.RESOURCE_SET_BINDINGS, id, [
      { op: 'test', path: `${path}/clusterResourceSetName`, value: SHIPPING },
      { op: 'remove', path },
    ]);
  return unblocked;
}

function findEntry(binding: unknown): number {
  return getList(binding, 'spec', 'bindings').findIndex(isShippingEntry);
}

/** Returns the nodes whose drain a guard was blocking. */
async function deleteWorkloads(client: KubeClient): Promise<string[]> {
  const blocking = selectPods(await listOwnPods(client), GUARD).filter(isTerminating);
  const remove = (...args: Parameters<KubeClient['delete']>) =>
    client.delete(...args).catch((error: unknown) => {
      if (!isKubeError(error, 'NotFound')) throw error;
    });
  for (const kind of RBAC_KINDS)
    for (const name of [SHIPPER, GUARD])
      await remove(kind, { name, ...(kind.namespaced && { namespace: 'kube-system' }) });
  const isOwn = (name: string) => name === SHIPPING || name.match(RECEIPT_NAMES)?.[0] === name;
  for (const { deleting, name } of await listAll(client, kinds.NAMESPACES, {}, readObjectMeta))
    if (isOwn(name) && !deleting) await remove(kinds.NAMESPACES, { name });
  // On a broken node, a guard would stay for its whole grace period.
  for (const name of selectPods(await listOwnPods(client), GUARD).map(getName))
    await remove(kinds.PODS, { namespace: SHIPPING, name }, { isForced: true });
  return blocking.map(getNodeName);
}
