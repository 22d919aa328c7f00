import type { Resource } from '../../api/kinds.ts';

export interface ObjectName {
  /** Required for namespaced kinds, ignored for others. */
  readonly namespace?: string | undefined;
  readonly name: string;
}

/** Returns `v1`, or `group/version`. */
export function getApiVersion(resource: Pick<Resource, 'group' | 'version'>): string {
  return resource.group === '' ? resource.version : `${resource.group}/${resource.version}`;
}

/**
 * Builds the path of a collection; without a `namespace`, that of all namespaces.
 * Names are percent-encoded, so that no name can change the rest of the path.
 * @throws RangeError for an empty name, `.` and `..`, which no encoding makes safe
 */
export function collectionPath(resource: Resource, namespace?: string): string {
  const root = resource.group === '' ? ['api'] : ['apis', resource.group];
  const scope = resource.namespaced && namespace !== undefined ? ['namespaces', namespace] : [];
  return `/${[...root, resource.version, ...scope, resource.plural].map(encodeSegment).join('/')}`;
}

/**
 * Builds the path of one object or of its subresource.
 * @throws RangeError as `collectionPath`, and for a namespaced kind without a namespace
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
  // URL parsers resolve dot segments even when encoded, so these would address another object.
  if (segment === '' || segment === '.' || segment === '..') {
    throw new RangeError(`API path: "${segment}" is not a valid name`);
  }
  return encodeURIComponent(segment);
}
