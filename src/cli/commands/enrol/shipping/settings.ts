import { posix } from 'node:path';
import { Scalar, type Document } from 'yaml';
import { getList, getString } from '../../../../api/json.ts';
import { NODE_ROOT, STORE_SECRET } from '../../../../api/shipping.ts';
import { readsLog } from '../../../../operator/plan/objects/shipping.ts';
import { sha256Hex } from '../../../../policy/hash.ts';
import {
  changeOption,
  CONTAINER,
  findLoginOrigin,
  findOption,
  listArgs,
  locateLoginName,
  POD,
  type Workloads,
} from './workloads.ts';

export interface ShippingSettings {
  store?: string | undefined;
  image?: string | undefined;
  /** The paths of log files on the nodes. */
  logs: readonly string[];
  /** The keys of the nodes' NoSchedule taints. */
  taints: readonly string[];
}

/** Changes only the given settings. */
export function applySettings({ guard, shipper }: Workloads, settings: ShippingSettings): void {
  const { image, logs, store, taints } = settings;
  const loginOrigin = findLoginOrigin(shipper);
  if (store !== undefined) changeOption(shipper, '--store', store);
  const { origin = loginOrigin } = URL.parse(findOption(shipper, '--store') ?? '') ?? {};
  if (origin !== undefined && origin !== loginOrigin) useOwnLogin(shipper, origin);
  for (const workload of [shipper, guard]) {
    if (image !== undefined) workload.setIn([...CONTAINER, 'image'], image);
    for (const log of logs) addLog(workload, log);
  }
  for (const key of taints) addToleration(guard, key);
}

/** Each store has its own Secret, so a Pod gets the new address and the new login together, and a revert restores both. */
function useOwnLogin(shipper: Document, origin: string): void {
  const path = locateLoginName(shipper);
  if (path === undefined) return;
  shipper.setIn(path, `${STORE_SECRET}-${sha256Hex(origin).slice(0, 8)}`);
  changeOption(shipper, '--login-for', origin);
}

function addLog(workload: Document, log: string): void {
  const path = posix.dirname(log);
  if (readsLog(listArgs(workload), log)) return;
  workload.addIn([...CONTAINER, 'args'], `--file=${NODE_ROOT}${log}`);
  const name = `log-${sha256Hex(path).slice(0, 8)}`;
  if (getList(workload.toJS(), ...POD, 'volumes').some((each) => getString(each, 'name') === name)) return;
  addItem(workload, [...CONTAINER, 'volumeMounts'], { name, mountPath: NODE_ROOT + path, readOnly: true });
  addItem(workload, [...POD, 'volumes'], { name, hostPath: { path, type: 'DirectoryOrCreate' } });
}

function addToleration(guard: Document, key: string): void {
  const covers = (each: unknown) =>
    getString(each, 'key') === key &&
    getString(each, 'operator') === 'Exists' &&
    (getString(each, 'effect') ?? 'NoSchedule') === 'NoSchedule';
  // Kubernetes reads YAML 1.1, in which a key such as "on" would be a boolean.
  const quoted = Object.assign(new Scalar(key), { type: Scalar.QUOTE_SINGLE });
  if (!getList(guard.toJS(), ...POD, 'tolerations').some(covers))
    addItem(guard, [...POD, 'tolerations'], { key: quoted, operator: 'Exists' });
}

function addItem(workload: Document, list: readonly unknown[], item: object): void {
  if (!workload.hasIn(list)) workload.setIn(list, workload.createNode([]));
  workload.addIn(list, workload.createNode(item, { flow: true }));
}
