import { parseDocument } from 'yaml';
import { ANNOTATION_LOG } from '../../../api/names.ts';
import { joinSentences } from '../../../text/format.ts';
import { UsageError } from '../../io.ts';
import type { Folder } from './folder.ts';
import { formatEdited, hasPolicy, hasShipping, POLICY_PATH, type Enrolled } from './layout.ts';
import { checkStore, type ShippingOptions, type ShippingPlan } from './shipping/plan.ts';

export interface LogOptions extends ShippingOptions {
  first?: string[];
  log?: string;
}

const PATH = ['metadata', 'annotations', ANNOTATION_LOG];

export function requireLogChoice(folder: Folder, { image, log, store }: LogOptions): void {
  if (store !== undefined) checkStore(store);
  if (store !== undefined || hasShipping(folder)) return;
  if (image !== undefined) throw new UsageError('--image needs --store, the address of your log store.');
  if (log === undefined && !hasPolicy(folder))
    throw new UsageError(
      'each edit replaces nodes, and deletes the audit logs on them, so nothing was written. Ship the logs with --store URL. If your own collector ships them, add --log own-collector. If you do not need them, add --log disposable.',
    );
}

/** Shipping restarts nothing, so setting it up must not enrol the clusters that a user has left out. `--first` marks a repeat of the first run. */
export function changesOnlyShipping(
  folder: Folder,
  { first, image, store }: LogOptions,
  { isNew }: Enrolled,
): boolean {
  return (!isNew || hasShipping(folder)) && (store ?? image) !== undefined && first === undefined;
}

/** The first `--store` ends a waiver, so it must ship something. */
export function requireShipper(
  folder: Folder,
  { store }: LogOptions,
  enrolled: Enrolled,
  plan: ShippingPlan,
): void {
  if (store === undefined || enrolled.isNew || hasShipping(folder)) return;
  if (plan.namespaces.length + enrolled.shippingNamespaces.size === 0)
    throw new UsageError(
      joinSentences(
        'found no cluster whose log this folder could ship, so nothing was written. Add -A, or -n with a namespace of the folder.',
        ...plan.warnings,
      ),
    );
}

/** Returns a policy's manifest with this value of the annotation, or without the annotation. */
export function withLogChoice(text: string, value: string | undefined): string {
  const document = parseDocument(text);
  if (document.errors.length > 0 || document.getIn(PATH) === value) return text;
  if (value === undefined) document.deleteIn(PATH);
  else document.setIn(PATH, value);
  return formatEdited(text, document);
}

/** A user who starts to ship expects edits to wait for that, so the first `--store` ends an earlier `--log`. Returns the notes. */
export function updateLogChoice(folder: Folder, { log, store }: LogOptions, { policy }: Enrolled): string[] {
  const endsWaiver = store !== undefined && !hasShipping(folder) && policy.isLogWaived === true;
  if (log === undefined && !endsWaiver) return [];
  const text = folder.read(POLICY_PATH) ?? '';
  const document = parseDocument(text);
  if (document.errors.length > 0 || document.get('kind') !== 'ClusterAuditPolicy')
    throw new UsageError(
      `${folder.locate(POLICY_PATH)} is not the policy, so nothing was written. ${log ? 'Set' : 'Remove'} the policy's annotation ${ANNOTATION_LOG} yourself${log ? ', and omit --log' : ''}.`,
    );
  folder.replace(POLICY_PATH, withLogChoice(text, log));
  return endsWaiver
    ? [`Removed annotation ${ANNOTATION_LOG} from the policy, so edits now wait for shipping.`]
    : [];
}

/** Git may have changed the line ends. */
export function hasSamePolicy(folder: Folder, text: string): boolean {
  const normalize = (each = '') => withLogChoice(withLogChoice(each.replaceAll('\r', ''), '-'), undefined);
  return normalize(folder.read(POLICY_PATH)) === normalize(text);
}
