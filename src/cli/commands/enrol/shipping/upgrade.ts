import { parseAllDocuments, type Document } from 'yaml';
import { GUARD, SHIPPER } from '../../../../api/shipping.ts';
import type { Folder } from '../folder.ts';
import { formatEdited, SHIPPING_FOLDER } from '../layout.ts';
import { SHIPPING_FILES } from './manifests.ts';
import { CONTAINER, findLoginOrigin, findOption, POD, type Workloads } from './workloads.ts';

/** This module gives a folder of 0.14.0 today's manifests, and keeps the user's edits and the Secret with the login. */

const SET_PATH = `${SHIPPING_FOLDER}/set.yaml`;
const LOGIN_FILES = { '--headers-file': 'headers', '--cert-file': 'tls.crt', '--key-file': 'tls.key' };

const identify = (document: Document): string =>
  [['kind'], ['metadata', 'namespace'], ['metadata', 'name']].map((path) => document.getIn(path)).join();

/** In 0.14.0, the guard used the shipper's ServiceAccount. */
export function isOutdated({ guard }: Workloads): boolean {
  return guard.getIn([...POD, 'serviceAccountName']) === SHIPPER;
}

/** The caller must also change the image, because that of 0.14.0 rejects the new options. */
export function upgradeShipping(folder: Folder, { documents, guard, shipper }: Workloads): void {
  // The user's pull secrets may be in the ServiceAccount.
  const account = documents.find((each) => each.get('kind') === 'ServiceAccount')?.clone();
  account?.setIn(['metadata', 'name'], GUARD);
  const added = listMissing([...documents, ...(account ? [account] : [])], SHIPPING_FILES['workloads.yaml']);
  // Cluster API applies the objects in their order, and the Pods need the others.
  documents.splice(documents.indexOf(shipper), 0, ...(account ? [account] : []), ...added);
  guard.setIn([...POD, 'serviceAccountName'], GUARD);
  const options = Object.entries(LOGIN_FILES).map(([name, file]) => [name, `/store/${file}`] as const);
  for (const [name, value] of [...options, ['--login-for', findLoginOrigin(shipper)] as const])
    if (value !== undefined && findOption(shipper, name) === undefined)
      shipper.addIn([...CONTAINER, 'args'], `${name}=${value}`);
  const memory = (field: string) => [...CONTAINER, 'resources', field, 'memory'];
  // The user's own request may be above this limit, and the API server would then reject the DaemonSet.
  if (!shipper.hasIn(memory('limits')) && shipper.getIn(memory('requests')) === '128Mi')
    shipper.setIn(memory('limits'), '1Gi');

  const text = folder.read(SET_PATH) ?? '';
  const set = parseAllDocuments(text);
  if (set.length > 0 && set.every(({ errors }) => errors.length === 0))
    folder.replace(SET_PATH, formatEdited(text, ...set, ...listMissing(set, SHIPPING_FILES['set.yaml'])));
}

function listMissing(present: readonly Document[], template: string): Document[] {
  const known = new Set(present.map(identify));
  return parseAllDocuments(template).filter((each) => !known.has(identify(each)));
}
