import { readObjects, type ParsedObject } from '../../analysis/embedded/objects.ts';
import { locateText } from '../../analysis/embedded/policies.ts';
import { at, getString, isObject, type JsonObject } from '../../api/json.ts';
import { LABEL_DELIVERY } from '../../api/names.ts';
import { resemblesOurPrefix, type Setting } from '../../operator/webhook/settings.ts';
import type { Position } from '../../policy/problem.ts';
import type { PositionMapper } from '../../policy/yaml/text-location.ts';
import type { Path } from '../../policy/yaml/tree.ts';
import { hasEncryptedValue } from './encryption.ts';
import { readSettingOwner, type SettingOwner } from './setting-owners.ts';
import { isPlaceholder } from './templates.ts';

/** A place in a file that sets one of the operator's annotations or labels, or a key that looks like one. */
export interface AnnotationSite extends Setting {
  /** True if YAML reads the value as a number or boolean. */
  isUnquoted?: boolean;
  /** True if a patch removes the setting. */
  isRemoved?: boolean;
  /** True if another tool interprets the key and the value, which may be patterns. */
  isForeign?: boolean;
  /** True in `clusterAnnotations`, which cluster charts put on the Cluster. */
  isPassedToCluster?: boolean;
  /** Undefined in a patch, and in fields such as `commonAnnotations`. */
  owner?: SettingOwner | undefined;
  position: Position | undefined;
}

/** What surrounds a field: a manifest or patch, the body of another tool's object, or a condition that objects are compared with. */
type Context = 'manifest' | 'foreign' | 'condition';

interface Scope {
  context: Context;
  object: ParsedObject;
  lines: readonly string[];
  /** Maps a position in an inline patch to the file. */
  place: PositionMapper;
  kind: string | undefined;
  owner?: SettingOwner | undefined;
}

