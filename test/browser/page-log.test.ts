import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { jest } from '@jest/globals';
import { auditLog } from '../../bench/simulate/cluster/audit-log.ts';
import type { Simulation } from '../../src/simulate/result.ts';
import { bytesText } from '../../src/text/format.ts';
import { answered, folder, open, TYPO, write } from './built-page.ts';
import { lowContrasts, structuralFaults } from './probes.ts';

jest.setTimeout(120_000);

const LOG = [...auditLog(1)].slice(0, 800).map((line) => `${line}\n`);

test('a log of several gzip members: figures match "simulate", and "Add all" applies every suggestion', async () => {
  const { page, complaints, requests } = await open();
  const log = Buffer.concat([LOG.slice(0, 300), LOG.slice(300)].map((part) => gzipSync(part.join(''))));
  await page.setInputFiles('#open-log', { name: 'audit.log.gz', mimeType: '', buffer: log });
  await answered(page);
  const [policy, file] = [join(folder, 'policy.yaml'), join(folder, 'audit.log')];
  writeFileSync(policy, await page.inputValue('#text'));
  writeFileSync(file, LOG.join(''));
  const simulate = (...options: string[]) =>
    execFileSync(process.execPath, ['src/main.ts', 'simulate', '-f', policy, ...options, file], {
      encoding: 'utf8',
    });
  const { policies } = JSON.parse(simulate('-o', 'json')) as Simulation;
  expect(await page.innerText('#headline')).toContain(`${bytesText(policies[0]?.perDay?.bytes ?? 0)} a day`);
  const rows = await page.locator('#suggestions tbody tr').allInnerTexts();
  const printed = simulate('--suggest').matchAll(/# (.*): saves (.*)\.$/gm);
  expect(rows).toEqual(Array.from(printed, ([, drops, saves]) => `${drops}\t${saves}\tAdd`));

  await page.click('#add-all');
  await answered(page);
  expect(await page.innerText('#headline')).toMatch(/saves .* a day[^]*would miss nothing/);
  expect(await page.locator('#changes .lost').count()).toBe(rows.length);
  expect((await page.evaluate(lowContrasts)).low).toEqual([]);
  expect(await page.evaluate(structuralFaults)).toEqual([]);
  await page.focus('#text');
  await page.keyboard.press('Control+z');
  expect(await page.inputValue('#text')).toBe(readFileSync(policy, 'utf8'));
  expect({ complaints, requests }).toEqual({ complaints: [], requests: [] });
});

test('files that are dropped together: the policies are compared, and the log is read', async () => {
  const { page } = await open();
  const files = [
    ['audit.log', LOG.join('')],
    ['new.yaml', TYPO.replace('user', 'users')],
    ['old.yaml', TYPO.replace('user', 'users').replace('None', 'Request')],
  ];
  await page.evaluate((dropped) => {
    const dataTransfer = new DataTransfer();
    for (const [name = '', text = ''] of dropped) dataTransfer.items.add(new File([text], name));
    document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true }));
  }, files);
  await page.waitForSelector('#headline h2');
  await answered(page);
  expect(await page.inputValue('#text')).toBe(files[1]?.[1]);
  expect(await page.innerText('#compared')).toBe('old.yaml');
  expect(await page.innerText('#changes')).toMatch(/lost user=jane/);
});

test('reading a log can be stopped, and edits do not start it again', async () => {
  const { page } = await open();
  await page.evaluate(() => {
    document.getElementById('try-log')?.click();
    document.getElementById('stop')?.click();
  });
  await write(page, TYPO);
  expect(await page.innerText('#status')).toMatch(/^Stopped/);
  expect(await page.innerText('#headline')).toBe('');
});

test('a log with a policy in one line: savings without buttons; with an error: only the size of the log', async () => {
  const { page } = await open();
  await write(page, '{"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Metadata"}]}');
  await page.click('#try-log');
  await answered(page);
  expect(await page.locator('#suggestions tbody tr').count()).toBeGreaterThan(0);
  expect(await page.locator('#suggestions button').count()).toBe(0);

  await write(page, TYPO);
  expect(await page.innerText('#headline')).toContain('The log grows by');
  expect(await page.innerText('#suggestions')).toMatch(/^Your policy has errors/);
});

test('HTML in the names of a log is shown as text, and a file that is not a log is reported', async () => {
  const { page } = await open();
  const name = '<img src=x onerror=window.hurt=1>';
  const log = LOG.join('').replaceAll('system:serviceaccount:ci:deployer', name);
  await page.setInputFiles('#open-log', { name: `${name}.log`, mimeType: '', buffer: Buffer.from(log) });
  await answered(page);
  expect(await page.innerText('#report')).toContain('<img src=x');
  expect(await page.locator('main img').count()).toBe(0);

  for (const [text, message] of [
    ['', 'No audit event found.'],
    [
      '\x1f\x8b\x08\x00'.padEnd(30, 'x'),
      `No audit event found. ${name}:1: its gzip data is damaged: it was read up to about there.`,
    ],
    ['hello\n', 'No audit event found. It has 1 line of other programs.'],
    [TYPO, 'No audit event found. This is an audit policy. Open it above.'],
    ['\x28\xb5\x2f\xfd', `${name} is compressed by zstd. Unpack it first, for example by: zstd -dc FILE`],
  ] as const) {
    await page.setInputFiles('#open-log', { name, mimeType: '', buffer: Buffer.from(text, 'latin1') });
    await answered(page);
    expect(await page.innerText('#status')).toBe(message);
  }
});

test('a dropped folder is reported', async () => {
  const { page } = await open();
  const session = await page.context().newCDPSession(page);
  const data = { items: [], files: [folder], dragOperationsMask: 1 };
  for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
    await session.send('Input.dispatchDragEvent', { type, x: 200, y: 200, data });
  await page.waitForSelector('#status b');
  expect(await page.innerText('#status')).toContain('cannot be read. If it is a folder, drop its files.');
});
