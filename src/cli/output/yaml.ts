import { Document, visit, type ToStringOptions } from 'yaml';
import { isPrintable, printableYaml } from './terminal.ts';

export function toYaml(objects: readonly object[]): string {
  return objects.map((object) => stringifyYaml(createDocument(object))).join('---\n');
}

/** Uses YAML 1.1 because kubectl does. In that version, an unquoted hash such as 0b110101 would be parsed as a number. */
export function createDocument(object: object): Document {
  return new Document(object, { version: '1.1' });
}

/** Quotes and escapes strings that contain control characters. This preserves the values and stops a terminal from interpreting them. */
export function stringifyYaml(document: Document, options: ToStringOptions = {}): string {
  visit(document, {
    Scalar(_, scalar) {
      if (typeof scalar.value === 'string' && !isPrintable(scalar.value)) scalar.type = 'QUOTE_DOUBLE';
    },
  });
  const all = { lineWidth: 0, doubleQuotedMinMultiLineLength: Infinity, ...options };
  return printableYaml(document.toString(all));
}
