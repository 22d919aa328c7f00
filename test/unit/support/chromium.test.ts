import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureChromium } from '../../support/chromium.ts';

let folder: string;

beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'audit-policy-chromium-'))));
afterEach(() => rmSync(folder, { recursive: true }));

function program(name: string): string {
  const path = join(folder, name);
  writeFileSync(path, '#!/bin/sh\n');
  chmodSync(path, 0o755);
  return path;
}

test('the tests use a browser from PATH, preferring chromium', async () => {
  program('google-chrome');
  const path = program('chromium');
  expect(await ensureChromium({ PATH: `/nowhere:${folder}` })).toEqual({ executablePath: path, env: {} });
});

test('AUDIT_POLICY_TEST_CHROMIUM takes precedence over a browser on PATH', async () => {
  program('chromium');
  const path = program('mine');
  const env = { PATH: folder, AUDIT_POLICY_TEST_CHROMIUM: path };
  expect(await ensureChromium(env)).toEqual({ executablePath: path, env: {} });
});

test.each([
  [{ PATH: '/nowhere' }, 'Chromium is not on PATH. Install it (Debian: apt-get install'],
  [
    { AUDIT_POLICY_TEST_CHROMIUM: '/nowhere/chromium' },
    'AUDIT_POLICY_TEST_CHROMIUM is /nowhere/chromium, which is no program.',
  ],
])('if no browser is found, the error names the missing program: %j', async (env, message) => {
  await expect(ensureChromium(env, 'darwin-arm64')).rejects.toThrow(message);
});
