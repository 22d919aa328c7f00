import { createReadStream } from 'node:fs';
import { gunzipSync } from 'node:zlib';

/** Matches a part of a policy, of a patch for a policy, or of our annotations. */
const TRACE =
  /audit\.k8s\.io(?!\/truncated)|ClusterAuditPolicy|auditpolicy\.dev|\/spec\/policy\b|\blevel[\\"' ]{0,9}:[\s\\"']{0,99}(?:None|[Mm]etadata|[Rr]equest)/g;
/** Audit events have the same API group and levels as policies, but close to this field. */
const EVENT_FIELD = /auditID\\*"?:/;
const MAX_EVENT_FIELD_DISTANCE_BYTES = 300;
/** Matches base64 on one or more lines, without the key that follows. */
const BASE64 = /[A-Za-z0-9+/]{16}[A-Za-z0-9+/\s]*(?![\w+/.-]{0,253}:)/g;
const MAX_ENCODING_DEPTH = 3;
const CHUNK_BYTES = 8 * 1024 * 1024;
/** A ConfigMap or Secret is no larger, so one of the searched texts has all of an encoded value. */
const OVERLAP_BYTES = 1024 * 1024;

/** Searches a file of any size for traces of a policy. Without the zero bytes, ASCII is the same in UTF-16, UTF-32 and code pages. */
export async function fileMayHoldPolicy(file: string): Promise<boolean> {
  let [text, start] = ['', 0];
  for await (const chunk of createReadStream(file, { encoding: 'latin1', highWaterMark: CHUNK_BYTES })) {
    if (text.length > 2 * OVERLAP_BYTES) {
      if (mayHoldPolicy(text, start, text.length - OVERLAP_BYTES)) return true;
      start = MAX_EVENT_FIELD_DISTANCE_BYTES;
      text = text.slice(-OVERLAP_BYTES - start);
    }
    text += (chunk as string).replaceAll(/\0+/g, '');
  }
  return mayHoldPolicy(text, start);
}

/** Searches text that cannot be parsed for traces of a policy. The text before `start` and after `end` is only context. */
export function mayHoldPolicy(text: string, start = 0, end = text.length, depth = 0): boolean {
  const find = (pattern: RegExp) =>
    [...text.matchAll(pattern)].filter(({ index }) => index >= start && index < end);
  const isInEvent = (index: number) =>
    EVENT_FIELD.test(
      text.substring(index - MAX_EVENT_FIELD_DISTANCE_BYTES, index + MAX_EVENT_FIELD_DISTANCE_BYTES),
    );
  if (find(TRACE).some(({ index }) => !isInEvent(index))) return true;
  if (depth === MAX_ENCODING_DEPTH) return false;
  return find(BASE64).some(([encoded]) => {
    const decoded = decodeBase64(encoded);
    return decoded === undefined || mayHoldPolicy(decoded, 0, decoded.length, depth + 1);
  });
}

/** Returns undefined for gzip data that cannot be unpacked. */
function decodeBase64(encoded: string): string | undefined {
  const bytes = Buffer.from(encoded, 'base64');
  if (!encoded.startsWith('H4sI')) return bytes.toString('latin1');
  try {
    return gunzipSync(bytes, { maxOutputLength: CHUNK_BYTES }).toString('latin1');
  } catch {
    return undefined;
  }
}
