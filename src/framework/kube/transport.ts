export interface KubeRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Relative to the server's URL, with each segment encoded (see resources.ts). */
  readonly path: string;
  readonly query?: Query | undefined;
  /** Sent as JSON, except for a string, which is sent unchanged. */
  readonly body?: unknown;
  /** Default `application/json`. */
  readonly contentType?: string | undefined;
  /** Default `application/json`. */
  readonly accept?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Limits each attempt; excludes the wait for the limiter. Default 30,000. */
  readonly timeoutMs?: number | undefined;
  /** Limits the length of the answer; a longer one fails with `TooLarge`. Default: no limit. */
  readonly maxBytes?: number | undefined;
  /** Sends the request only when no others wait. */
  readonly lowPriority?: boolean | undefined;
  /**
   * Called right before each attempt, when the connection is ready. If it throws, nothing is sent and the
   * request rejects with that error.
   */
  readonly guard?: (() => void) | undefined;
  /**
   * False disables the retries of the transport (retry-rules.ts), for callers with their own back-off.
   * Default true.
   */
  readonly isRetried?: boolean | undefined;
}

/** Undefined parameters are omitted. */
export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

/** An answer with a status in 200-299. All others are thrown as `KubeError`. */
export interface KubeResponse {
  readonly status: number;
  /** Header names are in lower case. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** Parsed JSON; undefined for an empty body, and text if the answer is not JSON. */
  readonly body: unknown;
}

/**
 * A request with an endless answer, such as a watch. It has its own connection and does not count for the
 * limiter.
 */
export interface KubeStreamRequest {
  readonly path: string;
  readonly query?: Query | undefined;
  readonly signal: AbortSignal;
  /** Called when the server has answered 200. */
  readonly onOpen?: (() => void) | undefined;
  /** Called with the size of each chunk. */
  readonly onBytes?: ((count: number) => void) | undefined;
  /**
   * Called with each line that is not empty, without its line feed. If it throws, the stream ends with that
   * error.
   */
  readonly onLine: (line: string) => void;
}

/** Carries requests to one API server. */
export interface Transport {
  /**
   * Sends a request and reads its answer.
   * @throws KubeError for everything but an answer in 200-299
   */
  request(request: KubeRequest): Promise<KubeResponse>;
  /**
   * Opens a stream and reads it to its end.
   * @throws KubeError if the stream does not open or breaks, or the error of `onLine`
   */
  stream(request: KubeStreamRequest): Promise<void>;
  /** Closes all connections. Running requests fail. */
  close(): void;
}

/** Names the verbs as RBAC does, but separates apply from other patches. */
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
