import * as fc from 'fast-check';

import { Store, type StoreChange } from '../../../../src/framework/runtime/store.ts';

interface Item {
  readonly key: string;
  readonly resourceVersion: string;
  readonly tags: readonly string[];
}

function item(key: string, version: number, ...tags: string[]): Item {
  return { key, resourceVersion: String(version), tags };
}

function setup(): { store: Store<Item>; changes: string[] } {
  const store = new Store<Item>({ tag: ({ tags }) => tags });
  const changes: string[] = [];
  store.subscribe(({ key, before, after }) => {
    changes.push(`${key}:${before?.resourceVersion ?? '-'}>${after?.resourceVersion ?? '-'}`);
  });
  return { store, changes };
}

describe('Store', () => {
  test('the first list fills the store, and the next list reports only the differences', () => {
    const { store, changes } = setup();
    store.replaceAll([item('a', 1), item('b', 2)], '10');
    store.replaceAll([item('b', 11), item('c', 12)], '20');
    expect(changes).toEqual(['a:->1', 'b:->2', 'b:2>11', 'c:->12', 'a:1>-']);
    expect(store.keys().sort()).toEqual(['b', 'c']);
    expect(store.resourceVersion).toBe('20');
  });

  test("the operator's own write is visible in the store immediately, and the matching watch event is a no-op", () => {
    const { store, changes } = setup();
    store.replaceAll([item('a', 1)], '10');
    expect(store.upsert(item('a', 11))).toBe(true);
    expect(store.upsert(item('a', 11))).toBe(false);
    expect(changes).toEqual(['a:->1', 'a:1>11']);
  });

  test('an older version from an event or list never replaces a newer one', () => {
    const { store } = setup();
    store.replaceAll([item('a', 1)], '10');
    store.upsert(item('a', 15));
    expect(store.upsert(item('a', 12))).toBe(false);
    store.replaceAll([item('a', 1)], '14');
    expect(store.get('a')?.resourceVersion).toBe('15');
  });

  test('compares resource versions above 2^53 correctly', () => {
    const { store } = setup();
    store.upsert({ key: 'a', resourceVersion: '9007199254740993', tags: [] });
    expect(store.upsert({ key: 'a', resourceVersion: '9007199254740992', tags: [] })).toBe(false);
    expect(store.upsert({ key: 'a', resourceVersion: '10000000000000000', tags: [] })).toBe(true);
  });

  test('the store keeps an object that was created after the list was taken', () => {
    const { store, changes } = setup();
    store.replaceAll([], '10');
    store.upsert(item('mine', 12));
    store.replaceAll([], '11');
    expect(store.get('mine')).toBeDefined();
    store.replaceAll([], '12');
    expect(store.get('mine')).toBeUndefined();
    expect(changes).toEqual(['mine:->12', 'mine:12>-']);
  });

  test('a write response that arrives late does not resurrect a deleted object', () => {
    const { store } = setup();
    store.replaceAll([], '10');
    store.upsert(item('a', 11));
    store.remove('a', '12');
    expect(store.upsert(item('a', 11))).toBe(false);
    expect(store.size).toBe(0);
  });

  test('deleting an old object does not remove a newer object with the same name', () => {
    const { store } = setup();
    store.replaceAll([item('a', 1)], '10');
    store.upsert(item('a', 13));
    expect(store.remove('a', '12')).toBe(false);
    expect(store.get('a')?.resourceVersion).toBe('13');
  });

  test("a relist adds an object whose watch event was missed, regardless of the object's age", () => {
    const { store } = setup();
    store.replaceAll([], '10');
    store.observe('20');
    store.replaceAll([item('missed', 15)], '20');
    expect(store.get('missed')).toBeDefined();
  });

  test('a stale list does not resurrect a deleted object', () => {
    const { store } = setup();
    store.replaceAll([item('a', 1), item('b', 2)], '10');
    store.remove('a', '11');
    store.replaceAll([item('a', 1), item('b', 2)], '10');
    expect(store.keys()).toEqual(['b']);
    expect(store.resourceVersion).toBe('11');
  });

  test("a reset replaces the store's contents regardless of resource versions", () => {
    const { store } = setup();
    store.replaceAll([item('a', 50), item('b', 51)], '60');
    store.replaceAll([item('a', 5)], '6', { reset: true });
    expect([store.keys(), store.get('a')?.resourceVersion, store.resourceVersion]).toEqual([['a'], '5', '6']);
    expect(store.upsert(item('a', 7))).toBe(true);
  });

  test('the store does not infer an etcd restore from a list that is older than the cached object', () => {
    const { store } = setup();
    store.replaceAll([item('a', 50)], '60');
    expect(store.detectsRestore([item('a', 40)], '60')).toBe(true);
    expect(store.detectsRestore([item('a', 50), item('b', 1)], '70')).toBe(false);
    // The store contains a write by the operator that is newer than the list.
    expect(store.detectsRestore([item('a', 40)], '49')).toBe(false);
  });

  test('a reset replaces an object even if its resourceVersion is unchanged', () => {
    const { store, changes } = setup();
    store.replaceAll([item('a', 50)], '60');
    store.replaceAll([item('a', 50, 'new')], '55', { reset: true });
    expect([store.get('a')?.tags, changes.length]).toEqual([['new'], 2]);
  });

  test('a listed object that cannot be transformed keeps its last known state', () => {
    const { store } = setup();
    store.replaceAll([item('a', 1), item('b', 1)], '10');
    store.replaceAll([], '20', { retain: new Set(['a']) });
    expect(store.keys()).toEqual(['a']);
  });

  test('the latest write wins if resource versions are not numeric', () => {
    const { store } = setup();
    store.upsert({ key: 'a', resourceVersion: 'x9', tags: [] });
    expect(store.upsert({ key: 'a', resourceVersion: 'x1', tags: [] })).toBe(true);
  });

  test('indexes are updated when items change', () => {
    const { store } = setup();
    store.replaceAll([item('a', 1, 'red', 'big'), item('b', 1, 'red')], '10');
    store.upsert(item('a', 11, 'blue'));
    const findByTag = (tag: string): string[] => store.byIndex('tag', tag).map(({ key }) => key);
    expect([findByTag('red'), findByTag('blue'), findByTag('big'), findByTag('none')]).toEqual([
      ['b'],
      ['a'],
      [],
      [],
    ]);
    expect(() => store.byIndex('size', 'big')).toThrow(RangeError);
  });

  test('a listener that throws does not affect other listeners, and a listener can unsubscribe', () => {
    const store = new Store<Item>();
    const heard: string[] = [];
    const end = store.subscribe(() => {
      throw new Error('bad listener');
    });
    store.subscribe(({ key }) => heard.push(key));
    expect(() => store.replaceAll([item('a', 1), item('b', 1)], '10')).toThrow(AggregateError);
    expect([heard, store.size]).toEqual([['a', 'b'], 2]);
    end();
    store.upsert(item('c', 11));
    expect(heard).toEqual(['a', 'b', 'c']);
  });
});

