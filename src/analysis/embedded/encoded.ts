/** Unpacks gzip. It may throw. */
export type Gunzip = (bytes: Uint8Array) => Uint8Array;

/** Ignition and Butane keep files in such URLs (RFC 2397). */
const DATA_URL = /^data:([^\s,]*),/;
const NOT_BASE64 = /[^A-Za-z0-9+/=\s]/;
/** The length of `- level: None` in base64. */
const MIN_ENCODED_LENGTH = 18;

/**
 * Returns the text that a value holds as base64, as gzip in base64, or as a data URL; undefined for any other value. The value itself
 * decides, since each installer has its own field for the encoding, and a Secret has none.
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
