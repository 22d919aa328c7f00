import { listParseErrors, type ParsedObject } from '../../analysis/embedded/objects.ts';
import { at, isObject, getString } from '../../api/json.ts';
import { HELM_RELEASE_API_VERSION, isObjectName, K0RDENT_GROUP } from '../../api/names.ts';
import { UsageError } from '../io.ts';
import { formatUsageProblem } from '../output/problems.ts';
import type { Input } from './files.ts';

/** The kinds that commands read; they skip all others. */
export type KnownKind = 'ClusterAuditPolicy' | 'ClusterDeployment' | 'HelmRelease';

/**
 * Returns the kind of an object if a command reads it. The group counts, since other projects have a ClusterDeployment, too. A missing
 * group is accepted here and refused by `identify`.
 */
export function findKnownKind({ value }: ParsedObject): KnownKind | undefined {
  const apiVersion = getString(value, 'apiVersion') ?? '';
  const isInGroup = (group: string) => apiVersion === '' || parseApiGroup(apiVersion) === group;
  switch (getString(value, 'kind')) {
    case 'ClusterAuditPolicy':
      return 'ClusterAuditPolicy';
    case 'ClusterDeployment':
      return isInGroup(K0RDENT_GROUP) ? 'ClusterDeployment' : undefined;
    case 'HelmRelease':
      return isInGroup(parseApiGroup(HELM_RELEASE_API_VERSION)) ? 'HelmRelease' : undefined;
    default:
      return undefined;
  }
}

export function parseApiGroup(apiVersion: string): string {
  return apiVersion.includes('/') ? (apiVersion.split('/')[0] ?? '') : '';
}

/** Returns the place where an object begins: `file:line`. */
export function formatLocation(source: Input, { startLine }: ParsedObject): string {
  return `${source.name}:${startLine}`;
}

/**
 * Returns the object with a namespace: its own, or `namespace`.
 * @throws UsageError naming file and line when the apiVersion or the name is missing or invalid
 */
export function qualifyObject(
  source: Input,
  object: ParsedObject,
  kind: KnownKind,
  namespace: string,
): unknown {
  const fail = (problem: string) =>
    new UsageError(`${formatLocation(source, object)}: this ${kind} has ${problem}.`);
  // A policy reports this among its other problems.
  if (kind !== 'ClusterAuditPolicy' && !getString(object.value, 'apiVersion')) throw fail('no apiVersion');
  const name = at(object.value, 'metadata', 'name');
  if (name === undefined || name === null || name === '') throw fail('no metadata.name');
  for (const field of ['name', 'namespace']) {
    const found = at(object.value, 'metadata', field) ?? '';
    if (found !== '' && (typeof found !== 'string' || !isObjectName(found))) {
      throw fail(`the metadata.${field} ${JSON.stringify(found)}, which Kubernetes does not accept`);
    }
  }
  const metadata = at(object.value, 'metadata');
  const own = getString(metadata, 'namespace') ?? '';
  return {
    ...(isObject(object.value) ? object.value : {}),
    metadata: { ...(isObject(metadata) ? metadata : {}), namespace: own === '' ? namespace : own },
  };
}

/** Returns the error for an object that a command needs and cannot read. */
export function createReadError(source: Input, object: ParsedObject): UsageError {
  const [first] = listParseErrors(object);
  return new UsageError(first ? formatUsageProblem(source, first) : `${source.name}: cannot be read.`);
}
