import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '../../../framework/observability/logger.ts';
import type { Clock } from '../../../framework/runtime/clock.ts';
import type { CertificateSource, SetCertificate } from '../server.ts';

export interface CertificateFilesOptions {
  /** A directory with tls.crt and tls.key, such as a mounted cert-manager Secret. */
  dir: string;
  clock: Clock;
  logger: Logger;
}

const POLL_INTERVAL_MS = 5_000;

/**
 * Loads certificates that another tool, such as cert-manager, provides. The files are polled, because the kubelet updates a mounted Secret
 * by swapping a parent symlink, which a watch on the files does not notice:
 * https://github.com/kubernetes/kubernetes/blob/73496c4aae40de07b19312731b011301e3181a3b/pkg/volume/util/atomic_writer.go
 */
export class CertificateFiles implements CertificateSource {
  readonly #options: CertificateFilesOptions;

  constructor(options: CertificateFilesOptions) {
    this.#options = options;
  }

  async run(setCertificate: SetCertificate, signal: AbortSignal): Promise<void> {
    const { dir, clock, logger } = this.#options;
    let inUse = '';
    let lastError = '';
    while (!signal.aborted) {
      try {
        const cert = await readFile(join(dir, 'tls.crt'), 'utf8');
        const key = await readFile(join(dir, 'tls.key'), 'utf8');
        if (cert + key !== inUse) {
          setCertificate({ cert, key });
          inUse = cert + key;
          logger.info({ dir }, 'webhook certificate: in use');
        }
        lastError = '';
      } catch (error) {
        // The certificate and key may not match if they were replaced between the two reads. The next attempt reads a matching pair.
        const message = error instanceof Error ? error.message : '';
        if (message !== lastError) logger.warn({ dir, err: error }, 'webhook certificate: not usable');
        lastError = message;
      }
      await clock.sleep(POLL_INTERVAL_MS, signal).catch(() => undefined);
    }
  }
}
