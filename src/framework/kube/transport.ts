export interface KubeRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** The path relative to the server URL, with each segment already encoded (see resources.ts). */
  readonly path: string;
  readonly query?: Query | undefined;
  /** A string body is sent as is. Any other value is serialized as JSON. */
  readonly body?: unknown;
  /** Defaults to `application/json`. */
  readonly contentType?: string | undefined;
  /** Defaults to `application/json`. */
  readonly accept?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  /** The timeout per attempt, excluding time spent in the concurrency limiter. Defaults to 30 seconds. */
  readonly timeoutMs?: number | undefined;
  /** Larger responses fail with `TooLarge`. There is no limit by default. */
  readonly maxBytes?: number | undefined;
  /** Sends the request only when no other requests are waiting. */
  readonly lowPriority?: boolean | undefined;
  /**
   * Called before each attempt, once the connection is ready. If the guard throws, nothing is sent and the request fails with that error.
   */
  readonly guard?: (() => void) | undefined;
  /** Set this to false to disable the transport's retries (retry-rules.ts) when the caller handles retries itself. */
  readonly isRetried?: boolean | undefined;
}

/** The query parameters of a request. Parameters with an undefined value are omitted. */
export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

/** A 2xx response. Any other status is thrown as a `KubeError`. */
export interface KubeResponse {
  readonly status: number;
  /** Header names are in lower case. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** The parsed JSON, the raw text if the response is not JSON, or undefined if the body is empty. */
  readonly body: unknown;
}

/** A long-running request such as a watch. It uses a dedicated connection and bypasses the concurrency limit. */
export interface KubeStreamRequest {
  readonly accept?: string | undefined;
  readonly path: string;
  readonly query?: Query | undefined;
  readonly signal: AbortSignal;
  /** Called once the server has responded with 200. */
  readonly onOpen?: (() => void) | undefined;
  /** Called with the size of each chunk. */
  readonly onBytes?: ((count: number) => void) | undefined;
  /** Called with each non-empty line, without the trailing newline. If the callback throws, the stream fails with that error. */
  readonly onLine: (line: string) => void;
}

/** Sends requests to one API server. */
export interface Transport {
  /** @throws KubeError unless the server returns a 2xx response */
  request(request: KubeRequest): Promise<KubeResponse>;
  /**
   * Opens a stream and reads it until the server closes it.
   * @throws KubeError if the stream cannot be opened or breaks, or any error that `onLine` throws
   */
  stream(request: KubeStreamRequest): Promise<void>;
  /** Closes all connections, causing any in-flight requests to fail. */
  close(): void;
}

/** The RBAC verbs, plus `apply` to distinguish server-side apply from other patches. */
export type KubeVerb = 'get' | 'list' | 'watch' | 'create' | 'update' | 'patch' | 'apply' | 'delete';

const APPLY_CONTENT_TYPE = 'application/apply-patch+yaml';

export function getVerb({
  contentType,
  method,
  path,
}: Pick<KubeRequest, 'contentType' | 'method' | 'path'>): KubeVerb {
  switch (method) {
    case 'GET':
      return isCollection(path) ? 'list' : 'get';
    case 'POST':
      return 'create';
    case 'PUT':
      return 'update';
    case 'PATCH':
      return contentType === APPLY_CONTENT_TYPE ? 'apply' : 'patch';
    case 'DELETE':
      return 'delete';
  }
}

/** Matches `/api/v1/[namespaces/NS/]PLURAL` and `/apis/GROUP/VERSION/[namespaces/NS/]PLURAL`. */
function isCollection(path: string): boolean {
  const [root, ...rest] = path.split('/').slice(1);
  const segments = rest.slice(root === 'api' ? 1 : 2);
  const isInNamespace = segments[0] === 'namespaces' && segments.length > 2;
  return segments.length - (isInNamespace ? 2 : 0) === 1;
}
