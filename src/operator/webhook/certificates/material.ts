import { X509Certificate, createPrivateKey } from 'node:crypto';
import { getString } from '../../../api/json.ts';
import type { IssuedCertificate } from './issue.ts';

/** The certificates and keys that all replicas share. */
export interface CertificateSet {
  /** PEM-encoded CA certificates, newest first. Only the newest CA signs, but certificates from older CAs may still be in use. */
  authorities: readonly [string, ...string[]];
  /** The private key of the newest CA. */
  authorityKey: string;
  serving: IssuedCertificate;
}

/** A validity period, in epoch milliseconds. */
export interface ValidityPeriod {
  notBefore: number;
  notAfter: number;
}

/** The inputs of `chooseRotationStep`. */
export interface CertificateInfo {
  /** The validity periods of the CAs, newest first. */
  authorities: readonly [ValidityPeriod, ...ValidityPeriod[]];
  serving: ValidityPeriod & { isByNewest: boolean };
}

/** Reads the certificates and keys from the Secret. Returns undefined if any are missing. */
export function readCertificates(secret: unknown): CertificateSet | undefined {
  const [bundle, authorityKey, cert, key] = ['ca.crt', 'ca.key', 'tls.crt', 'tls.key'].map((name) =>
    Buffer.from(getString(secret, 'data', name) ?? '', 'base64').toString('utf8'),
  );
  const [newest, ...older] =
    bundle?.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g)?.map((pem) => `${pem}\n`) ??
    [];
  if (newest === undefined || !authorityKey || !cert || !key) return undefined;
  return { authorities: [newest, ...older], authorityKey, serving: { cert, key } };
}

export function toSecretData(material: CertificateSet): Record<string, string> {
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

/** Returns the CA bundle that the API server must trust. */
export function toTrustBundle({ authorities }: Pick<CertificateSet, 'authorities'>): string {
  return authorities.map((pem) => `${pem.trim()}\n`).join('');
}

/** Parses and checks the certificates. Returns undefined if they are unreadable, inconsistent, or issued for another host. */
export function inspectCertificates(material: CertificateSet, host: string): CertificateInfo | undefined {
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

export function readValidity(certificate: X509Certificate): ValidityPeriod {
  return { notBefore: certificate.validFromDate.getTime(), notAfter: certificate.validToDate.getTime() };
}
