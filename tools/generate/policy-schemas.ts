import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { K0RDENT_API_VERSION } from '../../src/api/names.ts';
import { POLICY_API_VERSION, POLICY_KIND } from '../../src/policy/decode/policy.ts';
import {
  GROUP_RESOURCES,
  METADATA,
  POLICY_RULE,
  POLICY_SPEC,
  POLICY_V1,
  type Shape,
  type StructShape,
} from '../../src/policy/decode/schema.ts';
import { LEVELS, STAGES } from '../../src/policy/types.ts';

/** A JSON schema, or a part of one. */
interface Schema {
  description?: string | undefined;
  properties?: Record<string, Schema>;
  items?: Schema;
  [keyword: string]: unknown;
}

const CRD = join(import.meta.dirname, '../../config/crd/k0rdent.mirantis.com_clusterauditpolicies.yaml');
const DRAFT = 'http://json-schema.org/draft-07/schema#';

/** JSON schemas for editors and kubeconform, by path: `{{.Group}}/{{.ResourceKind}}_{{.ResourceAPIVersion}}.json`. */
export const policySchemas: Readonly<Record<string, () => string>> = {
  'schemas/audit.k8s.io/policy_v1.json': () => formatSchema(buildPolicyFileSchema()),
  'schemas/k0rdent.mirantis.com/clusterauditpolicy_v1beta1.json': () => formatSchema(buildResourceSchema()),
};

function formatSchema(schema: Schema): string {
  return JSON.stringify({ $schema: DRAFT, ...schema });
}

function buildPolicyFileSchema(): Schema {
  const schema = buildStructSchema(POLICY_V1, readPolicySchema());
  return {
    title: 'Audit policy of kube-apiserver',
    description: 'The file that --audit-policy-file names.',
    ...schema,
    required: ['apiVersion', 'kind', 'rules'],
    properties: {
      ...schema.properties,
      apiVersion: { const: POLICY_API_VERSION, description: 'The only version that kube-apiserver reads.' },
      kind: { const: POLICY_KIND, description: 'Always Policy.' },
      metadata: { ...schema.properties?.metadata, description: 'Has no effect on the log.' },
    },
  };
}

function buildResourceSchema(): Schema {
  const { description, properties = {} } = readCrdSchema();
  const policy = toSchema(POLICY_SPEC, readPolicySchema());
  const ignored = { description: 'Ignored here. Remove it.' };
  return {
    title: 'ClusterAuditPolicy',
    description,
    type: 'object',
    additionalProperties: false,
    required: ['apiVersion', 'kind', 'spec'],
    properties: {
      apiVersion: { const: K0RDENT_API_VERSION, description: properties.apiVersion?.description },
      kind: { const: 'ClusterAuditPolicy', description: properties.kind?.description },
      metadata: { ...toSchema(METADATA), description: 'Name, namespace, labels and annotations.' },
      spec: {
        type: 'object',
        description: properties.spec?.description,
        additionalProperties: false,
        required: ['policy'],
        properties: {
          policy: {
            ...policy,
            required: ['rules'],
            properties: {
              ...policy.properties,
              apiVersion: { const: POLICY_API_VERSION, ...ignored },
              kind: { const: POLICY_KIND, ...ignored },
              metadata: ignored,
            },
          },
        },
      },
      status: { type: 'object', description: properties.status?.description },
    },
  };
}

function readCrdSchema(): Schema {
  const crd = parse(readFileSync(CRD, 'utf8')) as {
    spec: { versions: [{ schema: { openAPIV3Schema: Schema } }] };
  };
  return crd.spec.versions[0].schema.openAPIV3Schema;
}

/** Returns the schema of the policy in the CRD, which describes each field. */
function readPolicySchema(): Schema {
  return readCrdSchema().properties?.spec?.properties?.policy ?? {};
}

/** Converts a shape of the decoder, which reads null as absent except in a list. */
function toSchema(shape: Shape, described: Schema = {}): Schema {
  const { description } = described;
  return { ...(description !== undefined && { description }), ...buildTypeSchema(shape, described) };
}

function buildTypeSchema(shape: Shape, described: Schema): Schema {
  switch (shape.type) {
    case 'any':
      return {};
    case 'string':
      return { type: 'string' };
    case 'bool':
      return { type: 'boolean' };
    case 'int64':
      return { type: 'integer' };
    case 'time':
      return { type: 'string', format: 'date-time' };
    case 'list':
      return { type: 'array', items: toSchema(shape.of, described.items) };
    case 'stringMap':
      return { type: 'object', additionalProperties: { type: ['string', 'null'] } };
    case 'struct':
      return buildStructSchema(shape, described);
  }
}

function buildStructSchema(shape: StructShape, described: Schema): Schema {
  const properties = [...shape.fields].map(([name, field]): [string, Schema] => {
    const schema = orNull(toSchema(field, described.properties?.[name]));
    return [name, { ...schema, ...buildValueConstraints(shape, name) }];
  });
  return {
    type: 'object',
    additionalProperties: false,
    properties: Object.fromEntries(properties),
    ...buildConstraints(shape),
  };
}

function orNull(schema: Schema): Schema {
  return schema.type === undefined ? schema : { ...schema, type: [schema.type, 'null'] };
}

const LABEL = '[a-z0-9]([-a-z0-9]*[a-z0-9])?';

/** Returns the values that `validatePolicy` accepts in a field. */
function buildValueConstraints(shape: StructShape, field: string): Schema {
  if (shape === METADATA) return {};
  switch (field) {
    case 'rules':
      return { type: 'array', minItems: 1 };
    case 'level':
      return { type: 'string', enum: LEVELS };
    case 'omitStages':
      return { items: { type: 'string', enum: STAGES } };
    case 'nonResourceURLs':
      return { items: { type: 'string', pattern: String.raw`^(\*|/[^*]*\*?)$` } };
    case 'group':
      return { maxLength: 253, pattern: String.raw`^(\*|${LABEL}(\.${LABEL})*)?$` };
    default:
      return {};
  }
}

const FILLED: Schema = { type: 'array', minItems: 1 };
const EMPTY: Schema = { type: ['array', 'null'], maxItems: 0 };

/** Returns the cross-field constraints that `validatePolicy` enforces. */
function buildConstraints(shape: StructShape): Schema {
  if (shape === POLICY_RULE)
    return {
      required: ['level'],
      if: { required: ['nonResourceURLs'], properties: { nonResourceURLs: FILLED } },
      then: { properties: { resources: EMPTY, namespaces: EMPTY } },
    };
  if (shape === GROUP_RESOURCES)
    return {
      if: { required: ['resourceNames'], properties: { resourceNames: FILLED } },
      then: { required: ['resources'], properties: { resources: FILLED } },
    };
  return {};
}
