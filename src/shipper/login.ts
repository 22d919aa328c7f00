import { createPrivateKey, X509Certificate } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { validateHeaderName, validateHeaderValue } from 'node:http';
import { unescape } from 'node:querystring';
import { decodeText } from '../framework/kube/decode-text.ts';

/**
 * This module reads the files with which the shipper logs in. They are keys of an optional Secret, so only the CA's file must exist.
 * An error names the file, and never quotes it.
 */

export interface LoginFiles {
  readonly tokenFile?: string | undefined;
  readonly headersFile?: string | undefined;
  readonly caFile?: string | undefined;
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
}

/** Returns headers with their names in lower case. */
export function readHeaders({ headersFile, tokenFile }: LoginFiles): Record<string, string> {
  return {
    ...readOptional('--token-file', tokenFile, 'one line with the token alone', parseToken),
    ...readOptional('--headers-file', headersFile, 'headers in the form NAME=VALUE,NAME=VALUE', parseHeaders),
  };
}

export function readTls({
  caFile,
  certFile,
  keyFile,
}: LoginFiles): Partial<Record<'ca' | 'cert' | 'key', Buffer>> {
  const ca = caFile === undefined ? undefined : read('--ca-file', caFile, 'certificates', parseCertificates);
  const cert = readOptional('--cert-file', certFile, 'a certificate', parseCertificates);
  if (cert === undefined) return { ...(ca && { ca }) };
  const key = read(
    '--key-file',
    keyFile ?? certFile ?? '',
    "the certificate's unencrypted PEM key",
    (bytes) => {
      const text = decodeText(bytes);
      if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(text))) throw new Error();
      return Buffer.from(text);
    },
  );
  return { ...(ca && { ca }), cert, key };
}

function parseToken(bytes: Buffer): Record<string, string> {
  const token = decodeText(bytes)
    .trim()
    .replace(/^Bearer +/i, '');
  if (!/^[!-~]*$/.test(token)) throw new Error();
  return token === '' ? {} : { authorization: `Bearer ${token}` };
}

/**
 * Vendors print their headers as a shell's assignment, so the file may be that whole line.
 * https://opentelemetry.io/docs/specs/otel/protocol/exporter/#specifying-headers-via-environment-variables
 */
function parseHeaders(bytes: Buffer): Record<string, string> {
  const pairs = decodeText(bytes)
    .trim()
    .replace(/^(?:export )?OTEL_EXPORTER_OTLP_(?:LOGS_)?HEADERS=/, '')
    .replace(/^(["'])(.*)\1$/s, '$2')
    .split(/[,\n]/)
    .filter((pair) => pair.trim() !== '');
  return Object.fromEntries(
    pairs.map((pair) => {
      const [, name = '', encoded = ''] = /^([^=]*)=(.*)$/s.exec(pair) ?? [];
      const header = [name.trim().toLowerCase(), unescape(encoded.trim())] as const;
      validateHeaderName(header[0]);
      validateHeaderValue(...header);
      return header;
    }),
  );
}

/** Returns PEM, also for a certificate that Windows has exported as DER. */
function parseCertificates(bytes: Buffer): Buffer {
  const text = decodeText(bytes);
  const isPem = text.includes('-----BEGIN');
  const first = new X509Certificate(isPem ? text : bytes);
  return Buffer.from(isPem ? text : first.toString());
}

function readOptional<T>(
  option: string,
  path: string | undefined,
  content: string,
  parse: (bytes: Buffer) => T,
): T | undefined {
  return path !== undefined && existsSync(path) ? read(option, path, content, parse) : undefined;
}

function read<T>(option: string, path: string, content: string, parse: (bytes: Buffer) => T): T {
  try {
    return parse(readFileSync(path));
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    const problem = syscall === undefined ? `must have ${content}` : `cannot be read (${String(code)})`;
    // The cause may quote the file, so it is left out.
    throw new Error(`${option} ${path} ${problem}`);
  }
}
