/**
 * Abstracts the list and watch requests, so that the reflector does not depend on a transport. The reflector inspects three optional
 * properties of errors: `status` (the HTTP status), `reason` (from the Status object) and `retryAfterMs`.
 */
export interface ListWatcher {
  list(request: ListRequest): Promise<ListPage>;
  /**
   * Opens one watch stream and invokes the callbacks in order. Resolves when the server closes the stream. Rejects in all other cases, such
   * as an ERROR event (with the code of its Status) or a callback that throws.
   */
  watch(request: WatchRequest): Promise<void>;
}

export interface ListRequest {
  readonly limit: number;
  /** The continue token from the previous page. Undefined for the first page, which is served from the most recent state. */
  readonly continueToken: string | undefined;
  readonly signal: AbortSignal;
}

export interface ListPage {
  readonly items: readonly unknown[];
  readonly resourceVersion: string;
  /** Undefined on the last page of the list. */
  readonly continueToken: string | undefined;
}

export interface WatchRequest {
  /** The resourceVersion to resume from. Undefined if `sendInitialEvents` is set. */
  readonly resourceVersion: string | undefined;
  /** Requests a WatchList: an ADDED event for each existing object, followed by an annotated bookmark. */
  readonly sendInitialEvents: boolean;
  /** The server closes the stream after this many seconds. */
  readonly timeoutSeconds: number;
  readonly signal: AbortSignal;
  /** Called when the server accepts the watch. */
  readonly onOpen: () => void;
  /** Called whenever data arrives, to show that the connection is alive. */
  readonly onBytes: () => void;
  /** Called for each ADDED, MODIFIED, DELETED or BOOKMARK event. */
  readonly onEvent: (type: string, object: unknown) => void;
}
