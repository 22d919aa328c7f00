export interface ObjectIdentity {
  /** The store and queue key: `namespace/name`, or `name` for cluster-scoped kinds. */
  readonly key: string;
  readonly namespace: string | undefined;
  readonly name: string;
  readonly resourceVersion: string;
}

/** @throws TypeError if the object has no name or no resourceVersion */
export function readIdentity(raw: unknown): ObjectIdentity {
  const metadata = getProperty(raw, 'metadata');
  const name = getProperty(metadata, 'name');
  const namespace = getProperty(metadata, 'namespace');
  const resourceVersion = getProperty(metadata, 'resourceVersion');
  if (typeof name !== 'string' || name === '') throw new TypeError('object: metadata.name is missing');
  if (typeof resourceVersion !== 'string' || resourceVersion === '') {
    throw new TypeError(`object "${name}": metadata.resourceVersion is missing`);
  }
  const space = typeof namespace === 'string' && namespace !== '' ? namespace : undefined;
  return { key: toObjectKey(space, name), namespace: space, name, resourceVersion };
}

export function toObjectKey(namespace: string | undefined, name: string): string {
  return namespace === undefined ? name : `${namespace}/${name}`;
}

/** Reads the resourceVersion of any watch event object, including a bookmark, which has no name. */
export function readResourceVersion(raw: unknown): string | undefined {
  const resourceVersion = getProperty(getProperty(raw, 'metadata'), 'resourceVersion');
  return typeof resourceVersion === 'string' && resourceVersion !== '' ? resourceVersion : undefined;
}

export function readAnnotation(raw: unknown, name: string): string | undefined {
  const value = getProperty(getProperty(getProperty(raw, 'metadata'), 'annotations'), name);
  return typeof value === 'string' ? value : undefined;
}

function getProperty(value: unknown, name: string): unknown {
  if (typeof value !== 'object' || value === null || !Object.hasOwn(value, name)) return undefined;
  return (value as Readonly<Record<string, unknown>>)[name];
}
