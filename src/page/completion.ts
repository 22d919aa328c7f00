import { parseAllDocuments } from 'yaml';
import { at, getString } from '../api/json.ts';
import { POLICY_KIND } from '../policy/decode/policy.ts';
import { POLICY_SPEC, POLICY_V1, type Shape, struct } from '../policy/decode/schema.ts';
import { HTTP_METHODS, RESOURCE_VERBS } from '../policy/kubernetes-api.ts';
import { LEVELS, STAGES } from '../policy/types.ts';

export interface Completions {
  /** The start and end offsets of the word that a completion replaces. */
  from: number;
  to: number;
  options: { label: string; apply: string }[];
}

/** The part of the policy schema that the cursor is in. */
interface CursorContext {
  shape: Shape;
  /** The innermost field that encloses the cursor, and the object that contains that field. */
  field: string;
  owner: unknown;
  /** If the cursor is on a key, this is the object that contains the key. */
  siblings?: object;
}

/** A marker that replaces the word at the cursor, so that the cursor can be found in the parsed YAML. */
const CURSOR = '__cursor__';
const CLUSTER_AUDIT_POLICY = struct('the object', { spec: struct('spec', { policy: POLICY_SPEC }) });

/** Returns the fields, levels, verbs or stages that are valid at an offset of a Policy or a ClusterAuditPolicy. */
export function findCompletions(text: string, offset: number): Completions | undefined {
  let [from, to] = [offset, offset];
  while (/\w/.test(text[from - 1] ?? '')) from--;
  while (/\w/.test(text[to] ?? '')) to++;
  const [before, after] = [text.slice(0, from), text.slice(to)];
  const hasColon = /^["']?:/.test(after);
  // Add a colon, because a bare word on a line between other fields is not valid YAML.
  const needsColon = !hasColon && /^[ -]*$/.test(before.slice(before.lastIndexOf('\n') + 1));
  const place = locateCursor(`${before}${CURSOR}${needsColon ? ': ' : ''}${after}`);
  if (place === undefined) return undefined;
  const { shape, siblings } = place;
  const options =
    shape.type === 'struct' && siblings !== undefined
      ? [...shape.fields.keys()]
          .filter((field) => !(field in siblings))
          .map((label) => ({ label, apply: hasColon ? label : `${label}: ` }))
      : listValues(place).map((label) => ({ label, apply: shape.type === 'list' ? `[${label}]` : label }));
  return options.length === 0 ? undefined : { from, to, options };
}

function listValues({ field, owner }: CursorContext): readonly string[] {
  if (field === 'level') return LEVELS;
  if (field === 'omitStages') return STAGES;
  if (field === 'verbs') return at(owner, 'nonResourceURLs') === undefined ? RESOURCE_VERBS : HTTP_METHODS;
  return [];
}

function locateCursor(text: string): CursorContext | undefined {
  for (const document of parseAllDocuments(text, { logLevel: 'silent' })) {
    let value: unknown;
    try {
      value = document.toJS();
    } catch {
      // The document has an unresolved alias, which is already reported as a finding.
      continue;
    }
    const kind = getString(value, 'kind') ?? POLICY_KIND;
    if (kind !== POLICY_KIND && kind !== 'ClusterAuditPolicy') continue;
    const shape = kind === POLICY_KIND ? POLICY_V1 : CLUSTER_AUDIT_POLICY;
    const place = findCursorContext(value, { shape, field: '', owner: undefined });
    if (place !== undefined) return place;
  }
  return undefined;
}

/** Searches a value and its schema for the cursor marker. Fields that are not in the schema are skipped. */
function findCursorContext(value: unknown, place: CursorContext): CursorContext | undefined {
  if (value === CURSOR) return place;
  if (typeof value !== 'object' || value === null) return undefined;
  if (CURSOR in value) return { ...place, siblings: value };
  const { shape } = place;
  for (const [field, child] of Object.entries(value)) {
    const fieldShape = shape.type === 'struct' ? shape.fields.get(field) : undefined;
    const found =
      shape.type === 'list'
        ? findCursorContext(child, { ...place, shape: shape.of })
        : fieldShape && findCursorContext(child, { shape: fieldShape, field, owner: value });
    if (found !== undefined) return found;
  }
  return undefined;
}
