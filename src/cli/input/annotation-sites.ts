import { readObjects, type ParsedObject } from '../../analysis/embedded/objects.ts';
import { locateText } from '../../analysis/embedded/policies.ts';
import { at, getString, isObject } from '../../api/json.ts';
import { resemblesOurPrefix } from '../../operator/webhook/unknown-keys.ts';
import type { Position } from '../../policy/problem.ts';
import type { PositionMapper } from '../../policy/yaml/text-location.ts';
import type { Path } from '../../policy/yaml/tree.ts';
import { isPlaceholder } from './templates.ts';

/** A place in a file that sets one of the operator's annotations, or a key that looks like one. */
export interface AnnotationSite {
  key: string;
  /** Null if a patch removes the annotation. Undefined if only a template or kustomize knows the value. */
  value: { text: string; isString: boolean } | null | undefined;
  /** The kind of the annotated object, if the file shows it. */
  kind: string | undefined;
  position: Position | undefined;
}

interface Scope {
  object: ParsedObject;
  lines: readonly string[];
  /** Maps a position in an inline patch to the file. */
  place: PositionMapper;
  kind: string | undefined;
}

const MAY_HAVE_KEY = /aud\w{0,3}.?pol|policy\.dev/i;
const KEY_IN_TEXT = /^[^#]*?(auditpolicy\.dev(?:\/|~1)[\w-]+)/;
const TEMPLATE_KEY = /^\s*["']?auditpolicy\.dev\/[\w-]+["']?:|~1|\{ ?auditpolicy\.dev/;

/** Finds the annotations in metadata, in fields such as `commonAnnotations`, and in the patches of kustomize, Flux and Argo CD. */
export function findAnnotationSites(
  text: string,
  place: PositionMapper = (position) => position,
  kind?: string,
): AnnotationSite[] {
  if (!/annotations/i.test(text) || !MAY_HAVE_KEY.test(text)) return [];
  const lines = text.split(/\r\n?|\n/);
  const objects = readObjects(text);
  return objects.flatMap((object, index) => {
    const scope = { object, lines, place, kind };
    if (object.value !== undefined) return visit(scope, object.value, []);
    return findInUnparsed(scope, objects[index + 1]?.startLine ?? Infinity);
  });
}

function findInUnparsed({ lines, object: { startLine }, place }: Scope, endLine: number): AnnotationSite[] {
  return lines
    .slice(startLine - 1, endLine - 1)
    .flatMap((line, index) =>
      TEMPLATE_KEY.test(line) ? findInText(line, place({ line: startLine + index, column: 1 })) : [],
    );
}

function findInText(text: string, position: Position | undefined): AnnotationSite[] {
  const key = KEY_IN_TEXT.exec(text)?.[1]?.replace('~1', '/');
  return key === undefined ? [] : [{ key, value: undefined, kind: undefined, position }];
}

function visit(scope: Scope, value: unknown, path: Path): AnnotationSite[] {
  if (typeof value === 'string') return visitText(scope, value, path);
  if (Array.isArray(value)) return value.flatMap((item, index) => visit(scope, item, [...path, index]));
  if (!isObject(value)) return [];
  if (/annotations$/i.test(String(path.at(-1)))) return readMap(scope, value, path);
  const [pointer, key] = /^\/metadata\/annotations(?:\/(.+))?$/.exec(getString(value, 'path') ?? '') ?? [];
  if (pointer !== undefined && (value.op === 'remove' || value.op === 'test')) return [];
  if (key !== undefined) return readEntry(scope, key.replaceAll('~1', '/'), value.value, [...path, 'value']);
  if (pointer !== undefined) return readMap(scope, value.value, [...path, 'value']);
  return Object.entries(value).flatMap(([field, inner]) => {
    const kind =
      scope.kind ?? (field === 'metadata' ? getString(value, 'kind') : getString(value, 'target', 'kind'));
    return visit({ ...scope, kind }, inner, [...path, field]);
  });
}

function visitText(scope: Scope, text: string, path: Path): AnnotationSite[] {
  // These are the targets of kustomize's `replacements`.
  if (path.at(-2) === 'fieldPaths') return findInText(text, locate(scope, path));
  if (path.length === 0 || !/annotations/i.test(text)) return [];
  const inner = locateText(text, scope.lines, scope.object.findPosition(path, 'value'));
  return findAnnotationSites(text, (position) => scope.place(inner(position)), scope.kind);
}

function readMap(scope: Scope, map: unknown, path: Path): AnnotationSite[] {
  return Object.keys(isObject(map) ? map : {}).flatMap((key) =>
    readEntry(scope, key, at(map, key), [...path, key]),
  );
}

function readEntry(scope: Scope, key: string, value: unknown, path: Path): AnnotationSite[] {
  if (!resemblesOurPrefix(key)) return [];
  return [{ key, value: readValue(scope, value, path), kind: scope.kind, position: locate(scope, path) }];
}

/** YAML reads `1.30` as the number 1.3, so an unquoted value is taken from the file's text. */
function readValue({ lines, object }: Scope, value: unknown, path: Path): AnnotationSite['value'] {
  if (value === null) return null;
  if (value === undefined || isPlaceholder(value)) return undefined;
  if (typeof value === 'string') return { text: value, isString: true };
  const { column = 1, line = 0 } = object.findPosition(path, 'value') ?? {};
  const written = /^[\w.+-]+/.exec(lines[line - 1]?.slice(column - 1) ?? '')?.[0];
  return {
    text: written === undefined || Array.isArray(value) ? JSON.stringify(value) : written,
    isString: false,
  };
}

function locate({ object, place }: Scope, path: Path): Position | undefined {
  const position = object.findPosition(path, 'key');
  return position && place(position);
}
