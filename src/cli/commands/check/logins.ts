import { at, getString } from '../../../api/json.ts';
import { CONFIG_MAPS, SECRETS, type Resource } from '../../../api/kinds.ts';
import { getLoginKey, SHIPPING, STORE_SECRET } from '../../../api/shipping.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import { readObjectMeta } from '../../../operator/plan/objects/object-meta.ts';
import { formatList } from '../../../text/format.ts';
import type { Fleet } from '../../fleet/read/read-fleet.ts';
import { info, reportSkipped, warn, type Finding } from './finding.ts';

const CHECK = 'login';

/** Returns the name of the Secret that the shippers of each namespace mount, or undefined if the user may not read that. */
export async function readLoginNames(fleet: Fleet): Promise<Map<string, string> | undefined> {
  if (!fleet.cache.clusters.list().some(({ hasShippingLabel }) => hasShippingLabel)) return new Map();
  const readName = (raw: unknown) =>
    /\bsecretName: +["']?(audit-store[\w-]*)/.exec(getString(raw, 'data', 'workloads.yaml') ?? '')?.[1] ?? '';
  return listByName(fleet, CONFIG_MAPS, SHIPPING, readName);
}

/** A store may need no login, so a missing one is a warning only if another namespace has a login for the same store. */
export async function checkLogins(fleet: Fleet, names: Map<string, string> | undefined): Promise<Finding[]> {
  if (names?.size === 0) return [];
  const hasLogin = (raw: unknown) =>
    at(raw, 'data', getLoginKey(names?.get(readObjectMeta(raw).namespace) ?? '')) !== undefined;
  const secrets = names && (await listByName(fleet, SECRETS, STORE_SECRET, hasLogin));
  if (secrets === undefined || names === undefined)
    return [reportSkipped(CHECK, "the store's login", 'You cannot list ConfigMaps or Secrets.')];
  const mounted = [...names].filter(([, name]) => name !== '');
  return [...Map.groupBy(mounted, ([, name]) => name).values()].flatMap((group) => {
    const missing = group.map(([namespace]) => namespace).filter((namespace) => !secrets.get(namespace));
    if (missing.length === 0) return [];
    const problem = `namespace ${formatList(missing)} has no login for its store in Secret "${STORE_SECRET}"`;
    const command = '"kubectl audit-policy store-login FOLDER --store URL --token-file token"';
    return missing.length < group.length
      ? warn(CHECK, `${problem}, although other namespaces do. Run ${command}`)
      : info(CHECK, `${problem}. If the store needs one, run ${command}`);
  });
}

async function listByName<T>(
  { namespace, session }: Fleet,
  kind: Resource,
  name: string,
  read: (raw: unknown) => T,
): Promise<Map<string, T> | undefined> {
  const scope = { namespace, fieldSelector: `metadata.name=${name}` };
  try {
    return new Map(
      await listAll(
        session.client,
        kind,
        scope,
        (raw) => [readObjectMeta(raw).namespace, read(raw)] as const,
      ),
    );
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    return undefined;
  }
}
