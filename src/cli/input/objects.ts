import { listParseErrors, readObjects, type ParsedObject } from '../../analysis/embedded/objects.ts';
import { at, isObject, getString } from '../../api/json.ts';
import {
  HELM_RELEASE_API_VERSION,
  isObjectName,
  K0RDENT_GROUP,
  CAPI_GROUP,
  LABEL_DELIVERY,
} from '../../api/names.ts';
import { UsageError } from '../io.ts';
import { formatUsageProblem } from '../output/problems.ts';
import { printableLine } from '../output/terminal.ts';
import { readBuiltObjects } from './built-objects.ts';
import type { Input } from './files.ts';

const objectsByInput = new WeakMap<Input, readonly ParsedObject[]>();

/** Parses an input only once. Several checks read each input, and the output of kustomize can have megabytes. */
export function readInputObjects(input: Input): readonly ParsedObject[] {
  return objectsByInput.getOrInsertComputed(input, () =>
    (input.isBuilt ? readBuiltObjects : readObjects)(input.text),
  );
}

/** The kinds that the commands read. All other kinds are skipped. */
export type KnownKind = 'ClusterAuditPolicy' | 'ClusterDeployment' | 'HelmRelease' | 'Cluster';

/**
 * Returns an object's kind if it is one that the commands read. The API group must match, because other projects also define a
 * ClusterDeployment kind. A missing apiVersion is accepted here and rejected by `qualifyObject`.
 */
export function findKnownKind({ value }: ParsedObject): KnownKind | undefined {
  const apiVersion = getString(value, 'apiVersion') ?? '';
  const isInGroup = (group: string) => apiVersion === '' || parseApiGroup(apiVersion) === group;
  const kind = getString(value, 'kind');
  if (kind === 'ClusterDeployment' && isInGroup(K0RDENT_GROUP)) return kind;
  if (kind === 'HelmRelease' && isInGroup(parseApiGroup(HELM_RELEASE_API_VERSION))) return kind;
  if (kind === 'Cluster' && isInGroup(CAPI_GROUP) && at(value, 'metadata', 'labels', LABEL_DELIVERY))
    return kind;
  return kind === 'ClusterAuditPolicy' ? kind : undefined;
}

export function parseApiGroup(apiVersion: string): string {
  return apiVersion.includes('/') ? (apiVersion.split('/')[0] ?? '') : '';
}

export function formatLocation(source: Input, { startLine, value }: ParsedObject): string {
  if (source.isBuilt !== true) return `${source.name}:${startLine}`;
  const key = ['namespace', 'name'].flatMap((field) => getString(value, 'metadata', field) ?? []).join('/');
  return `${source.name}: ${printableLine(`${getString(value, 'kind') ?? ''} ${key}`)}`;
}

/** Validates an object's apiVersion and name, and returns a copy whose namespace defaults to `namespace`. */
export function qualifyObject(
  source: Input,
  object: ParsedObject,
  kind: KnownKind,
  namespace: string,
): unknown {
  const fail = (problem: string) =>
    new UsageError(`${formatLocation(source, object)}: this ${kind} has ${problem}.`);
  // If a ClusterAuditPolicy is missing its apiVersion, that is reported later, together with the policy's other problems.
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

export function createReadError(source: Input, object: ParsedObject): UsageError {
  const [first] = listParseErrors(object);
  return new UsageError(first ? formatUsageProblem(source, first) : `${source.name}: cannot be read.`);
}
