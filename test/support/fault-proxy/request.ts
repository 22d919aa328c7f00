/** A request as the proxy saw it. */
export interface ProxiedRequest {
  /** The 1-based index of the request. */
  readonly index: number;
  readonly method: string;
  /** The path without the query. */
  readonly path: string;
  readonly query: URLSearchParams;
  /** Plural name of the kind, e.g. `helmreleases`; empty for paths outside the API's collections. */
  readonly kind: string;
  readonly namespace: string | undefined;
  /** The object's name, or undefined for a collection. */
  readonly name: string | undefined;
  readonly subresource: string | undefined;
  readonly isWatch: boolean;
  /** Whether the request is a watch that begins with the whole collection. */
  readonly isWatchList: boolean;
  /** Whether the request is a GET of a whole collection, other than a watch. */
  readonly isList: boolean;
  /** Whether the request is a POST, PUT, PATCH or DELETE, other than a dry run. */
  readonly isWrite: boolean;
  /** The time of arrival, in milliseconds of the proxy's monotonic clock. */
  readonly at: number;
  /** The Accept header. */
  accept?: string | undefined;
  /** The status of the response to the client, or undefined until there is one. */
  status?: number;
  /** The fault that the proxy applied, if any. */
  fault?: string;
}

/** Conditions that a request must all meet. */
export interface Match {
  readonly method?: string;
  /** The plural name, such as `configmaps`. */
  readonly kind?: string;
  readonly namespace?: string;
  readonly name?: string;
  /** The subresource; `''` for none. */
  readonly subresource?: string;
  readonly isWatch?: boolean;
  readonly isWatchList?: boolean;
  readonly isList?: boolean;
  readonly isWrite?: boolean;
  readonly also?: (request: ProxiedRequest) => boolean;
}

const WRITES = new Set(['POST', 'PUT', 'PATCH', 'DELETE']);

/**
 * Parses the method, path and query of a request.
 * @param url path with its query
 * @param at time of arrival
 */
export function readRequest(index: number, method: string, url: string, at: number): ProxiedRequest {
  const { pathname, searchParams: query } = new URL(url, 'https://proxy');
  const place = readPlace(pathname);
  const isTrue = (name: string) => ['true', '1'].includes(query.get(name) ?? '');
  const isRead = method === 'GET';
  const isWatch = isRead && isTrue('watch');
  return {
    index,
    method,
    path: pathname,
    query,
    ...place,
    isWatch,
    isWatchList: isWatch && isTrue('sendInitialEvents'),
    isList: isRead && !isWatch && place.kind !== '' && place.name === undefined,
    isWrite: WRITES.has(method) && !query.has('dryRun'),
    at,
  };
}

function readPlace(path: string): Pick<ProxiedRequest, 'kind' | 'namespace' | 'name' | 'subresource'> {
  const parts = path.split('/').slice(1);
  const rest = parts[0] === 'api' ? parts.slice(2) : parts[0] === 'apis' ? parts.slice(3) : [];
  const isNamespaced = rest[0] === 'namespaces' && rest.length > 2;
  const [kind = '', name, subresource] = isNamespaced ? rest.slice(2) : rest;
  return { kind, namespace: isNamespaced ? rest[1] : undefined, name, subresource };
}

export function matches(request: ProxiedRequest, { also, subresource, ...parts }: Match): boolean {
  for (const [part, expected] of Object.entries(parts)) {
    if (request[part as keyof typeof parts] !== expected) return false;
  }
  if (subresource !== undefined && subresource !== (request.subresource ?? '')) return false;
  return also?.(request) ?? true;
}

/** Returns a key for the collection, or the part of it, that a list or watch reads. */
export function buildCollectionKey({ path, query }: ProxiedRequest): string {
  return [path, query.get('labelSelector') ?? '', query.get('fieldSelector') ?? ''].join(' ');
}
