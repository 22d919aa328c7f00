import { readObjects, type ParsedObject } from '../../analysis/embedded/objects.ts';
import { at, isObject, type JsonObject } from '../../api/json.ts';

/** kustomize always prints block style, with an indentation of two spaces. */
const NAMESPACE_LINE = /^(metadata:\n(?: .*\n)*?) {2}(namespace: \S+\n)(?! {3})/m;

/**
 * Parses the output of kustomize. Most of it is copies of a base that differ only in their namespace, so each base is parsed once. The
 * positions of the objects are meaningless.
 */
export function readBuiltObjects(text: string): ParsedObject[] {
  const known = new Map<string, ParsedObject[]>();
  const parse = (part: string) => known.getOrInsertComputed(part, () => readObjects(part));
  return text.split(/(?<=\n)---\n/).flatMap((document) => {
    const line = NAMESPACE_LINE.exec(document)?.[2];
    if (line === undefined) return parse(document);
    const namespace = toObject(parse(line)[0]?.value);
    return parse(document.replace(NAMESPACE_LINE, '$1')).map((object) => {
      const { value } = object;
      const metadata = { ...toObject(at(value, 'metadata')), ...namespace };
      return isObject(value) ? { ...object, value: { ...value, metadata } } : object;
    });
  });
}

function toObject(value: unknown): JsonObject {
  return isObject(value) ? value : {};
}
