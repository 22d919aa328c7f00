import {
  createSecureContext,
  getCACertificates,
  type SecureContext,
  type SecureContextOptions,
} from 'node:tls';

/**
 * Creates a context that trusts only the given CAs, or the system's CAs if none are given. As in kubectl, a trusted CA need not be a root.
 * https://nodejs.org/api/tls.html#tlscreatesecurecontextoptions
 */
export function createTlsContext({ ca = listSystemCas(), cert, key }: SecureContextOptions): SecureContext {
  return createSecureContext({ ca, cert, key, allowPartialTrustChain: true });
}

/**
 * Lists the CAs of the operating system and of NODE_EXTRA_CA_CERTS. The public CAs that Node.js bundles are added only where the system's
 * list may be missing them: outside Linux, and in an image without CAs.
 */
export function listSystemCas(platform = process.platform, listCas = getCACertificates): string[] {
  const system = listCas('system');
  const isComplete = platform === 'linux' && system.length > 0;
  return [...new Set([...system, ...listCas('extra'), ...(isComplete ? [] : listCas('bundled'))])];
}
