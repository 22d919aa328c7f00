import { X509Certificate } from 'node:crypto';
import type { ServiceFactory } from '../controllers/manager.ts';
import type { KubernetesVersion } from '../../policy/kubernetes-version.ts';
import type { PlanSettings } from '../plan/types.ts';
import { CertificateFiles } from './certificates/files.ts';
import { SelfSignedCertificates, type SelfSignedCertificateNames } from './certificates/self-signed.ts';
import { type CertificateSource, WebhookServer } from './server.ts';
import type { Validator } from './validator.ts';
import { createMinimumsReader } from './mounted-minimums.ts';
import type { AdmissionLint } from './policy.ts';
import { createReviewers } from './reviewers.ts';

export interface WebhookOptions {
  /** Defaults to all addresses. */
  host?: string | undefined;
  port: number;
  /** The Kubernetes version to assume for clusters whose version is unknown. */
  assumedVersion: KubernetesVersion;
  rolloutScope?: PlanSettings['rolloutScope'] | undefined;
  /** Omit to disable linting. */
  lint?: AdmissionLint | undefined;
  /** Whether to warn about a policy that is too large for injection or a ClusterClass. */
  hasSizeLimit?: boolean | undefined;
  /** The directory in which the ConfigMap of minimum audit requirements is mounted. */
  minimumDir?: string | undefined;
  /** The watched namespaces. Defaults to all. In other namespaces, policies are validated but references are not checked. */
  namespaces?: readonly string[];
  certificates: SelfSignedCertificateNames | { dir: string };
  /** See `WebhookServerOptions`. */
  requestTimeoutMs?: number;
  validator: Validator;
}

/** Creates the admission webhook service, which runs on every replica. */
export function createWebhookService(options: WebhookOptions): ServiceFactory {
  return (context) => {
    const { assumedVersion, certificates, lint, namespaces = [], rolloutScope, validator } = options;
    const isSynced = (namespace: string): boolean =>
      context.isCacheReady(namespace) && (namespaces.length === 0 || namespaces.includes(namespace));
    const minimums = options.minimumDir === undefined ? undefined : createMinimumsReader(options.minimumDir);
    context.metrics?.setMinimumProblems(() => minimums?.()?.problems.length ?? 0);
    const server = new WebhookServer({
      ...options,
      ...context,
      reviewers: createReviewers({
        ...context,
        validator,
        assumedVersion,
        lint,
        hasSizeLimit: options.hasSizeLimit,
        minimums,
        isSynced,
        rolloutScope,
      }),
    });
    const source: CertificateSource =
      'dir' in certificates
        ? new CertificateFiles({ ...context, ...certificates })
        : new SelfSignedCertificates({ ...context, ...certificates });
    return {
      name: 'webhook',
      isReady: () => server.isServing,
      async run(signal) {
        await server.listen();
        try {
          await source.run((certificate) => {
            server.setCertificate(certificate);
            context.metrics?.recordCertificateExpiry(new X509Certificate(certificate.cert).validToDate);
          }, signal);
        } finally {
          await server.close();
        }
      },
    };
  };
}
