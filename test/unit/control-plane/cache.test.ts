import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fillCache, fillOnce } from '../../control-plane/cache.ts';
import { cacheRoot } from '../../control-plane/paths.ts';
import { restoreEnvAfterEach } from '../../support/environment.ts';

let dir: string;
restoreEnvAfterEach();
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'fill-once-'));
});
afterEach(async () => {
  await rm(dir, { recursive: true });
});

test('concurrent callers populate the cache only once, and do not leave a lock behind', async () => {
  const target = join(dir, 'deep', 'target');
  let fills = 0;
  const fill = async (into: string): Promise<void> => {
    fills += 1;
    await writeFile(join(into, 'file'), 'a');
    expect(existsSync(target)).toBe(false);
    await sleep(50);
    await writeFile(join(into, 'file'), 'ab');
  };
  await Promise.all([fillOnce(target, fill), fillOnce(target, fill), fillOnce(target, fill)]);
  expect(fills).toBe(1);
  expect(await readFile(join(target, 'file'), 'utf8')).toBe('ab');
  expect(await readdir(join(dir, 'deep'))).toEqual(['target']);
});

test('a failed attempt to populate the cache is cleaned up, and the next caller retries', async () => {
  const target = join(dir, 'target');
  await expect(
    fillOnce(target, async (into) => {
      await writeFile(join(into, 'file'), 'half');
      throw new Error('no disk');
    }),
  ).rejects.toThrow('no disk');
  expect(await readdir(dir)).toEqual([]);
  await fillOnce(target, (into) => writeFile(join(into, 'file'), 'whole'));
  expect(await readFile(join(target, 'file'), 'utf8')).toBe('whole');
});

test('a lock and folder left by a dead process do not block the cache', async () => {
  const target = join(dir, 'target');
  const longAgo = new Date(Date.now() - 2 * 60 * 60_000);
  await writeFile(`${target}.lock`, '1\n');
  await mkdir(join(dir, '.target-old'));
  await utimes(`${target}.lock`, longAgo, longAgo);
  await utimes(join(dir, '.target-old'), longAgo, longAgo);
  await fillOnce(target, (into) => writeFile(join(into, 'file'), ''));
  expect(await readdir(dir)).toEqual(['target']);
});

test('a caller waits while another process holds the lock', async () => {
  const target = join(dir, 'target');
  await writeFile(`${target}.lock`, '1\n');
  const waiting = Promise.withResolvers<undefined>();
  const filled = fillOnce(
    target,
    () => Promise.reject(new Error('must not fill')),
    () => waiting.resolve(undefined),
  );
  await Promise.race([waiting.promise, filled]);
  await mkdir(target);
  expect(await filled).toBe(target);
});

test('a test cannot download or compile binaries into the cache', async () => {
  process.env.XDG_CACHE_HOME = dir;
  const tool = join(dir, 'audit-policy-operator/tool');
  const fill = (into: string): Promise<void> => writeFile(join(into, 'file'), '');
  await expect(fillCache('tool', fill)).rejects.toThrow(`${tool} is missing, and a test may not make it.`);
  await mkdir(tool, { recursive: true });
  expect(await fillCache('tool', fill)).toBe(tool);
});

test('the cache is stored under XDG_CACHE_HOME if that variable is an absolute path', () => {
  expect(cacheRoot({ XDG_CACHE_HOME: '/var/cache/me' })).toBe('/var/cache/me/audit-policy-operator');
  expect(cacheRoot({ XDG_CACHE_HOME: 'relative' })).toBe(cacheRoot({}));
  expect(cacheRoot({})).toMatch(/\/\.cache\/audit-policy-operator$/);
});
