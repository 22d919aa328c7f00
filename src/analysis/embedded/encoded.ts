/** Decompresses gzip data. May throw. */
export type Gunzip = (bytes: Uint8Array) => Uint8Array;

/** Ignition and Butane store file contents in data URLs (RFC 2397). */
const DATA_URL = /^data:([^\s,]*),/;
const NOT_BASE64 = /[^A-Za-z0-9+/=\s]/;
/** The length of the shortest possible rule list, `- level: None`, when encoded in base64. */
const MIN_ENCODED_LENGTH = 18;

/**
 * Decodes base64, gzipped base64 or a data URL, and returns undefined for anything else. The encoding is detected from the value, because
 * each installer declares it in a different field and a Secret does not declare it at all.
 */
export function decodeText(value: string, gunzip?: Gunzip): string | undefined {
  const [head = '', mediaType] = DATA_URL.exec(value) ?? [];
  const data = value.slice(head.length);
  if (data.length < MIN_ENCODED_LENGTH || (mediaType === undefined && NOT_BASE64.test(data)))
    return undefined;
  try {
    const unescaped = decodeURIComponent(data);
    if (mediaType?.endsWith(';base64') === false) return unescaped;
    const bytes = toBytes(atob(unescaped));
    const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b;
    return new TextDecoder('utf-8', { fatal: true }).decode(isGzip && gunzip ? gunzip(bytes) : bytes);
  } catch {
    // Most values that look like base64 are keys, certificates or plain words.
    return undefined;
  }
}

function toBytes(binary: string): Uint8Array {
  return new Uint8Array(binary.length).map((_, index) => binary.charCodeAt(index));
}
