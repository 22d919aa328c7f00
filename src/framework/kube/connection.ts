/** The address of an API server, and a source of credentials for it. */
export interface Connection {
  /** If the URL has a path, that path is prepended to every request. */
  readonly server: URL;
  /** The default namespace from the kubeconfig context or the ServiceAccount, if any. */
  readonly namespace: string | undefined;
  /** How long `credentials` may take, if a user has to log in. */
  readonly loginTimeoutMs?: number;
  /**
   * Loads the current credentials. This is cheap enough to call every few seconds, but not on every request.
   * @param isRejected true if the server rejected the previous credentials, in which case all caches are bypassed
   * @throws Error if a file cannot be read or an exec plugin fails
   */
  credentials(isRejected: boolean): Promise<Credentials>;
}

export interface Credentials {
  /** A header with several values is sent once for each value. */
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly tls: TlsSettings;
  readonly proxyUrl: string | undefined;
}

export interface TlsSettings {
  readonly ca?: Pem;
  readonly cert?: Pem;
  readonly key?: Pem;
  /** The name to verify the server certificate against, if it differs from the host in the URL. */
  readonly servername?: string;
  /** False disables verification of the server certificate. */
  readonly rejectUnauthorized?: boolean;
}

type Pem = string | Buffer;

export function isSameTls(a: TlsSettings, b: TlsSettings): boolean {
  return (
    isSamePem(a.ca, b.ca) &&
    isSamePem(a.cert, b.cert) &&
    isSamePem(a.key, b.key) &&
    a.servername === b.servername &&
    a.rejectUnauthorized === b.rejectUnauthorized
  );
}

function isSamePem(a: Pem | undefined, b: Pem | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return Buffer.from(a).equals(Buffer.from(b));
}

export interface Impersonation {
  readonly user: string;
  /** The API server adds `system:authenticated` automatically. */
  readonly groups: readonly string[];
}

/** Sends all requests as another user. The caller needs the `impersonate` permission. */
export function withImpersonation(connection: Connection, { user, groups }: Impersonation): Connection {
  return {
    ...connection,
    credentials: async (isRejected) => {
      const credentials = await connection.credentials(isRejected);
      const headers = {
        ...credentials.headers,
        'impersonate-user': user,
        ...(groups.length > 0 ? { 'impersonate-group': [...groups] } : {}),
      };
      return { ...credentials, headers };
    },
  };
}
