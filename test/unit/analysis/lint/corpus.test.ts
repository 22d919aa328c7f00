import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { listCorpusFiles, getGoldenPath, lintAllProfiles } from '../../../corpus/lint/golden.ts';

const files = listCorpusFiles();

test.each(files.map((file) => [basename(file), file]))('%s: what lint finds is as it was', (_, file) => {
  expect(lintAllProfiles(file)).toBe(readFileSync(getGoldenPath(file), 'utf8'));
});

test('every golden result has its policy', () => {
  const readGolden = readdirSync(join(import.meta.dirname, '../../../corpus/lint/golden'));
  expect(readGolden.sort()).toEqual(files.map((file) => basename(getGoldenPath(file))).sort());
});

test('under the profile allow-list, humans.yaml has no findings, but a wrong order has AP011', () => {
  const readAllowListSection = (name: string) => /^allow-list:\n((?: .*\n)*)/m.exec(readGolden(name))?.[1];
  expect(readAllowListSection('humans.yaml')).toBe('  nothing\n');
  expect(readAllowListSection('rke2-wrong-order.yaml')).toContain('AP011');
});

function readGolden(name: string): string {
  return readFileSync(getGoldenPath(name), 'utf8');
}
