import * as fc from 'fast-check';

import { getApiVersion, collectionPath, objectPath } from '../../../../src/framework/kube/resources.ts';
import { CONFIG_MAPS, type Resource } from '../../../../src/api/kinds.ts';

const widgets: Resource = {
  group: 'example.com',
  version: 'v1beta1',
  plural: 'widgets',
  kind: 'Widget',
  namespaced: true,
};
const gadgets: Resource = { ...widgets, plural: 'gadgets', kind: 'Gadget', namespaced: false };

test('builds the API paths of collections, objects and subresources', () => {
  expect(collectionPath(CONFIG_MAPS)).toBe('/api/v1/configmaps');
  expect(collectionPath(CONFIG_MAPS, 'n')).toBe('/api/v1/namespaces/n/configmaps');
  expect(objectPath(widgets, { namespace: 'n', name: 'w' }, 'status')).toBe(
    '/apis/example.com/v1beta1/namespaces/n/widgets/w/status',
  );
  expect(objectPath(gadgets, { namespace: 'ignored', name: 'g' })).toBe(
    '/apis/example.com/v1beta1/gadgets/g',
  );
  expect([getApiVersion(CONFIG_MAPS), getApiVersion(widgets)]).toEqual(['v1', 'example.com/v1beta1']);
});

test('a name or namespace cannot change the structure of the path', async () => {
  await fc.assert(
    fc.property(
      fc.string({ unit: 'grapheme', minLength: 1 }),
      fc.string({ minLength: 1 }),
      (name, namespace) => {
        fc.pre(![name, namespace].some((part) => part === '.' || part === '..'));
        const { pathname, search, hash } = new URL(objectPath(widgets, { name, namespace }), 'https://host');
        const parts = pathname.split('/');
        expect([parts.length, search, hash]).toEqual([8, '', '']);
        expect([parts[5], parts[7]].map((part) => decodeURIComponent(part!))).toEqual([namespace, name]);
      },
    ),
  );
});

test('building an API path fails for an empty name, ".", ".." or a missing namespace', () => {
  for (const name of ['', '.', '..']) {
    expect(() => objectPath(gadgets, { name })).toThrow(RangeError);
    expect(() => objectPath(widgets, { namespace: name, name: 'w' })).toThrow(RangeError);
  }
  expect(() => objectPath(widgets, { name: 'w' })).toThrow('Widget "w": the namespace is missing');
});