const MAY_HAVE_MAP = /annotations|labels/i;
const MAY_HAVE_KEY = /aud\w{0,3}.?pol|policy\.dev/i;
const KEY_IN_TEXT = /^[^#]*?(auditpolicy\.dev(?:\/|~1)[\w-]+)/;
const TEMPLATE_KEY = /^\s*["']?auditpolicy\.dev\/[\w-]+["']?:|~1|\{ ?auditpolicy\.dev/;
/** Matches the apiVersion of objects that describe or deploy clusters. */
const DEPLOYING_API =
  /^v1$|(?:k0rdent\.mirantis\.com|cluster\.x-k8s\.io|kustomize\.config\.k8s\.io|fluxcd\.io|argoproj\.io)\/|^builtin$/;
const CONDITION_FIELD = /^(?:pattern|anyPattern|match|exclude|asserts?)$/;
/** Matches a key such as `+(name)`. See https://kyverno.io/docs/policy-types/cluster-policy/validate/#anchors. */
const KYVERNO_ANCHOR = /^.?\(.*\)$/;

/** Finds the annotations in metadata, in fields such as `commonAnnotations`, and in the patches of kustomize, Flux and Argo CD. */
export function findAnnotationSites(
  text: string,
  place: PositionMapper = (position) => position,
  kind?: string,
  context: Context = 'manifest',
): AnnotationSite[] {
  if (!MAY_HAVE_MAP.test(text) || !MAY_HAVE_KEY.test(text)) return [];
  const lines = text.split(/\r\n?|\n/);
  const objects = readObjects(text);
  return objects.flatMap((object, index) => {
    const scope = { object, lines, place, kind, context };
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
  // The text does not show which map has the key, so assume the right map.
  const type = key === LABEL_DELIVERY ? 'label' : 'annotation';
  return key === undefined ? [] : [{ type, key, value: undefined, kind: undefined, position }];
}

function visit(scope: Scope, value: unknown, path: Path): AnnotationSite[] {
  if (typeof value === 'string') return visitText(scope, value, path);
  if (Array.isArray(value)) return value.flatMap((item, index) => visit(scope, item, [...path, index]));
  if (!isObject(value)) return [];
  const name = String(path.at(-1));
  if (/annotations$/i.test(name)) return readMap(scope, 'annotation', value, path);
  // `pairs` belongs to kustomize's `labels`. Selectors, such as `matchLabels`, set nothing.
  if (/^(?:labels|commonLabels|pairs)$/.test(name)) return readMap(scope, 'label', value, path);
  const [, map, key] =
    /^\/metadata\/(annotations|labels)(?:\/(.+))?$/.exec(getString(value, 'path') ?? '') ?? [];
  if (map === undefined) return visitFields(scope, value, path);
  if (value.op === 'remove' || value.op === 'test') return [];
  const type = map === 'labels' ? 'label' : 'annotation';
  return key === undefined
    ? readMap(scope, type, value.value, [...path, 'value'])
    : readEntry(scope, type, key.replaceAll('~1', '/'), value.value, [...path, 'value']);
}

function visitFields(scope: Scope, value: JsonObject, path: Path): AnnotationSite[] {
  return Object.entries(value).flatMap(([field, inner]) => {
    const kind =
      scope.kind ?? (field === 'metadata' ? getString(value, 'kind') : getString(value, 'target', 'kind'));
    const isWhole = field === 'metadata' && scope.kind === undefined && value.spec !== undefined;
    const context = findContext(scope.context, value, field);
    return visit({ ...scope, context, kind, owner: isWhole ? readSettingOwner(value) : scope.owner }, inner, [
      ...path,
      field,
    ]);
  });
}

function findContext(outer: Context, parent: JsonObject, field: string): Context {
  if (outer === 'condition' || CONDITION_FIELD.test(field)) return 'condition';
  if (/^(?:patch|values)/.test(field)) return 'manifest';
  const apiVersion = getString(parent, 'apiVersion');
  if (apiVersion === undefined) return outer;
  return field === 'metadata' || DEPLOYING_API.test(apiVersion) ? 'manifest' : 'foreign';
}

function visitText(scope: Scope, text: string, path: Path): AnnotationSite[] {
  // These are the targets of kustomize's `replacements`.
  if (path.at(-2) === 'fieldPaths') return findInText(text, locate(scope, path));
  if (path.length === 0 || !MAY_HAVE_MAP.test(text)) return [];
  const inner = locateText(text, scope.lines, scope.object.findPosition(path, 'value'));
  return findAnnotationSites(text, (position) => scope.place(inner(position)), scope.kind, scope.context);
}

function readMap(scope: Scope, type: Setting['type'], map: unknown, path: Path): AnnotationSite[] {
  return Object.keys(isObject(map) ? map : {}).flatMap((key) =>
    readEntry(scope, type, key, at(map, key), [...path, key]),
  );
}

function readEntry(
  scope: Scope,
  type: Setting['type'],
  key: string,
  value: unknown,
  path: Path,
): AnnotationSite[] {
  if (!resemblesOurPrefix(key)) return [];
  return [
    {
      type,
      key,
      ...readValue(scope, value, path),
      kind: scope.kind,
      owner: scope.owner,
      isPassedToCluster: path.at(-2) === 'clusterAnnotations' && path.at(-3) === 'config',
      isForeign: scope.context !== 'manifest' || KYVERNO_ANCHOR.test(key),
      position: locate(scope, path),
    },
  ];
}

/** YAML reads `1.30` as the number 1.3, so an unquoted value is taken from the file's text. */
function readValue(
  { lines, object }: Scope,
  value: unknown,
  path: Path,
): Pick<AnnotationSite, 'value' | 'isRemoved' | 'isUnquoted'> {
  if (value === null) return { value: undefined, isRemoved: true };
  if (value === undefined || isPlaceholder(value)) return { value: undefined };
  if (typeof value === 'string') return { value: hasEncryptedValue(value) ? undefined : value };
  const { column = 1, line = 0 } = object.findPosition(path, 'value') ?? {};
  const written = /^[\w.+-]+/.exec(lines[line - 1]?.slice(column - 1) ?? '')?.[0];
  return {
    value: written === undefined || Array.isArray(value) ? JSON.stringify(value) : written,
    isUnquoted: true,
  };
}

function locate({ object, place }: Scope, path: Path): Position | undefined {
  const position = object.findPosition(path, 'key');
  return position && place(position);
}
