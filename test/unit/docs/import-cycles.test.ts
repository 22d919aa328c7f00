import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const IMPORT = /^(?:import|export)\b[^;']*?\bfrom '(\.[^']+)'/gm;
const listImports = (file: string): string[] =>
  [...readFileSync(file, 'utf8').matchAll(IMPORT)].map(([, path = '']) => join(dirname(file), path));

test('src has no import cycles, not even type-only ones', () => {
  const imports = new Map(globSync('src/**/*.ts').map((file) => [file, listImports(file)]));
  expect(imports.size).toBeGreaterThan(100);
  let before: number;
  do {
    before = imports.size;
    const imported = new Set([...imports.values()].flat());
    for (const [file, targets] of imports)
      if (!imported.has(file) || !targets.some((target) => imports.has(target))) imports.delete(file);
  } while (imports.size < before);
  expect([...imports.keys()]).toEqual([]);
});
