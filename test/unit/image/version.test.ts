import { readFileSync } from 'node:fs';
import { LAST_RELEASE } from '../../fixtures/released/last-release.ts';
import { digestSources } from '../../fixtures/released/record.ts';

const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { version: string };

test('the version in package.json is bumped if and only if the sources have changed since the last release', () => {
  const order = version.localeCompare(LAST_RELEASE.version, 'en', { numeric: true });
  expect(order).toBe(digestSources() === LAST_RELEASE.digest ? 0 : 1);
});

test('docs/install.md uses the newest published version, or the version in package.json before the first release', () => {
  const [, published] = /^## (\S+) \(\d{4}-\d\d-\d\d\)$/m.exec(readFileSync('CHANGELOG.md', 'utf8')) ?? [];
  const tags = readFileSync('docs/install.md', 'utf8').matchAll(
    /(?:audit-policy-operator[:@]|--version |\/v)(\d+\.\d+\.[\w.-]+)/g,
  );
  expect([...new Set([...tags].map(([, tag]) => tag))]).toEqual([published ?? version]);
});
