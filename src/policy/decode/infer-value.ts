import { isObject, type JsonObject } from '../../api/json.ts';
import { describeLookalike, stripLookalikes } from '../characters.ts';
import { inferEntries, isUrl, adviseUrlRule } from '../suggest-entries.ts';
import { isTypo, findClosest, normalise } from '../suggest.ts';
import { LEVELS } from '../types.ts';
import type { Path } from '../yaml/tree.ts';
import { quote } from './describe.ts';
import { GROUP_RESOURCES, POLICY_RULE, type Shape } from './schema.ts';

/** A guess at what the author meant when a value has the wrong type. */
export interface InferredValue {
  /** The value converted to the expected type. A single list item can expand to several. */
  values?: readonly unknown[];
  /** True if this is the only possible interpretation and it preserves all of the rule's conditions. */
  isSure?: boolean;
  /** Overrides the default advice, which tells the user to write the inferred values. */
  advice?: string;
}

const BOOLEAN = /^(?:(true|yes|on|y|1)|false|no|off|n|0)$/i;
const MAX_SPLIT_LENGTH = 200;

/** Tries to convert a value of the wrong type to the shape that is expected at this path. */
export function inferValue(value: unknown, shape: Shape, path: Path): InferredValue {
  if (shape.type === 'string') return inferString(value, path);
  if (shape.type === 'list') return inferList(value, shape.of, path);
  if (typeof value !== 'string' && typeof value !== 'number') return {};
  const word = stripLookalikes(String(value));
  if (shape === GROUP_RESOURCES) return typeof value === 'string' ? inferResourceEntries([word]) : {};
  const level =
    shape === POLICY_RULE && (LEVELS.find((candidate) => candidate === word) ?? findClosest(word, LEVELS));
  if (typeof level === 'string')
    return { values: [{ level }], isSure: isTypo(word, level), advice: `write level: ${level}` };
  const flag = shape.type === 'bool' ? BOOLEAN.exec(word) : null;
  return flag === null ? {} : { values: [flag[1] !== undefined], isSure: true };
}

function inferString(value: unknown, path: Path): InferredValue {
  // The fix is uncertain, because YAML reads 010 as 8 and 1.10 as 1.1, so the original digits are lost.
  if (typeof value === 'number') return { values: [String(value)], advice: `write "${value}", in quotes` };
  if (value === false && path.at(-1) === 'level') {
    const advice = 'YAML reads an unquoted no or off as false; the level that logs nothing is "None"';
    return { values: ['None'], isSure: true, advice };
  }
  if (typeof value === 'boolean')
    return {
      advice:
        'YAML reads an unquoted yes, no, on, off, y, n, true or false as a boolean; put the word in quotes',
    };
  if (isObject(value)) return inferName(value, String(path.at(-2)));
  const values: readonly unknown[] = Array.isArray(value) ? value : [];
  if (values.length > 1) return { advice: 'write a separate entry for each of its values' };
  return typeof values[0] === 'string' ? { values, isSure: true } : {};
}

/** Extracts a name from an RBAC subject, from `name: jane`, or from `system: kube-scheduler`, which YAML parses as a mapping. */
function inferName(value: JsonObject, field: string): InferredValue {
  const { kind, name, namespace = 'NAMESPACE' } = value;
  const isAccount = kind === 'ServiceAccount' && typeof namespace === 'string';
  if (typeof name === 'string' && (isAccount || kind === (field === 'userGroups' ? 'Group' : 'User')))
    return {
      values: [isAccount ? `system:serviceaccount:${namespace}:${name}` : name],
      isSure: field === (kind === 'Group' ? 'userGroups' : 'users') && (!isAccount || 'namespace' in value),
      advice: 'write only the name, without its kind',
    };
  const [[key, inner] = [], ...more] = Object.entries(value);
  if (key === undefined || more.length > 0 || typeof inner !== 'string') return {};
  const word = normalise(key);
  if (word === 'name' || (word.length > 2 && normalise(field).endsWith(`${word}s`)))
    return { values: [inner], isSure: true, advice: `remove ${quote(key)} and its colon` };
  if (!['users', 'userGroups', 'resourceNames'].includes(field)) return {};
  const [joined, lookalike] = [stripLookalikes(`${key}:${inner}`), describeLookalike(key + inner)];
  return {
    values: [joined],
    // Only these prefixes are safe to fix automatically. Other keys may mean something else, as in `except: jane`.
    isSure: /^(?:system|kubeadm|eks|oidc):/.test(joined),
    advice: `remove the space after the colon${lookalike === undefined ? '' : `, and ${lookalike}`}`,
  };
}

function inferList(value: unknown, item: Shape, path: Path): InferredValue {
  if (item.type === 'struct' && isObject(value)) {
    const isSure = Object.keys(value).some((key) => item.fields.has(key));
    return { values: [[value]], isSure, advice: 'begin each entry with "- "' };
  }
  if (value === '' && item.type === 'string') return { advice: 'remove the field' };
  const { values, isSure = false, advice } = inferItems(value, item, path);
  if (values !== undefined) return { values: [values], isSure };
  if (advice !== undefined) return { advice };
  if (item.type === 'struct') return { advice: 'write one entry per "- ", each an object' };
  return { advice: 'write one entry per line, each after "- "' };
}

function inferItems(value: unknown, item: Shape, path: Path): InferredValue {
  if (typeof value !== 'string' || (item.type === 'struct' && item !== GROUP_RESOURCES))
    return inferValue(value, item, [...path, 0]);
  if (item === GROUP_RESOURCES) return inferResourceEntries(stripLookalikes(value).split(/[, ]+/));
  if (value.length > MAX_SPLIT_LENGTH) return { values: [value] };
  const values = value.split(',').map(stripLookalikes);
  // Do not trust a split on commas in a name such as `CN=jane,O=dev`. Brackets and dashes suggest a malformed list.
  const doubtful = values[0] === value ? /^-|[[\]\n]/ : /^-|^$|[[\]\s=]/;
  return { values, isSure: !values.some((item) => doubtful.test(item)) };
}

/** Converts resource names such as `pods/log`, `apps/deployments` or `deployments.apps` to `resources` entries. */
function inferResourceEntries(names: readonly string[]): InferredValue {
  if (!names.every((name) => /^[\w./*?=&%-]{1,200}$/.test(name))) return {};
  const [values, hasUrl] = [inferEntries(names, []), names.some(isUrl)];
  // A URL can include a namespace, which a `resources` entry cannot express.
  if (values.length > 0) return { values, isSure: !hasUrl };
  return hasUrl ? { advice: adviseUrlRule(names) } : { values: [{ group: 'GROUP', resources: names }] };
}
