import { API_RESOURCES } from '../../../src/policy/kubernetes-api.ts';
import type { RequestAttributes } from '../../../src/policy/evaluate.ts';
import { deriveUuid } from './clients.ts';

/**
 * The number of fields that gives an object roughly its typical size, from 0.5 KB for a Lease to 12 KB for a Node. `simulate` only measures
 * bodies, so the fields themselves are made up.
 */
const FIELDS: Readonly<Record<string, number>> = {
  leases: 1,
  subjectaccessreviews: 1,
  events: 5,
  endpointslices: 15,
  configmaps: 15,
  tokenreviews: 15,
  secrets: 25,
  deployments: 40,
  pods: 50,
  nodes: 100,
};
const CUSTOM_RESOURCE = 20;
const LIST_ITEMS = 24;

/** Returns the bodies that kube-apiserver records at level RequestResponse if the request succeeds. */
export function buildBodies(request: RequestAttributes): { requestObject?: object; responseObject: object } {
  if (!request.isResourceRequest)
    return { responseObject: { kind: 'APIGroupDiscoveryList', items: API_RESOURCES } };
  const responseObject = buildObject(request);
  const { kind, apiVersion, metadata, spec } = responseObject;
  switch (request.verb) {
    case 'get':
      return { responseObject };
    case 'list': {
      const items = Array.from({ length: LIST_ITEMS }, () => ({ metadata, spec }));
      return { responseObject: { kind: `${kind}List`, apiVersion, metadata: {}, items } };
    }
    case 'create':
      return { requestObject: { kind, apiVersion, spec }, responseObject };
    case 'patch':
      return { requestObject: { spec: buildFields(3) }, responseObject };
    default:
      return { requestObject: responseObject, responseObject };
  }
}

function buildObject({ apiGroup, apiVersion: version, resource, namespace, name, path }: RequestAttributes) {
  const known = API_RESOURCES.find((one) => one.resource === resource && one.group === apiGroup);
  const apiVersion = apiGroup === '' ? version : `${apiGroup}/${version}`;
  const spec = buildFields(FIELDS[resource] ?? CUSTOM_RESOURCE);
  const managed = Object.keys(spec).map((field) => [`f:${field}`, { 'f:name': {}, 'f:value': {} }]);
  const managedFields = [
    {
      manager: 'manager',
      operation: 'Update',
      apiVersion,
      time: '2026-11-24T09:58:31Z',
      fieldsType: 'FieldsV1',
      fieldsV1: { 'f:spec': Object.fromEntries(managed) as object },
    },
  ];
  const metadata = { name, namespace, uid: deriveUuid(path), resourceVersion: '48000000', managedFields };
  return { kind: known?.kind ?? resource, apiVersion, metadata, spec };
}

function buildFields(count: number): object {
  const names = Array.from({ length: count }, (_, index) => `setting${index}`);
  return Object.fromEntries(
    names.map((name) => [name, { name: `the name of ${name}`, value: 'a value of the usual length' }]),
  );
}
