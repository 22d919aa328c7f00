type Path = readonly (string | number)[];

/** One step of a fix. Paths are relative to the policy, such as `['rules', 2, 'verbs', 0]`, and steps are applied in order. */
export type Change =
  /** Sets a field, or replaces a list item with any number of items. If `values` is empty, the field or item is removed. */
  | { kind: 'replace'; at: Path; values: readonly unknown[]; comment?: string }
  /** Inserts a list item at the given index, with an optional comment above it. */
  | { kind: 'insert'; at: Path; value: unknown; comment?: string }
  | { kind: 'rename'; at: Path; name: string }
  /** Moves a list item, together with its comments, to index `to`. */
  | { kind: 'move'; at: Path; to: number };

export function replaceAt(at: Path, ...values: readonly unknown[]): Change {
  return { kind: 'replace', at, values };
}

export function insertAt(at: Path, value: unknown, comment?: string): Change {
  return { kind: 'insert', at, value, ...(comment === undefined ? {} : { comment }) };
}

/** Returns a copy of the policy with the changes applied. */
export function withChanges<T extends object>(policy: T, changes: readonly Change[]): T {
  const changed = clone(policy);
  for (const change of changes) {
    const last = change.at.at(-1) ?? '';
    const owner = change.at
      .slice(0, -1)
      .reduce<object>((value, key) => Reflect.get(value, key) as object, changed);
    if (Array.isArray(owner)) changeList(owner, Number(last), change);
    else changeField(owner, last, change);
  }
  return changed;
}

function changeList(list: unknown[], index: number, change: Change): void {
  if (change.kind === 'replace') list.splice(index, 1, ...clone(change.values));
  if (change.kind === 'insert') list.splice(index, 0, clone(change.value));
  if (change.kind === 'move') list.splice(change.to, 0, ...list.splice(index, 1));
}

function changeField(owner: object, key: string | number, change: Change): void {
  if (change.kind === 'rename') Reflect.set(owner, change.name, Reflect.get(owner, key));
  if (change.kind === 'replace' && change.values.length > 0) Reflect.set(owner, key, clone(change.values[0]));
  else Reflect.deleteProperty(owner, key);
}

function clone<T>(value: T): T {
  return JSON.parse(JSON.stringify(value)) as T;
}
