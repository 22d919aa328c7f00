const utf8 = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
/** Passing more arguments than this to a single call may overflow the stack. */
const MAX_ARGUMENTS = 8192;

type Encoding = 'utf8' | 'latin1' | 'utf16le' | 'hex' | 'base64';

/** Hides the static methods of Uint8Array, because Buffer declares them with different signatures. */
const Bytes: new (content: ArrayLike<number> | number) => Uint8Array<ArrayBuffer> = Uint8Array;

/** The subset of the Node.js Buffer API that the code shared with the CLI needs. The build substitutes it for the global Buffer. */
class PageBuffer extends Bytes {
  static from(source: string | ArrayLike<number>, encoding: Encoding = 'utf8'): PageBuffer {
    return new PageBuffer(typeof source === 'string' ? encodeString(source, encoding) : source);
  }

  static byteLength(text: string): number {
    return utf8.encode(text).length;
  }

  static concat(
    parts: readonly Uint8Array[],
    size = parts.reduce((sum, { length }) => sum + length, 0),
  ): PageBuffer {
    const all = new PageBuffer(size);
    let at = 0;
    for (const part of parts) {
      const fitting = part.subarray(0, size - at);
      all.set(fitting, at);
      at += fitting.length;
    }
    return all;
  }

  equals(other: Uint8Array): boolean {
    return this.length === other.length && this.every((byte, at) => byte === other[at]);
  }

  override toString(encoding: Encoding = 'utf8', start = 0, end = this.length): string {
    const bytes = this.subarray(start, end);
    if (encoding === 'utf8') return decoder.decode(bytes);
    if (encoding === 'utf16le') return fromCharCodes(new Uint16Array(bytes.slice().buffer));
    const text = fromCharCodes(bytes);
    return encoding === 'base64' ? btoa(text) : text;
  }
}

function fromCharCodes(units: Uint8Array | Uint16Array): string {
  let text = '';
  for (let at = 0; at < units.length; at += MAX_ARGUMENTS)
    text += String.fromCharCode(...units.subarray(at, at + MAX_ARGUMENTS));
  return text;
}

function encodeString(text: string, encoding: Encoding): ArrayLike<number> {
  switch (encoding) {
    case 'utf8':
      return utf8.encode(text);
    case 'utf16le':
      return new Uint8Array(Uint16Array.from({ length: text.length }, (_, at) => text.charCodeAt(at)).buffer);
    case 'hex':
      return (text.match(/[\da-f]{2}/gi) ?? []).map((pair) => parseInt(pair, 16));
    case 'latin1':
      return Uint8Array.from({ length: text.length }, (_, at) => text.charCodeAt(at));
    case 'base64':
      try {
        return encodeString(atob(text), 'latin1');
      } catch {
        return [];
      }
  }
}

export { PageBuffer as Buffer };
