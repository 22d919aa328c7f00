import { HEAP_FLAGS, MEMORY_LIMIT_MIB } from '../../../bench/edit/limits.ts';
import { readDockerfile, parseExecForm } from '../../support/dockerfile.ts';
import { dig } from '../../support/json.ts';
import { readDocuments } from '../../support/read-documents.ts';

test("the benchmark compares memory use against the chart's default limit", async () => {
  const [values] = await readDocuments('charts/audit-policy-operator/values.yaml');
  expect(dig(values, 'resources', 'limits', 'memory')).toBe(`${MEMORY_LIMIT_MIB}Mi`);
});

test('the benchmark and the container image give the heap the same share of the memory limit', () => {
  const entrypoint = parseExecForm(readDockerfile().stages.at(-1), 'ENTRYPOINT').join(' ');
  const percent = Number(/--max-old-space-size-percentage=(\d+)/.exec(entrypoint)?.[1]);
  expect(HEAP_FLAGS).toContain(`--max-old-space-size=${(MEMORY_LIMIT_MIB * percent) / 100}`);
  expect(HEAP_FLAGS).toContain(/--max-semi-space-size=\d+/.exec(entrypoint)?.[0]);
});
