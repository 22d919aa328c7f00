import { API_GROUPS } from '../../../src/policy/api-groups.ts';
import { API_RESOURCES, CATEGORY_ALL, KNOWN_RESOURCES } from '../../../src/policy/kubernetes-api.ts';

test('every resource in the built-in table appears in the discovery data of a real kube-apiserver', () => {
  const known = KNOWN_RESOURCES.map(
    ({ group, resource, subresource, isNamespaced }) => `${group}/${resource}/${subresource} ${isNamespaced}`,
  );
  const named = API_RESOURCES.map(
    ({ group, resource, isNamespaced }) => `${group}/${resource}/ ${isNamespaced}`,
  );
  expect(named.filter((entry) => !known.includes(entry))).toEqual([]);
});

test('each resource name and short name is unique within its API group', () => {
  const words = API_RESOURCES.flatMap(({ group, resource, kind, shortNames }) =>
    [...new Set([resource, kind.toLowerCase(), ...shortNames])].map((word) => `${word}.${group}`),
  );
  expect(words.filter((word, i) => words.indexOf(word) !== i)).toEqual([]);
  for (const word of CATEGORY_ALL)
    expect(API_RESOURCES.filter(({ resource }) => resource === word)).not.toEqual([]);
});

test('the known API groups are those in the discovery data plus the "extensions" group, which has no resources', () => {
  const groups = new Set(KNOWN_RESOURCES.map(({ group }) => group));
  expect([...API_GROUPS].sort()).toEqual([...groups, 'extensions'].sort());
});
