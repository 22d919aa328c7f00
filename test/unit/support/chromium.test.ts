import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureChromium, findChromium } from '../../support/chromium.ts';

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

test('on macOS, Chrome is found in the Applications folder', async () => {
  const app = 'Applications/Google Chrome.app/Contents/MacOS';
  mkdirSync(join(folder, app), { recursive: true });
  const executablePath = program(`${app}/Google Chrome`);
  expect(await ensureChromium({ HOME: folder }, 'darwin-arm64')).toEqual({ executablePath, env: {} });
});

test('a snap is used only if there is no other browser', async () => {
  symlinkSync(program('snap'), join(folder, 'chromium'));
  writeFileSync(program('chromium-browser'), '#!/bin/sh\nexec /snap/bin/chromium "$@"\n');
  expect(findChromium({ PATH: folder }, 'linux-x64')).toBeUndefined();
  expect(findChromium({ PATH: folder }, 'linux-arm64')).toBe(join(folder, 'chromium'));
  const executablePath = program('google-chrome');
  expect(await ensureChromium({ PATH: folder }, 'linux-arm64')).toEqual({ executablePath, env: {} });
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
