import { readFileSync } from 'node:fs';
import { digestOf, readDigests } from '../../fixtures/released/record.ts';
import { compareReleases } from '../../support/release-order.ts';

const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string };

test('the version in package.json is bumped if and only if the sources have changed since the last release', () => {
  const [released = '', digest] = Object.entries(readDigests()).at(-1) ?? [];
  const order = compareReleases(version, released);
  expect(order).toBe(digestOf('.') === digest ? 0 : 1);
});

test('docs/install.md uses the newest published version, or the version in package.json before the first release', () => {
  const [, published] = /^## (\S+) \(\d{4}-\d\d-\d\d\)$/m.exec(readFileSync('CHANGELOG.md', 'utf8')) ?? [];
  const tags = readFileSync('docs/install.md', 'utf8').matchAll(
    /(?:audit-policy-operator[:@]|--version |\/v)(\d+\.\d+\.[\w.-]+)/g,
  );
  expect([...new Set([...tags].map(([, tag]) => tag))]).toEqual([published ?? version]);
});
