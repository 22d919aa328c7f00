import * as fc from 'fast-check';
import {
  measureManagedFields,
  withoutManagedFields as cut,
} from '../../../../../src/logs/simulate/model/managed-fields.ts';
import { toGoJson } from '../../../../../src/logs/audit-log/json-text.ts';
import { anyName, anyText, countBytes } from '../json-text.ts';

type Json = Record<string, unknown>;

/** Mirrors `copyWithoutManagedFields` from k8s.io/apiserver, operating on parsed values. */
function withoutManagedFields(object: Json): Json {
  const { items, rows } = object;
  return {
    ...stripMetadata(object),
    ...(Array.isArray(items) ? { items: items.map((item: Json) => stripMetadata(item)) } : {}),
    ...(Array.isArray(rows)
      ? {
          rows: rows.map((row: Json) =>
            'object' in row ? { ...row, object: stripMetadata(row.object as Json) } : row,
          ),
        }
      : {}),
  };
}

function stripMetadata(object: Json): Json {
  if (!('metadata' in object)) return object;
  const metadata = { ...(object.metadata as Json) };
  delete metadata.managedFields;
  return { ...object, metadata };
}

function shuffle<T>(items: readonly T[], order: readonly number[]): T[] {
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
  .map(([fields, by]) => Object.fromEntries(shuffle(Object.entries(fields), by)));
// `managedFields` can appear anywhere in a body, but is removed only from the object's own metadata.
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
  .map(([fields, by]) => Object.fromEntries(shuffle(Object.entries(fields), by)) as Json);
const list = fc.record({ kind: fc.constant('PodList'), metadata: fc.constant({}), items: fc.array(object) });
const table = fc.record({
  kind: fc.constant('Table'),
  columnDefinitions: fc.constant([{ name: 'Name' }]),
  rows: fc.array(fc.record({ cells: fc.constant(['a']), object }, { requiredKeys: ['cells'] })),
});

test('the size of managed fields is exact for an object, a list and a Table', async () => {
  await fc.assert(
    fc.property(fc.oneof(object, list, table), (body) => {
      const size = countBytes(toGoJson(body));
      const rest = toGoJson(withoutManagedFields(body));
      expect(cut(toGoJson(body))).toBe(rest);
      expect(measureManagedFields(toGoJson(body))).toBe(size - countBytes(rest));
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
])('removing managed fields from %s gives %s', (body, left) => {
  expect(cut(body)).toBe(left);
  expect(measureManagedFields(body)).toBe(body.length - left.length);
});
