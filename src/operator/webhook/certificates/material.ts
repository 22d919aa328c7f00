import { X509Certificate, createPrivateKey } from 'node:crypto';
import { getString } from '../../../api/json.ts';
import type { IssuedCertificate } from './issue.ts';

/** Holds the certificates and keys that all replicas share. */
export interface Material {
  /** PEM, newest first. Only the newest signs. Certificates of the others may still be in use. */
  authorities: readonly [string, ...string[]];
  /** Key of the newest authority. */
  authorityKey: string;
  serving: IssuedCertificate;
}

/** Epoch milliseconds. */
export interface Validity {
  notBefore: number;
  notAfter: number;
}

/** Facts for the next step of the rotation. */
export interface MaterialFacts {
  /** In the order of the material. */
  authorities: readonly [Validity, ...Validity[]];
  serving: Validity & { isByNewest: boolean };
}

/** Reads the Secret; undefined if it is incomplete. */
export function readMaterial(secret: unknown): Material | undefined {
  const [bundle, authorityKey, cert, key] = ['ca.crt', 'ca.key', 'tls.crt', 'tls.key'].map((name) =>
    Buffer.from(getString(secret, 'data', name) ?? '', 'base64').toString('utf8'),
  );
  const [newest, ...older] =
    bundle?.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g)?.map((pem) => `${pem}\n`) ??
    [];
  if (newest === undefined || !authorityKey || !cert || !key) return undefined;
  return { authorities: [newest, ...older], authorityKey, serving: { cert, key } };
}

/** Returns the `data` of the Secret. */
export function toSecretData(material: Material): Record<string, string> {
  const { authorityKey, serving } = material;
  const files = {
    'ca.crt': toTrustBundle(material),
    'ca.key': authorityKey,
    'tls.crt': serving.cert,
    'tls.key': serving.key,
  };
  return Object.fromEntries(
    Object.entries(files).map(([name, text]) => [name, Buffer.from(text).toString('base64')]),
  );
}

/** Returns the authorities that the API server must trust. */
export function toTrustBundle({ authorities }: Pick<Material, 'authorities'>): string {
  return authorities.map((pem) => `${pem.trim()}\n`).join('');
}

/**
 * Reads the facts; undefined if the material is unusable: unreadable, inconsistent, or issued for another
 * host.
 */
export function inspectMaterial(material: Material, host: string): MaterialFacts | undefined {
  try {
    const [newest, ...older] = material.authorities.map((pem) => new X509Certificate(pem));
    const serving = new X509Certificate(material.serving.cert);
    if (newest === undefined) return undefined;
    const isConsistent =
      newest.ca &&
      newest.checkPrivateKey(createPrivateKey(material.authorityKey)) &&
      serving.checkPrivateKey(createPrivateKey(material.serving.key)) &&
      serving.checkHost(host) !== undefined &&
      [newest, ...older].some((authority) => serving.verify(authority.publicKey));
    if (!isConsistent) return undefined;
    return {
      authorities: [readValidity(newest), ...older.map(readValidity)],
      serving: { ...readValidity(serving), isByNewest: serving.verify(newest.publicKey) },
    };
  } catch {
    return undefined;
  }
}

export function readValidity(certificate: X509Certificate): Validity {
  return { notBefore: certificate.validFromDate.getTime(), notAfter: certificate.validToDate.getTime() };
}
