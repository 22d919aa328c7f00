import assert from 'node:assert/strict';
import type { ControlPlanes } from '../../support/control-planes.ts';
import type { Column } from '../history.ts';
import { type Fleet, until } from './fleet.ts';
import type { Management } from './management.ts';

export type World = Management & { fleet: Fleet; planes: ControlPlanes };

const WAVES: Record<string, string> = { a: '0', b: '0', c: '1', d: '1' };
export const ALL = Object.keys(WAVES);

export async function annotate(
  { fleet }: World,
  annotation: string,
  names = ALL,
  window = {},
): Promise<void> {
  for (const name of names)
    await fleet.apply(name, {
      annotation,
      otherAnnotations: { 'auditpolicy.dev/wave': WAVES[name], ...window },
    });
}

/** Returns the clusters that have ever had the policy in `spec.auditPolicy`. */
export function listAssigned({ history }: World, policy: string): string[] {
  return ALL.filter((name) => history.list(name, 'field').includes(policy));
}

export async function expectAssigned(w: World, policy: string, names: string[]): Promise<void> {
  await until(() =>
    assert.ok(listAssigned(w, policy).length >= names.length, `${policy} has not reached ${names.join()}`),
  );
  await w.fleet.settle();
  assert.deepEqual(listAssigned(w, policy), names);
}

/** Fails if a column changes during the action, even for a moment. */
export async function expectUnchanged(
  w: World,
  names: string[],
  columns: Column[],
  action: () => Promise<void>,
): Promise<void> {
  const read = () =>
    names.map((name) => columns.map((column) => [name, column, ...w.history.list(name, column)]));
  const before = read();
  await action();
  await w.fleet.settle();
  assert.deepEqual(read(), before);
}
