import { decodeString, findValueEnd, listMembers, visitMembers } from '../audit-log/json-members.ts';
import { toGoJson } from '../audit-log/json-text.ts';
import { REDACTED } from './marks.ts';
import { blankArguments } from './passwords.ts';

/**
 * Blanks the values of `env`, and the passwords in `command` and `args`. Only the keys that lead to a value decide about it, and never its
 * neighbours or its text. Each key leads from one place to the next, in a body as well as in the path of a JSON patch.
 */
type Place =
  | 'other'
  | 'containers'
  | 'container'
  /** Outside a container, `env` can also be a plain text, such as a label. */
  | 'envOrText'
  | 'env'
  /** `valueFrom` is a reference, unless it is a misplaced value. */
  | 'reference'
  | 'arguments'
  | 'annotations'
  /** An annotation can have a copy of its object as JSON, as `last-applied-configuration` does. */
  | 'annotation'
  /** The record of a mutating webhook, in the event's own annotations. */
  | 'mutation'
  | 'patch'
  | 'kept';

/** Comparing is much faster than a Map, which would hash every key. */
function findPlace(key: string): Place {
  if (key === 'env') return 'envOrText';
  if (key === 'command' || key === 'args') return 'arguments';
  if (key === 'annotations') return 'annotations';
  if (key === 'containers' || key === 'initContainers' || key === 'ephemeralContainers') return 'containers';
  // A schema only describes env.
  return key === 'openAPIV3Schema' ? 'kept' : 'other';
}

/** The places in which every key leads to the same place. */
const INSIDE: Partial<Record<Place, Place>> = {
  containers: 'container',
  reference: 'kept',
  kept: 'kept',
  arguments: 'arguments',
  annotations: 'annotation',
};

function enter(place: Place, key: string): Place {
  if (place === 'other') return findPlace(key);
  if (place === 'env' || place === 'envOrText') {
    if (key === 'name' || key === '$patch') return 'kept';
    return key === 'valueFrom' ? 'reference' : 'env';
  }
  if (place === 'mutation') return key === 'patch' ? 'patch' : 'kept';
  // `kubectl --record` saves its command line.
  if (place === 'annotations' && key.endsWith('change-cause')) return 'arguments';
  if (place === 'container' && key === 'env') return 'env';
  return INSIDE[place] ?? findPlace(key);
}

/** No object of a real API is this deep, so deeper values stay as they are. */
const MAX_DEPTH = 100;
/** Each copy in an annotation is read once more, so only a few can be nested. */
const COPY_DEPTH = 25;
/** Limits the memory that one body can take. */
const MAX_BLANKS = 100_000;

/** @throws Error if the text is not JSON, or has too many values to blank */
export function blankBody(json: string): string {
  return blankValue(json, json.startsWith('[') ? 'patch' : 'other', 0);
}

export function blankMutation(json: string): string {
  return blankCopy(json, 'mutation', 0);
}

function blankValue(json: string, outermost: Place, outerDepth: number): string {
  const pieces: string[] = [];
  let copied = 0;
  function visit(start: number, place: Place, depth: number): number {
    const first = json[start];
    const isWhole = first === '[' && (place === 'arguments' || place === 'patch');
    if (place === 'kept' || depth > MAX_DEPTH) return findValueEnd(json, start);
    if (!isWhole && (first === '{' || first === '['))
      return visitMembers(json, start, (key, at) => visit(at, enter(place, key), depth + 1));
    const end = findValueEnd(json, start);
    if (place === 'other') return end;
    const before = json.slice(start, end);
    const after = blankWhole(before, place, depth);
    if (after === before) return end;
    if (pieces.push(json.slice(copied, start), after) > 2 * MAX_BLANKS)
      throw new RangeError('too many values');
    return (copied = end);
  }
  visit(0, outermost, outerDepth);
  return copied === 0 ? json : pieces.join('') + json.slice(copied);
}

/** Blanks a scalar, or a list whose items depend on each other. */
function blankWhole(json: string, place: Place, depth: number): string {
  if (place === 'env' || place === 'reference')
    return json === 'null' || json === '""' ? json : `"${REDACTED}"`;
  if (place === 'annotation')
    return changeString(json, (text) => blankCopy(text, 'other', depth + COPY_DEPTH));
  if (place === 'patch' && json.startsWith('[')) return blankPatch(json, depth);
  if (place !== 'arguments') return json;
  if (!json.startsWith('[')) return changeString(json, (text) => blankArguments([text]).join());
  const words = blankArguments(listMembers(json).map(([, item]) => decodeString(item))).values();
  return changeMembers(json, (item) => changeString(item, () => words.next().value ?? ''));
}

function blankCopy(text: string, place: Place, depth: number): string {
  try {
    return text.startsWith('{') && /env|command|args/.test(text) ? blankValue(text, place, depth) : text;
  } catch (error) {
    if (error instanceof SyntaxError) return text;
    throw error;
  }
}

/** kube-apiserver logs a patch as it was sent, and obeys the last of two equal keys. */
function blankPatch(json: string, depth: number): string {
  const read = (operation: string, key: string) =>
    operation.startsWith('{') ? new Map(listMembers(operation)).get(key) : undefined;
  const locate = (operation: string, key: string): Place =>
    decodeString(read(operation, key) ?? '')
      .split('/')
      .slice(1)
      .reduce(enter, 'other');
  // A value that the patch moves may be an image or a user by then, unless it stays inside env.
  const isMoving = listMembers(json).some(
    ([, each]) =>
      read(each, 'from') !== undefined && (locate(each, 'from') !== 'env' || locate(each, 'path') !== 'env'),
  );
  if (isMoving) return json;
  return changeMembers(json, (operation) => {
    if (!operation.startsWith('{')) return operation;
    const place = locate(operation, 'path');
    return changeMembers(operation, (value, key) =>
      key === 'value' ? blankValue(value, place, depth + 1) : value,
    );
  });
}

function changeMembers(json: string, change: (value: string, key: string) => string): string {
  let [result, copied] = ['', 0];
  visitMembers(json, 0, (key, start) => {
    const end = findValueEnd(json, start);
    result += json.slice(copied, start) + change(json.slice(start, end), key);
    return (copied = end);
  });
  return result + json.slice(copied);
}

function changeString(json: string, change: (text: string) => string): string {
  const before = decodeString(json);
  const after = change(before);
  return after === before ? json : toGoJson(after);
}
