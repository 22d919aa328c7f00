import { KNOWN_RESOURCES } from '../../../../src/policy/kubernetes-api.ts';
import { FALCO_DETECTIONS } from '../../../../src/analysis/detections/falco.ts';
import { findResource } from '../../../../src/policy/resource-name.ts';
import { LEVELS } from '../../../../src/policy/types.ts';

test('every Falco rule has a unique name', () => {
  expect(new Set(FALCO_DETECTIONS.map(({ name }) => name)).size).toBe(FALCO_DETECTIONS.length);
});

test.each([
  ['K8s Deployment Created', [200, 201]],
  ['K8s Secret Get Successfully', [200, 201]],
  ['K8s Secret Get Unsuccessfully Tried', [0, 101, 403, 500]],
  ['Anonymous Request Allowed', [0, 101, 200, 201, 500]],
])('the Falco rule "%s" fires only on status codes %j', (name, expected) => {
  const detection = FALCO_DETECTIONS.find((one) => one.name === name);
  expect([0, 101, 200, 201, 403, 500].filter((status) => detection?.firesOn?.(status))).toEqual(expected);
});

test.each(FALCO_DETECTIONS.map((detection) => [detection.name, detection] as const))(
  'the Falco rule "%s" matches only requests that Kubernetes serves, and its alert does not require a lower audit level than its condition',
  (_, { requests, level, alertLevel = level }) => {
    const asked = requests.flatMap(({ resource, verbs = [] }) => {
      if (resource === undefined) return [];
      const { group, resource: plural, subresource } = findResource(resource);
      const served = KNOWN_RESOURCES.find(
        (one) => one.group === group && one.resource === plural && one.subresource === subresource,
      );
      return verbs
        .filter((verb) => !(served?.verbs ?? []).includes(verb))
        .map((verb) => `${verb} ${resource}`);
    });
    expect(asked).toEqual([]);
    expect(LEVELS.indexOf(alertLevel)).toBeGreaterThanOrEqual(LEVELS.indexOf(level));
  },
);
