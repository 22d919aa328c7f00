/**
 * Sends the two requests of a reflector, which therefore knows no transport.
 * The reflector reads three properties of an error: `status` (HTTP), `reason` (from the Status) and
 * `retryAfterMs`. Each may be missing.
 */
export interface ListWatcher {
  list(request: ListRequest): Promise<ListPage>;
  /**
   * Opens one watch stream and calls back in its order. Resolves when the server ends the stream.
   * Rejects on any other end: an ERROR event, with the status of its Status, or an error that a callback
   * threw.
   */
  watch(request: WatchRequest): Promise<void>;
}

export interface ListRequest {
  /** Objects per page. */
  readonly limit: number;
  /**
   * Token of the previous page. Undefined for the first page, which the server reads from its newest state.
   */
  readonly continueToken: string | undefined;
  readonly signal: AbortSignal;
}

export interface ListPage {
  /** Objects as parsed JSON. */
  readonly items: readonly unknown[];
  readonly resourceVersion: string;
  /** Undefined on the last page. */
  readonly continueToken: string | undefined;
}

export interface WatchRequest {
  /** Version to resume from; undefined together with `sendInitialEvents`. */
  readonly resourceVersion: string | undefined;
  /** Requests the whole collection first: ADDED events, then an annotated bookmark (WatchList). */
  readonly sendInitialEvents: boolean;
  /** The server ends the stream after this time. */
  readonly timeoutSeconds: number;
  readonly signal: AbortSignal;
  /** Called when the server accepts the watch. */
  readonly onOpen: () => void;
  /** Called when bytes arrive, which proves that the connection is alive. */
  readonly onBytes: () => void;
  /** Called for each ADDED, MODIFIED, DELETED or BOOKMARK event. */
  readonly onEvent: (type: string, object: unknown) => void;
}
