import type { Credentials } from './credentials.ts';

/** Options that may differ from one start of the API server to the next. */
export interface ApiserverOptions {
  /** Audit policy. Its events go to the control plane's audit.log. Without a policy, the API server records no events. */
  auditPolicyFile?: string;
  /** URL of another control plane's etcd, whose data this API server uses. */
  etcdUrl?: string;
  /** Extra flags as `--name=value`. They come last, so they override the others. */
  extraArgs?: string[];
  /** Enables the ServiceAccount admission plugin. Pods then need a ServiceAccount that exists. */
  serviceAccountAdmission?: boolean;
}

interface ApiserverSetup {
  etcdUrl: string;
  port: number;
  credentials: Credentials;
  auditLog: string;
}

export function buildApiserverArgs(setup: ApiserverSetup, options: ApiserverOptions): string[] {
  const { credentials } = setup;
  const args = {
    'etcd-servers': options.etcdUrl ?? setup.etcdUrl,
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'secure-port': String(setup.port),
    // The endpoint reconciler rejects a loopback address, and would log an error every ten seconds.
    'endpoint-reconciler-type': 'none',
    'cert-dir': credentials.certDir,
    'token-auth-file': credentials.tokenFile,
    'authorization-mode': 'RBAC',
    'service-account-issuer': 'https://kubernetes.default.svc.cluster.local',
    'service-account-key-file': credentials.serviceAccountKeyFile,
    'service-account-signing-key-file': credentials.serviceAccountKeyFile,
    'service-cluster-ip-range': '10.0.0.0/24',
    'allow-privileged': 'true',
    'shutdown-delay-duration': '0s',
    ...(options.serviceAccountAdmission ? {} : { 'disable-admission-plugins': 'ServiceAccount' }),
    ...(options.auditPolicyFile === undefined
      ? {}
      : { 'audit-policy-file': options.auditPolicyFile, 'audit-log-path': setup.auditLog }),
  };
  return [...Object.entries(args).map(([name, value]) => `--${name}=${value}`), ...(options.extraArgs ?? [])];
}

/**
 * Returns the flags for a single-member etcd on loopback, without authentication. fsync is disabled, because the data need not survive a
 * machine crash.
 */
export function buildEtcdArgs(dataDir: string, clientUrl: string, peerPort: number): string[] {
  const peerUrl = `http://127.0.0.1:${String(peerPort)}`;
  const args = {
    name: 'default',
    'data-dir': dataDir,
    'listen-client-urls': clientUrl,
    'advertise-client-urls': clientUrl,
    'listen-peer-urls': peerUrl,
    'initial-advertise-peer-urls': peerUrl,
    'initial-cluster': `default=${peerUrl}`,
    'unsafe-no-fsync': 'true',
    'quota-backend-bytes': String(8 * 1024 ** 3),
    'log-level': 'warn',
  };
  return Object.entries(args).map(([name, value]) => `--${name}=${value}`);
}
