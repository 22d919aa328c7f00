import fc from 'fast-check';
import {
  managedFieldsIn,
  withoutManagedFields as cut,
} from '../../../../../src/logs/simulate/model/managed-fields.ts';
import { goJson } from '../../../../../src/logs/audit-log/json-text.ts';
import { anyName, anyText, bytesOf } from '../json-text.ts';

type Json = Record<string, unknown>;

/** Does the same as `copyWithoutManagedFields` of k8s.io/apiserver, on parsed values. */
function withoutManagedFields(object: Json): Json {
  const { items, rows } = object;
  return {
    ...bare(object),
    ...(Array.isArray(items) ? { items: items.map((item: Json) => bare(item)) } : {}),
    ...(Array.isArray(rows)
      ? {
          rows: rows.map((row: Json) =>
            'object' in row ? { ...row, object: bare(row.object as Json) } : row,
          ),
        }
      : {}),
  };
}

function bare(object: Json): Json {
  if (!('metadata' in object)) return object;
  const metadata = { ...(object.metadata as Json) };
  delete metadata.managedFields;
  return { ...object, metadata };
}

function shuffled<T>(items: readonly T[], order: readonly number[]): T[] {
  return items
    .map((item, index) => [order[index % order.length] ?? 0, item] as const)
    .toSorted(([a], [b]) => a - b)
    .map(([, item]) => item);
}

const order = fc.array(fc.nat(), { minLength: 1, maxLength: 6 });
const managed = fc.array(
  fc.record({
    manager: anyText,
    operation: fc.constant('Update'),
    fieldsV1: fc.dictionary(anyName, anyText),
  }),
  { maxLength: 3 },
);
const metadata = fc
  .tuple(
    fc.record(
      { name: anyText, labels: fc.dictionary(anyName, anyText), managedFields: managed },
      { requiredKeys: [] },
    ),
    order,
  )
  .map(([fields, by]) => Object.fromEntries(shuffled(Object.entries(fields), by)));
// A body can have `managedFields` anywhere. Only those in the metadata of the object itself are removed.
const elsewhere = fc.record(
  { managedFields: fc.constant([1]), metadata: fc.constant({ managedFields: [2] }), template: metadata },
  { requiredKeys: [] },
);
const object = fc
  .tuple(
    fc.record(
      { kind: anyText, metadata, spec: elsewhere, data: fc.dictionary(anyName, anyText) },
      { requiredKeys: [] },
    ),
    order,
  )
  .map(([fields, by]) => Object.fromEntries(shuffled(Object.entries(fields), by)) as Json);
const list = fc.record({ kind: fc.constant('PodList'), metadata: fc.constant({}), items: fc.array(object) });
const table = fc.record({
  kind: fc.constant('Table'),
  columnDefinitions: fc.constant([{ name: 'Name' }]),
  rows: fc.array(fc.record({ cells: fc.constant(['a']), object }, { requiredKeys: ['cells'] })),
});

test('the size of managed fields is exact for an object, a list and a Table', () => {
  fc.assert(
    fc.property(fc.oneof(object, list, table), (body) => {
      const size = bytesOf(goJson(body));
      const rest = goJson(withoutManagedFields(body));
      expect(cut(goJson(body))).toBe(rest);
      expect(managedFieldsIn(goJson(body))).toBe(size - bytesOf(rest));
    }),
    { numRuns: 500 },
  );
});

test.each([
  ['{"metadata":{"managedFields":[{"a":1}]}}', '{"metadata":{}}'],
  ['{"metadata":{"managedFields":[],"name":"a"}}', '{"metadata":{"name":"a"}}'],
  ['{"metadata":{"name":"a","managedFields":[]}}', '{"metadata":{"name":"a"}}'],
  ['{"metadata":"managedFields","managedFields":[]}', '{"metadata":"managedFields","managedFields":[]}'],
  ['[{"metadata":{"managedFields":[]}}]', '[{"metadata":{"managedFields":[]}}]'],
  ['"\\"managedFields\\""', '"\\"managedFields\\""'],
  [
    '{"items":"\\"managedFields\\"","rows":[1,{"cells":["managedFields"]}]}',
    '{"items":"\\"managedFields\\"","rows":[1,{"cells":["managedFields"]}]}',
  ],
  ['{"metadata":{"managedFields":[{"a":1', '{"metadata":{"managedFields":[{"a":1'],
  [
    '{"items":[],"metadata":{"managedFields":[1.5e+3,-2]},"n":9007199254740993}',
    '{"items":[],"metadata":{},"n":9007199254740993}',
  ],
])('%s without managed fields has the size of %s', (body, left) => {
  expect(cut(body)).toBe(left);
  expect(managedFieldsIn(body)).toBe(body.length - left.length);
});
