import { NAMESPACES } from '../../../api/kinds.ts';
import { FIELD_MANAGER } from '../../../api/names.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { readObjectMeta } from '../../../operator/plan/objects/object-meta.ts';
import { findOperator, locateOperator } from '../../fleet/read/operator.ts';
import { readFleet } from '../../fleet/read/read-fleet.ts';
import type { Session } from '../../fleet/read/session.ts';
import { UsageError } from '../../io.ts';
import type { Survey } from './survey.ts';
import type { Site } from './staging.ts';

/** Reads the operator and all namespaces, because the staging cluster can be outside the namespace that -n selects. */
export async function readSite(session: Session, { cache, namespace }: Survey): Promise<Site> {
  const location = locateOperator({ operatorName: FIELD_MANAGER });
  const { deployments: operators } = await findOperator(session, location);
  const site = { cache, nowMs: session.clock.now(), onlyNamespace: undefined, operators };
  if (namespace === undefined) return site;
  try {
    const all = await readFleet(session, { namespace: undefined, isReadOnly: true });
    if (!all.areClustersHidden && !all.areControlPlanesHidden) return { ...site, cache: all.cache };
  } catch (error) {
    // A tenant cannot list other namespaces.
    if (!(error instanceof UsageError)) throw error;
  }
  return { ...site, onlyNamespace: namespace };
}

/** Returns the namespaces that do not exist or are being deleted. A namespace that the user cannot read is not among them. */
export async function listMissingNamespaces(
  { client }: Session,
  namespaces: Iterable<string>,
  { cache }: Site,
): Promise<string[]> {
  const inUse = new Set(cache.clusters.list().flatMap((each) => (each.deleting ? [] : each.namespace)));
  const missing: string[] = [];
  for (const name of [...namespaces].filter((each) => !inUse.has(each)))
    try {
      const found = await client.find(NAMESPACES, { name });
      if (found === undefined || readObjectMeta(found).deleting) missing.push(name);
    } catch (error) {
      if (!isKubeError(error, 'Forbidden')) throw error;
    }
  return missing;
}
