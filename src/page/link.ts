import type { RequestForm } from './decision.ts';

/** The part of the page that a link and the browser's history keep. */
export interface PageState extends RequestForm {
  text: string;
}

export const LINK_PREFIX = '#policy=';
/** Browsers differ in the longest address that they open. This stays below the limits of the common ones. */
const MAX_LINK_LENGTH = 32_000;
/** A short link can unpack to a thousand times its size, and the editor makes an element for each line. */
const MAX_UNPACKED_BYTES = 256 * 1024;
const MAX_LINES = 10_000;

/** Returns the fragment of a link, with its `#`; undefined if `unpack` would reject it. */
export async function encodeLink({ text, request, user, groups }: PageState): Promise<string | undefined> {
  const json = new Blob([JSON.stringify({ text, request, user, groups })]);
  const packed = new Response(json.stream().pipeThrough(new CompressionStream('deflate')));
  const base64 = Buffer.from(new Uint8Array(await packed.arrayBuffer())).toString('base64');
  const fragment = LINK_PREFIX + base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  return (await decodeLink(fragment)) === undefined ? undefined : fragment;
}

/** Reads the fragment of a link, which anybody may have written. Returns undefined if it is damaged or too large. */
export async function decodeLink(fragment: string): Promise<PageState | undefined> {
  if (fragment.length > MAX_LINK_LENGTH) return undefined;
  const base64 = fragment.slice(LINK_PREFIX.length).replaceAll('-', '+').replaceAll('_', '/');
  let bytes = 0;
  const limit = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, stream) {
      bytes += chunk.length;
      if (bytes > MAX_UNPACKED_BYTES) throw new RangeError('the link unpacks to too much');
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

/** Returns the state in a value of unknown origin. */
export function parsePageState(value: unknown): PageState | undefined {
  const { text, request, user, groups } = (value ?? {}) as Record<string, unknown>;
  const state = { text, request, user, groups };
  return Object.values(state).every((one) => typeof one === 'string') ? (state as PageState) : undefined;
}
