import { computeHeatLevel, buildHeatMap } from '../../../../src/logs/report/heat-map.ts';
import type { Cell } from '../../../../src/logs/simulate/model/result.ts';

function cell(verb: string, resource: string, bytes: number): Cell {
  const levels = { None: 9, Metadata: 1, Request: 0, RequestResponse: 0 };
  return { verb, resource, seen: 10, written: { events: 1, bytes }, levels, rules: [] };
}

test('the heat map sorts resources and verbs by size, and merges duplicate cells', () => {
  const { verbs, rows, left } = buildHeatMap([
    cell('get', 'pods', 5),
    cell('create', 'pods', 50),
    cell('create', 'secrets', 400),
    cell('create', 'secrets', 100),
  ]);
  expect(verbs).toEqual(['create', 'get']);
  expect(rows.map(({ resource }) => resource)).toEqual(['secrets', 'pods']);
  expect(rows.map(({ cells }) => cells.map(({ written }) => written.bytes))).toEqual([
    [500, 0],
    [50, 5],
  ]);
  expect(left).toEqual({ events: 0, bytes: 0 });
});

test('cells that do not fit in the heat map are combined into a total', () => {
  const cells = Array.from({ length: 40 }, (_, index) => cell('get', `kind-${index}`, 100 - index));
  const { rows, left } = buildHeatMap(cells);
  expect(rows).toHaveLength(30);
  expect(left).toEqual({ events: 100, bytes: 70 + 69 + 68 + 67 + 66 + 65 + 64 + 63 + 62 + 61 });
});

test.each([
  [1000, 5],
  [101, 5],
  [100, 4],
  [1, 2],
  [1e-9, 1],
  [0, 0],
])('a heat map cell that accounts for %d of 1000 bytes has intensity level %d', (bytes, level) => {
  expect(computeHeatLevel(bytes, 1000)).toBe(level);
});
