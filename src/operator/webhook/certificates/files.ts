import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '../../../framework/observability/logger.ts';
import type { Clock } from '../../../framework/runtime/clock.ts';
import type { CertificateSource, SetCertificate } from '../server.ts';

export interface CertificateFilesOptions {
  /** Contains tls.crt and tls.key, like a mounted Secret of cert-manager. */
  dir: string;
  clock: Clock;
  logger: Logger;
}

const POLL_INTERVAL_MS = 5_000;

/**
 * Reads certificates that another program writes, for example cert-manager.
 * It polls, because the kubelet replaces a symbolic link above the files, which a file watch does not notice.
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
        // The files may be replaced between the two reads. The next attempt then reads a matching pair.
        const message = error instanceof Error ? error.message : '';
        if (message !== lastError) logger.warn({ dir, err: error }, 'webhook certificate: not usable');
        lastError = message;
      }
      await clock.sleep(POLL_INTERVAL_MS, signal).catch(() => undefined);
    }
  }
}
