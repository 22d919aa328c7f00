import type { webcrypto } from 'node:crypto';
import type * as X509 from '@peculiar/x509';

/** A PEM-encoded certificate and its private key. */
export interface IssuedCertificate {
  cert: string;
  key: string;
}

const DAY_MS = 86_400_000;
/** A CA is renewed when a third of its lifetime (four months) remains. */
export const CA_LIFETIME_MS = 365 * DAY_MS;
/** This is shorter than a CA's remaining lifetime at renewal, so a certificate never outlives its issuer. */
export const CERTIFICATE_LIFETIME_MS = 90 * DAY_MS;
/** Certificates are backdated to tolerate clock skew on the API servers. */
export const BACKDATE_MS = 10 * 60_000;

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const SUBJECT = 'CN=audit-policy-operator-webhook-ca';

/** @param now epoch milliseconds */
export async function issueCa(now: number): Promise<IssuedCertificate> {
  const x509 = await loadX509();
  const keys = await generateKeys();
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: SUBJECT,
    ...toValidityPeriod(now, CA_LIFETIME_MS),
    signingAlgorithm: ALGORITHM,
    keys,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { cert: certificate.toString('pem'), key: await exportKey(keys.privateKey) };
}

/** @param now epoch milliseconds */
export async function issueCertificate(
  authority: IssuedCertificate,
  hosts: readonly string[],
  now: number,
): Promise<IssuedCertificate> {
  const x509 = await loadX509();
  const keys = await generateKeys();
  const issuer = new x509.X509Certificate(authority.cert);
  const certificate = await x509.X509CertificateGenerator.create({
    subject: `CN=audit-policy-operator-webhook`,
    issuer: issuer.subject,
    ...toValidityPeriod(now, CERTIFICATE_LIFETIME_MS),
    signingAlgorithm: ALGORITHM,
    publicKey: keys.publicKey,
    signingKey: await importKey(authority.key),
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
      new x509.SubjectAlternativeNameExtension(hosts.map((value) => ({ type: 'dns', value }))),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  });
  return { cert: certificate.toString('pem'), key: await exportKey(keys.privateKey) };
}

/** Loads the library on demand, since most commands never need it. */
async function loadX509(): Promise<typeof X509> {
  provideReflectMetadata();
  return await import('@peculiar/x509');
}

function toValidityPeriod(now: number, lifetimeMs: number): { notBefore: Date; notAfter: Date } {
  return { notBefore: new Date(now - BACKDATE_MS), notAfter: new Date(now + lifetimeMs) };
}

function generateKeys(): Promise<webcrypto.CryptoKeyPair> {
  return crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
}

async function exportKey(key: webcrypto.CryptoKey): Promise<string> {
  const base64 = Buffer.from(await crypto.subtle.exportKey('pkcs8', key)).toString('base64');
  return `-----BEGIN PRIVATE KEY-----\n${base64.replace(/.{64}(?!$)/g, '$&\n')}\n-----END PRIVATE KEY-----\n`;
}

function importKey(pem: string): Promise<webcrypto.CryptoKey> {
  const base64 = pem.replace(/-----[A-Z ]+-----/g, '');
  return crypto.subtle.importKey('pkcs8', Buffer.from(base64, 'base64'), ALGORITHM, false, ['sign']);
}

type Metadata = Map<unknown, unknown>;

/**
 * Polyfills the parts of `reflect-metadata` that tsyringe, a dependency of @peculiar/x509, requires at import time:
 * https://github.com/microsoft/tsyringe/blob/1c36a6deddca85f9d7c482ed34c2726ad2deb474/src/index.ts#L1-L5
 */
export function provideReflectMetadata(): void {
  if ('getMetadata' in Reflect) return;
  const registry = new WeakMap<object, Metadata>();
  const getOwnMetadata = (key: unknown, target: object): unknown => registry.get(target)?.get(key);
  const getMetadata = (key: unknown, target: object): unknown => {
    for (let current: unknown = target; canHoldMetadata(current); current = Object.getPrototypeOf(current)) {
      const found = getOwnMetadata(key, current);
      if (found !== undefined) return found;
    }
    return undefined;
  };
  const defineMetadata = (key: unknown, value: unknown, target: object): void => {
    registry.getOrInsert(target, new Map()).set(key, value);
  };
  Object.assign(Reflect, { getOwnMetadata, getMetadata, defineMetadata });
}

function canHoldMetadata(value: unknown): value is object {
  return typeof value === 'function' || (typeof value === 'object' && value !== null);
}
