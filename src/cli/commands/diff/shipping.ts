import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { at } from '../../../api/json.ts';
import { CONFIG_MAPS, RESOURCE_SETS } from '../../../api/kinds.ts';
import { RECEIPT_NAMES, SHIPPING, RECEIPT } from '../../../api/shipping.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import { readObjectMeta } from '../../../operator/plan/objects/object-meta.ts';
import { isReceiptCurrent } from '../../../operator/plan/objects/shipping.ts';
import type { CommitForecast } from '../../fleet/forecast/commit.ts';
import { isPrunedBy } from '../../fleet/forecast/pruning.ts';
import { listNames } from '../../fleet/names.ts';
import type { Session } from '../../fleet/read/session.ts';
import type { Input } from '../../input/files.ts';
import { readInputObjects } from '../../input/objects.ts';
import { SHIPPING_FOLDER } from '../enrol/layout.ts';

function findCopies(inputs: readonly Input[], kind: string, name: string): unknown[] {
  return inputs
    .flatMap(readInputObjects)
    .map(({ value }) => value)
    .filter((value) => at(value, 'kind') === kind && at(value, 'metadata', 'name') === name);
}

/** The two ConfigMaps of a set, which all namespaces of a folder share. */
interface ShippingFiles {
  workloads: unknown;
  receipt: unknown;
}

/** The shipping is not in the build of a folder that has a policy, so its files are read directly. */
export function readShippingFiles(inputs: readonly Input[], root: string | undefined): ShippingFiles {
  const read = (name: string, file: string) => {
    const path = join(root ?? '', SHIPPING_FOLDER, file);
    const isStored = root !== undefined && statSync(path, { throwIfNoEntry: false })?.isFile();
    return (
      findCopies(inputs, CONFIG_MAPS.kind, name)[0] ??
      (isStored ? { data: { [file]: readFileSync(path, 'utf8') } } : undefined)
    );
  };
  return { workloads: read(SHIPPING, 'workloads.yaml'), receipt: read(RECEIPT, 'proof.yaml') };
}

const findReceiptName = (configMap: unknown) =>
  JSON.stringify(at(configMap, 'data') ?? '').match(RECEIPT_NAMES)?.[0];

/** The forecast uses today's receipts, which new settings end. */
export async function warnAboutShipping(
  { client }: Session,
  { receipt }: ShippingFiles,
  namespace: string | undefined,
): Promise<string[]> {
  if (findReceiptName(receipt) === undefined || namespace === undefined) return [];
  const live = await client.find(CONFIG_MAPS, { namespace, name: RECEIPT }).catch((error: unknown) => {
    if (!isKubeError(error, 'Forbidden')) throw error;
  });
  if (live === undefined || findReceiptName(live) === findReceiptName(receipt)) return [];
  return [
    "These files change the shipper's address, image or log folders. Every shipper restarts, and an edit waits as LogNotShipped until its cluster has shipped again, which this forecast does not show.",
  ];
}

/** The receipt names the shipper's settings, so after an edit of those by hand, no cluster has a valid receipt. */
export function warnAboutEditedShipping({ receipt, workloads }: ShippingFiles): string[] {
  if (
    findReceiptName(receipt) === undefined ||
    workloads === undefined ||
    isReceiptCurrent(workloads, receipt)
  )
    return [];
  return [
    `The forecast is incomplete, because the shipper's address, image or folders were edited by hand, so every edit would wait as LogNotShipped. Run "enrol" on this folder again.`,
  ];
}

/** Warns about the clusters that stay, but whose namespace would lose its ClusterResourceSet. */
export async function warnAboutPrunedShipping(
  { client }: Session,
  inputs: readonly Input[],
  { clusters, pruner }: Pick<CommitForecast, 'clusters' | 'pruner'>,
): Promise<string[]> {
  if (pruner === undefined) return [];
  const kept = new Set(
    findCopies(inputs, RESOURCE_SETS.kind, SHIPPING).map((set) => readObjectMeta(set).namespace),
  );
  const exposed = clusters.filter(({ namespace }) => !kept.has(namespace));
  if (exposed.length === 0) return [];
  const scope = { fieldSelector: `metadata.name=${SHIPPING}` };
  const sets = await listAll(client, RESOURCE_SETS, scope, (raw) => raw).catch((error: unknown) => {
    if (!isKubeError(error, 'Forbidden', 'NotFound')) throw error;
    return [];
  });
  const pruned = new Set(
    sets.filter((set) => isPrunedBy(pruner, set)).map((set) => readObjectMeta(set).namespace),
  );
  const affected = exposed.filter(({ namespace }) => pruned.has(namespace));
  if (affected.length === 0) return [];
  return [
    `The forecast is incomplete, because this commit prunes ClusterResourceSet "${SHIPPING}", which ships the logs of ${listNames(affected, true)}. Their shippers keep running, but their edits then wait as LogNotShipped. To keep shipping, list "../../shipping" in the namespace's kustomization again, and let "enrol" move it.`,
  ];
}
