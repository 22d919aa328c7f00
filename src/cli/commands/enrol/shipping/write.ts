import { RECEIPT_NAMES } from '../../../../api/shipping.ts';
import { nameReceipt } from '../../../../operator/plan/objects/shipping.ts';
import { quoteShellWord } from '../../../../text/escape.ts';
import { UsageError, VERSION } from '../../../io.ts';
import type { Paragraph } from '../../../output/paragraphs.ts';
import type { Folder } from '../folder.ts';
import { addShipper, addToNamespace, hasShipping, SHIPPERS_FOLDER, SHIPPING_FOLDER } from '../layout.ts';
import type { Site } from '../staging.ts';
import { suggestLabels } from './labels.ts';
import { SHIPPING_FILES } from './manifests.ts';
import type { ShippingOptions, ShippingPlan } from './plan.ts';
import { separateShipping } from './separate.ts';
import { applySettings } from './settings.ts';
import { isOutdated, upgradeShipping } from './upgrade.ts';
import { CONTAINER, findLoginOrigin, Workloads, WORKLOADS_PATH } from './workloads.ts';

const RECEIPT_PATH = `${SHIPPING_FOLDER}/proof.yaml`;

/** Creates or updates the folder's shipping. Returns the notes, and the user's next steps. */
export function writeShipping(
  folder: Folder,
  plan: ShippingPlan,
  { isSeparate, ...options }: ShippingOptions & { isSeparate: boolean },
  site: Site,
): { notes: string[]; steps: Paragraph[] } {
  const { notes, origin, needsLogin } = writeManifests(folder, plan, options, site);
  for (const name of plan.namespaces)
    if (isSeparate) addShipper(folder, name);
    else addToNamespace(folder, name, SHIPPING_FOLDER);
  if (isSeparate) notes.push(...separateShipping(folder, plan.builtWithPolicy, plan.live));
  const steps: Paragraph[] = [];
  if (origin !== undefined && (needsLogin || plan.namespaces.length > 0))
    steps.push(
      'If the store needs a login, save its token in the file "token", and give it to all namespaces:',
      {
        command: `kubectl audit-policy store-login ${quoteShellWord(folder.locate('.'))} --store ${quoteShellWord(origin)} --token-file token`,
      },
    );
  const hasChanges = [SHIPPING_FOLDER, SHIPPERS_FOLDER].some((path) => folder.hasChangesIn(path));
  if (hasChanges && (folder.hasChangesIn(SHIPPERS_FOLDER) || folder.listStored(SHIPPERS_FOLDER).length > 0))
    steps.push('Apply the shipping separately. With Flux, it needs a Kustomization of its own:', {
      command: `kubectl apply -k ${quoteShellWord(folder.locate(SHIPPERS_FOLDER))}`,
    });
  steps.push(...suggestLabels(folder, plan));
  if (hasChanges)
    steps.push(
      'Finally, give your store the alert for silent clusters, which notices an expired token: examples/shipper/loki-rules.yaml or examples/shipper/victorialogs-rules.yaml. See "kubectl audit-policy docs shipping".',
    );
  return { notes, steps };
}

/** Gives the receipt the name of the new settings. */
function writeManifests(folder: Folder, plan: ShippingPlan, options: ShippingOptions, site: Site) {
  const isNew = !hasShipping(folder);
  for (const [name, text] of isNew ? Object.entries(SHIPPING_FILES) : [])
    folder.create(`${SHIPPING_FOLDER}/${name}`, text);
  const workloads = new Workloads(folder);
  const [before, originBefore] = [workloads.toString(), findLoginOrigin(workloads.shipper)];
  const image = options.image ?? chooseImage(workloads, isNew, site);
  const notes: string[] = [];
  const wasOutdated = isOutdated(workloads);
  if (wasOutdated)
    if (image !== undefined && isOwnVersion(image)) upgradeShipping(folder, workloads);
    else
      notes.push(
        `The shipper's manifests are those of 0.14.0, whose guard can lose a node's log. To upgrade them, name an image of version ${VERSION} with --image.`,
      );
  applySettings(workloads, { ...plan, store: options.store, image });
  const text = workloads.toString();
  const receipt = nameReceipt(text);
  folder.replace(WORKLOADS_PATH, text.replaceAll(RECEIPT_NAMES, receipt));
  folder.replace(
    RECEIPT_PATH,
    (folder.read(RECEIPT_PATH) ?? SHIPPING_FILES['proof.yaml']).replaceAll(RECEIPT_NAMES, receipt),
  );
  if (!isNew && !before.includes(receipt))
    notes.push(
      "The shipper's address, image or log folders have changed for every namespace of this folder. Each cluster's next edit waits until it has shipped again.",
    );
  const origin = findLoginOrigin(workloads.shipper);
  // The Secret of 0.14.0 is deleted with its ClusterResourceSet, until `store-login` gives it a second owner.
  return { notes, origin, needsLogin: wasOutdated || origin !== originBefore };
}

/** The image of another version may not understand the manifests. A user's own registry may not have the operator's image. */
function chooseImage(workloads: Workloads, isNew: boolean, { operators }: Site): string | undefined {
  const { image = '' } = operators[0] ?? {};
  const isUsable = image !== '' && isOwnVersion(image);
  if (isNew && !isUsable)
    throw new UsageError(
      `no operator of version ${VERSION} can be read, so the shipper's image is unknown, and nothing was written. Name that version's image with --image.`,
    );
  if (isNew) return image;
  if (!isOutdated(workloads)) return undefined;
  const current = String(workloads.shipper.getIn([...CONTAINER, 'image']));
  if (readVersion(current) === VERSION) return current;
  return isUsable && getRepository(current) === getRepository(image) ? image : undefined;
}

const readVersion = (image: string) => /:v?(\d+\.\d+\.\d+)(?:@|$)/.exec(image)?.[1];
const isOwnVersion = (image: string) => (readVersion(image) ?? VERSION) === VERSION;
const getRepository = (image: string) => image.split('@')[0]?.replace(/:[^:/]+$/, '');
