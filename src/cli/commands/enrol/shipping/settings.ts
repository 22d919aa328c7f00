import { posix } from 'node:path';
import { parseAllDocuments, type Document } from 'yaml';
import { getList, getString } from '../../../../api/json.ts';
import { GUARD, NODE_ROOT, PROOF_NAMES, SHIPPER } from '../../../../api/shipping.ts';
import { readsLog } from '../../../../operator/plan/objects/shipping.ts';
import { sha256Hex } from '../../../../policy/hash.ts';
import { UsageError } from '../../../io.ts';
import { formatEdited } from '../layout.ts';

export interface ShippingSettings {
  store?: string | undefined;
  image?: string | undefined;
  /** The paths of log files on the nodes. */
  logs: readonly string[];
}

const POD = ['spec', 'template', 'spec'];
const CONTAINER = [...POD, 'containers', 0];

/** Changes only the given settings, and keeps the user's other edits. */
export function applySettings(file: string, text: string, { image, logs, store }: ShippingSettings): string {
  const documents = parseAllDocuments(text);
  const workloads = documents.filter(
    (each) =>
      [SHIPPER, GUARD].includes(String(each.getIn(['metadata', 'name']))) &&
      each.hasIn([...CONTAINER, 'args']),
  );
  if (workloads.length !== 2 || documents.some(({ errors }) => errors.length > 0))
    throw new UsageError(
      `${file} must be valid YAML with the shipper and the guard, so nothing was written. Restore it, or delete its folder.`,
    );
  const before = JSON.stringify(workloads);
  for (const workload of workloads) {
    if (image !== undefined) workload.setIn([...CONTAINER, 'image'], image);
    const index = listArgs(workload).findIndex((arg) => arg.startsWith('--store='));
    if (store !== undefined && index >= 0) workload.setIn([...CONTAINER, 'args', index], `--store=${store}`);
    for (const log of logs) addLog(workload, log);
  }
  return before === JSON.stringify(workloads) ? text : formatEdited(text, ...documents);
}

export function renameProof(text: string, name: string): string {
  return text.replaceAll(PROOF_NAMES, name);
}

function listArgs(workload: Document): string[] {
  return getList(getList(workload.toJS(), ...POD, 'containers')[0], 'args').map(String);
}

function addLog(workload: Document, log: string): void {
  const path = posix.dirname(log);
  if (readsLog(listArgs(workload), log)) return;
  workload.addIn([...CONTAINER, 'args'], `--file=${NODE_ROOT}${log}`);
  const name = `log-${sha256Hex(path).slice(0, 8)}`;
  if (getList(workload.toJS(), ...POD, 'volumes').some((each) => getString(each, 'name') === name)) return;
  const add = (list: readonly unknown[], item: object) =>
    workload.addIn(list, workload.createNode(item, { flow: true }));
  add([...CONTAINER, 'volumeMounts'], { name, mountPath: NODE_ROOT + path, readOnly: true });
  add([...POD, 'volumes'], { name, hostPath: { path, type: 'DirectoryOrCreate' } });
}
