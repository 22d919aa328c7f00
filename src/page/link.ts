import type { RequestForm } from './decision.ts';

/** The state that is saved in links and in the browser history. */
export interface PageState extends RequestForm {
  text: string;
}

export const LINK_PREFIX = '#policy=';
/** The maximum URL length varies by browser. This value is below the limit of all common browsers. */
const MAX_LINK_LENGTH = 32_000;
/** Limits the decompressed size, because a short link can expand to a thousand times its length. */
const MAX_UNPACKED_BYTES = 256 * 1024;
const MAX_LINES = 10_000;

/** Encodes the state as a URL fragment, including the `#`. Returns undefined if `decodeLink` would reject the fragment. */
export async function encodeLink({ text, request, user, groups }: PageState): Promise<string | undefined> {
  const json = new Blob([JSON.stringify({ text, request, user, groups })]);
  const packed = new Response(json.stream().pipeThrough(new CompressionStream('deflate')));
  const base64 = Buffer.from(new Uint8Array(await packed.arrayBuffer())).toString('base64');
  const fragment = LINK_PREFIX + base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  return (await decodeLink(fragment)) === undefined ? undefined : fragment;
}

/** Decodes an untrusted URL fragment. Returns undefined if the fragment is malformed or too large. */
export async function decodeLink(fragment: string): Promise<PageState | undefined> {
  if (fragment.length > MAX_LINK_LENGTH) return undefined;
  const base64 = fragment.slice(LINK_PREFIX.length).replaceAll('-', '+').replaceAll('_', '/');
  let bytes = 0;
  const limit = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, stream) {
      bytes += chunk.length;
      if (bytes > MAX_UNPACKED_BYTES) throw new RangeError('the link expands to too much data');
      stream.enqueue(chunk);
    },
  });
  const unpacked = new Blob([Buffer.from(base64, 'base64')])
    .stream()
    .pipeThrough(new DecompressionStream('deflate'))
    .pipeThrough(limit);
  const state = parsePageState(await new Response(unpacked).json().catch(() => undefined));
  return state && state.text.split(/\r\n?|\n/).length <= MAX_LINES ? state : undefined;
}

/** Validates an untrusted value, and returns undefined if it is not a `PageState`. */
export function parsePageState(value: unknown): PageState | undefined {
  const { text, request, user, groups } = (value ?? {}) as Record<string, unknown>;
  const state = { text, request, user, groups };
  return Object.values(state).every((field) => typeof field === 'string') ? (state as PageState) : undefined;
}
