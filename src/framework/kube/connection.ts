import type { Agent } from 'node:https';

/** Describes how to reach one API server. */
export interface Connection {
  /** May have a path, which prefixes the path of every request. */
  readonly server: URL;
  /** Namespace of the context or of the ServiceAccount; undefined if there is none. */
  readonly namespace: string | undefined;
  /**
   * Reads the current credentials. This is cheap enough for every few seconds, but not for every request.
   * @param isRejected the server rejected the last credentials: ignore all caches
   * @throws Error if a file or an exec plugin fails
   */
  credentials(isRejected: boolean): Promise<Credentials>;
}

/** Authenticates the caller to the server, and the server to the caller. */
export interface Credentials {
  /** A header with several values is sent once for each value. */
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly tls: TlsSettings;
  /** Tunnels to the server if the kubeconfig has a proxy-url; otherwise undefined. */
  readonly proxyAgent: Agent | undefined;
}

/** All texts are PEM. */
export interface TlsSettings {
  readonly ca?: Pem;
  readonly cert?: Pem;
  readonly key?: Pem;
  /** Expected name in the server's certificate, if it differs from the URL. */
  readonly servername?: string;
  /** False accepts any server certificate. */
  readonly rejectUnauthorized?: boolean;
}

type Pem = string | Buffer;

/** Compares the settings byte for byte. */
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

/** Sends all requests as another user. The API server checks the caller's permission to `impersonate`. */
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
