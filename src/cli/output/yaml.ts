import { Document, visit, type ToStringOptions } from 'yaml';
import { isPrintable, printableYaml } from './terminal.ts';

/** Returns objects as YAML documents. */
export function toYaml(objects: readonly object[]): string {
  return objects.map((object) => stringifyYaml(createDocument(object))).join('---\n');
}

/** kubectl reads YAML 1.1, in which a hash such as 0b110101 is a number without its quotes. */
export function createDocument(object: object): Document {
  return new Document(object, { version: '1.1' });
}

/**
 * Strings with control characters are quoted and escaped: their values stay complete, and a terminal does not interpret
 * them.
 */
export function stringifyYaml(document: Document, options: ToStringOptions = {}): string {
  visit(document, {
    Scalar(_, scalar) {
      if (typeof scalar.value === 'string' && !isPrintable(scalar.value)) scalar.type = 'QUOTE_DOUBLE';
    },
  });
  const all = { lineWidth: 0, doubleQuotedMinMultiLineLength: Infinity, ...options };
  return printableYaml(document.toString(all));
}