const key = fc.constantFrom('a', 'b', 'c');
const tag = fc.constantFrom('x', 'y');
const action = fc.oneof(
  fc.record({ do: fc.constant('write' as const), key, tag }),
  fc.record({ do: fc.constant('delete' as const), key }),
);
const reading = fc.oneof(
  { weight: 4, arbitrary: fc.record({ do: fc.constant('deliver' as const) }) },
  fc.record({ do: fc.constant('echo' as const), back: fc.nat(5) }),
  fc.record({ do: fc.constant('replay' as const), back: fc.nat(5) }),
  fc.record({ do: fc.constant('list' as const), back: fc.nat(3) }),
);

interface Server {
  version: number;
  objects: Map<string, Item>;
  /** The history of all writes and deletions, in order. */
  log: { readonly key: string; readonly version: number; readonly after: Item | undefined }[];
}

test('the store never goes back to an older state, and converges with the server', async () => {
  await fc.assert(
    fc.property(fc.array(fc.oneof(action, reading), { maxLength: 60 }), (steps) => {
      const server: Server = { version: 10, objects: new Map(), log: [] };
      const store = new Store<Item>({ tag: ({ tags }) => tags });
      const seen = new Map<string, Item>();
      const newest = new Map<string, number>();
      store.subscribe((change) => follow(seen, newest, change));
      store.replaceAll([], '10');
      let delivered = 0;
      const deliver = (): void => {
        const event = server.log[delivered];
        if (event === undefined) return;
        delivered += 1;
        apply(store, event);
      };
      for (const step of steps) {
        switch (step.do) {
          case 'write':
          case 'delete':
            change(server, step.key, step.do === 'write' ? step.tag : undefined);
            break;
          case 'deliver':
            deliver();
            break;
          case 'echo': {
            // The response to a write may arrive at any time after the write.
            const event = server.log.at(-1 - step.back);
            if (event?.after !== undefined) store.upsert(event.after);
            break;
          }
          case 'replay': {
            const event = server.log[delivered - 1 - step.back];
            if (event !== undefined) apply(store, event);
            break;
          }
          case 'list': {
            // The list may come from a lagging replica.
            const upTo = server.log.length - Math.min(step.back, server.log.length);
            const objects = replay(server.log.slice(0, upTo));
            store.replaceAll(objects.values(), String(server.log[upTo - 1]?.version ?? 10));
          }
        }
      }
      while (delivered < server.log.length) deliver();
      expect(new Map(store.list().map((one) => [one.key, one]))).toEqual(server.objects);
      expect(seen).toEqual(server.objects);
      for (const one of ['x', 'y']) {
        const expected = [...server.objects.values()].filter(({ tags }) => tags.includes(one));
        expect(new Set(store.byIndex('tag', one))).toEqual(new Set(expected));
      }
    }),
    { numRuns: 1000 },
  );
});

