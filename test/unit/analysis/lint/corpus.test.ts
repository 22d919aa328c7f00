import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { listCorpusFiles, getGoldenPath, lintAllProfiles } from '../../../corpus/lint/golden.ts';

const files = listCorpusFiles();

test.each(files.map((file) => [basename(file), file]))(
  'the lint findings for %s match the golden file',
  (_, file) => {
    expect(lintAllProfiles(file)).toBe(readFileSync(getGoldenPath(file), 'utf8'));
  },
);

test('every golden file has a corresponding policy', () => {
  const readGolden = readdirSync(join(import.meta.dirname, '../../../corpus/lint/golden'));
  expect(readGolden.sort()).toEqual(files.map((file) => basename(getGoldenPath(file))).sort());
});

test('under the allow-list profile, humans.yaml passes lint, but rules in the wrong order trigger AP011', () => {
  const readAllowListSection = (name: string) => /^allow-list:\n((?: .*\n)*)/m.exec(readGolden(name))?.[1];
  expect(readAllowListSection('humans.yaml')).toBe('  nothing\n');
  expect(readAllowListSection('rke2-wrong-order.yaml')).toContain('AP011');
});

function readGolden(name: string): string {
  return readFileSync(getGoldenPath(name), 'utf8');
}
