import { parseAllDocuments, type Document } from 'yaml';
import { getList } from '../../../../api/json.ts';
import { GUARD, SHIPPER } from '../../../../api/shipping.ts';
import { UsageError } from '../../../io.ts';
import type { Folder } from '../folder.ts';
import { formatEdited, SHIPPING_FOLDER } from '../layout.ts';

export const WORKLOADS_PATH = `${SHIPPING_FOLDER}/workloads.yaml`;
export const POD = ['spec', 'template', 'spec'];
export const CONTAINER = [...POD, 'containers', 0];

/** The file with the shipper and the guard, which keeps the user's edits. */
export class Workloads {
  readonly documents: Document[];
  readonly shipper: Document;
  readonly guard: Document;
  readonly #text: string;
  readonly #before: string;

  /** @throws UsageError if the shipper or the guard is missing */
  constructor(folder: Folder) {
    this.#text = folder.read(WORKLOADS_PATH) ?? '';
    this.documents = [...parseAllDocuments(this.#text)];
    const [shipper, guard] = [SHIPPER, GUARD].map((name) =>
      this.documents.find(
        (each) => each.getIn(['metadata', 'name']) === name && each.hasIn([...CONTAINER, 'args']),
      ),
    );
    if (!shipper || !guard || this.documents.some(({ errors }) => errors.length > 0))
      throw new UsageError(
        `${folder.locate(WORKLOADS_PATH)} must be valid YAML with the shipper and the guard, so nothing was written. Restore it, or delete its folder.`,
      );
    [this.shipper, this.guard] = [shipper, guard];
    this.#before = JSON.stringify(this.documents);
  }

  toString(): string {
    const isUnchanged = this.#before === JSON.stringify(this.documents);
    return isUnchanged ? this.#text : formatEdited(this.#text, ...this.documents);
  }
}

export function listArgs(workload: Document): string[] {
  return getList(getList(workload.toJS(), ...POD, 'containers')[0], 'args').map(String);
}

export function findOption(workload: Document, name: string): string | undefined {
  return listArgs(workload)
    .find((arg) => arg.startsWith(`${name}=`))
    ?.slice(name.length + 1);
}

/** Changes an option's value, unless the user has removed that option. */
export function changeOption(workload: Document, name: string, value: string): void {
  const index = listArgs(workload).findIndex((arg) => arg.startsWith(`${name}=`));
  if (index >= 0) workload.setIn([...CONTAINER, 'args', index], `${name}=${value}`);
}

/** Returns the path of the name of the Secret that has the shipper's login. */
export function locateLoginName(shipper: Document): (string | number)[] | undefined {
  const index = getList(shipper.toJS(), ...POD, 'volumes').findIndex(
    (_, each) => shipper.getIn([...POD, 'volumes', each, 'name']) === 'store',
  );
  const path = [...POD, 'volumes', index, 'secret', 'secretName'];
  return index >= 0 && shipper.hasIn(path) ? path : undefined;
}

/** Returns the origin of the store that gets the login. */
export function findLoginOrigin(shipper: Document): string | undefined {
  return findOption(shipper, '--login-for') ?? URL.parse(findOption(shipper, '--store') ?? '')?.origin;
}