function change(server: Server, name: string, value: string | undefined): void {
  server.version += 1;
  const after = value === undefined ? undefined : item(name, server.version, value);
  if (after === undefined && !server.objects.has(name)) return;
  if (after === undefined) server.objects.delete(name);
  else server.objects.set(name, after);
  server.log.push({ key: name, version: server.version, after });
}

function replay(log: Server['log']): Map<string, Item> {
  const objects = new Map<string, Item>();
  for (const { key: name, after } of log) {
    if (after === undefined) objects.delete(name);
    else objects.set(name, after);
  }
  return objects;
}

function apply(store: Store<Item>, { key: name, version, after }: Server['log'][number]): void {
  if (after === undefined) store.remove(name, String(version));
  else store.upsert(after);
  store.observe(String(version));
}

/** Rebuilds the store from its notifications, and checks that none repeats a version or goes back to an older one. */
function follow(seen: Map<string, Item>, newest: Map<string, number>, change: StoreChange<Item>): void {
  expect(change.before).toEqual(seen.get(change.key));
  if (change.after === undefined) {
    seen.delete(change.key);
    return;
  }
  const version = Number(change.after.resourceVersion);
  expect(version).toBeGreaterThan(newest.get(change.key) ?? 0);
  newest.set(change.key, version);
  seen.set(change.key, change.after);
}

describe('a store that is partitioned by namespace', () => {
  const setupParts = () => {
    const { store, changes } = setup();
    return { store, changes, a: store.part('a'), b: store.part('b') };
  };

  test('listing one namespace does not remove objects from another', () => {
    const { store, changes, a, b } = setupParts();
    a.replaceAll([item('a/x', 1), item('a/y', 2)], '10');
    b.replaceAll([item('b/x', 3)], '20');
    a.replaceAll([item('a/y', 2)], '30');
    expect(store.keys().sort()).toEqual(['a/y', 'b/x']);
    expect(changes).toEqual(['a/x:->1', 'a/y:->2', 'b/x:->3', 'a/x:1>-']);
  });

  test('a newer resourceVersion in one namespace does not make objects in another stale', () => {
    const { store, a, b } = setupParts();
    b.replaceAll([], '90');
    b.observe('95');
    a.replaceAll([item('a/x', 1)], '10');
    expect(store.upsert(item('a/new', 20))).toBe(true);
    // An uncached object that is older than its namespace's resourceVersion must have been deleted.
    a.observe('50');
    expect(store.upsert(item('a/late', 40))).toBe(false);
    expect(a.resourceVersion).toBe('50');
    expect(b.resourceVersion).toBe('95');
  });

  test("a deletion advances the resourceVersion only for the deleted object's namespace", () => {
    const { store, a, b } = setupParts();
    a.replaceAll([item('a/x', 1)], '10');
    b.replaceAll([], '10');
    expect(store.remove('a/x', '60')).toBe(true);
    expect([a.resourceVersion, b.resourceVersion]).toEqual(['60', '10']);
    expect(store.upsert(item('a/x', 55))).toBe(false);
    expect(store.upsert(item('b/x', 55))).toBe(true);
  });

  test('a partitioned store keeps an object that was written after the list was taken', () => {
    const { store, a } = setupParts();
    a.replaceAll([], '10');
    store.upsert(item('a/x', 15));
    a.replaceAll([], '12');
    expect(store.get('a/x')?.resourceVersion).toBe('15');
    a.replaceAll([], '20');
    expect(store.get('a/x')).toBeUndefined();
  });

  test('namespaces with a common prefix are kept separate', () => {
    const { store } = setupParts();
    store.part('a').replaceAll([item('a/x', 1)], '10');
    store.part('ab').replaceAll([item('ab/x', 1)], '10');
    store.part('a').replaceAll([], '20');
    expect(store.keys()).toEqual(['ab/x']);
  });
});

describe('a listener that subscribes late', () => {
  test('a late subscriber receives a create event for each existing object, followed by changes until its signal is aborted', () => {
    const { store } = setup();
    store.replaceAll([item('a', 1), item('b', 2)], '10');
    const until = new AbortController();
    const heard: string[] = [];
    store.follow(({ key, before, after }) => {
      heard.push(`${key}:${before?.resourceVersion ?? '-'}>${after?.resourceVersion ?? '-'}`);
    }, until.signal);
    store.upsert(item('a', 11));
    until.abort(new Error('over'));
    store.upsert(item('a', 12));
    expect(heard).toEqual(['a:->1', 'b:->2', 'a:1>11']);
  });
});
