import type { Resource } from '../../api/kinds.ts';

export interface ObjectName {
  /** Required for namespaced kinds, and ignored for cluster-scoped kinds. */
  readonly namespace?: string | undefined;
  readonly name: string;
}

/** Returns `v1` for the core group, and `group/version` for all others. */
export function getApiVersion(resource: Pick<Resource, 'group' | 'version'>): string {
  return resource.group === '' ? resource.version : `${resource.group}/${resource.version}`;
}

/**
 * Builds the API path of a collection, across all namespaces if none is given. Segments are percent-encoded to prevent path injection.
 * @throws RangeError if a segment is empty, `.` or `..`, which cannot be encoded safely
 */
export function collectionPath(resource: Resource, namespace?: string): string {
  const root = resource.group === '' ? ['api'] : ['apis', resource.group];
  const scope = resource.namespaced && namespace !== undefined ? ['namespaces', namespace] : [];
  return `/${[...root, resource.version, ...scope, resource.plural].map(encodeSegment).join('/')}`;
}

/**
 * Builds the API path of an object or subresource.
 * @throws RangeError if a segment is invalid, or if a namespaced kind has no namespace
 */
export function objectPath(
  resource: Resource,
  { namespace, name }: ObjectName,
  subresource?: string,
): string {
  if (resource.namespaced && namespace === undefined) {
    throw new RangeError(`${resource.kind} "${name}": the namespace is missing`);
  }
  const path = `${collectionPath(resource, namespace)}/${encodeSegment(name)}`;
  return subresource === undefined ? path : `${path}/${encodeSegment(subresource)}`;
}

function encodeSegment(segment: string): string {
  // Reject these names, because URL parsers resolve even encoded dot segments and the request would reach a different object.
  if (segment === '' || segment === '.' || segment === '..') {
    throw new RangeError(`API path: "${segment}" is not a valid name`);
  }
  return encodeURIComponent(segment);
}
