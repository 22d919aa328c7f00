import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Page } from 'playwright-core';
import { generateAuditLog } from '../../bench/simulate/cluster/audit-log.ts';
import { readPolicyFile } from '../../src/policy/content.ts';
import type { Simulation } from '../../src/logs/simulate/model/result.ts';
import { formatBytes } from '../../src/text/format.ts';
import {
  waitUntilIdle,
  folder,
  openBuiltPage,
  readEditor,
  TYPO,
  typePolicy,
  useBuiltPage,
  waitForPolicy,
} from './built-page.ts';
import { findLowContrasts, findStructuralFaults } from './probes.ts';

useBuiltPage();

const LOG = [...generateAuditLog(1)].slice(0, 800).map((line) => `${line}\n`);

const USER_POLICY = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: Metadata
`;

const createFile = (name: string, text: string) => ({ name, mimeType: '', buffer: Buffer.from(text) });

async function openPolicy(page: Page, text: string): Promise<void> {
  await page.setInputFiles('#open', createFile('policy.yaml', text));
  await waitForPolicy(page, text);
}

async function openLog(page: Page, ...files: ReturnType<typeof createFile>[]): Promise<void> {
  await page.setInputFiles('#open-log', [createFile('audit.log', LOG.join('')), ...files]);
  await waitUntilIdle(page);
}

test('without a policy, the page shows the size, noise and cost of a log, and offers the policy from "simulate --suggest"', async () => {
  const { page, consoleMessages } = await openBuiltPage();
  await openLog(page);
  expect(await page.innerText('#headline h2')).toMatch(
    /^Your log: [\d.]+ GB per day. \d+\s% of it is noise$/,
  );
  expect(await page.innerText('#log-box')).not.toMatch(/Your\spolicy|would miss/);
  const gigabytes = Number.parseFloat(await page.innerText('#headline strong'));
  await page.fill('#price', '100');
  await waitUntilIdle(page);
  const [, cost] = /It costs ([\d.]+) per day/.exec(await page.innerText('#headline')) ?? [];
  expect(Number(cost) / 100).toBeCloseTo(gigabytes, 1);
  expect(await page.evaluate(findStructuralFaults)).toEqual([]);

  // The locator is strict: it fails if there is a second button.
  await page.locator('#suggestions button').click();
  await waitUntilIdle(page);
  const suggested = execFileSync(process.execPath, ['src/main.ts', 'simulate', '--suggest', '-'], {
    input: LOG.join(''),
    encoding: 'utf8',
  });
  const renderRules = (text: string) => readPolicyFile(text).accepted?.yaml.replaceAll(/group: ""\s+/g, '');
  expect(renderRules(await readEditor(page))).toBe(renderRules(suggested) ?? 'no valid policy');
  expect(await page.innerText('#headline')).toMatch(
    /Your\spolicy saves .* of this log[^]*Saves about [\d.]+ per month at [\d.]+ per GB/,
  );
  expect(consoleMessages).toEqual([]);
});

test("the policy that is generated from a real node's log keeps its bodies", async () => {
  const { page } = await openBuiltPage();
  await page.setInputFiles('#open-log', 'test/corpus/logs/recorded/kubeadm-baseline.log.gz');
  await page.waitForSelector('#suggestions button');
  const [chart, text] = await Promise.all(
    ['#chart .day', '#suggestions'].map((selector) => page.locator(selector).boundingBox()),
  );
  expect(chart!.y).toBeLessThan(text!.y);
  const rows = await page.locator('#suggestions tbody tr, .largest li').allInnerTexts();
  expect(new Set(rows.map((row) => row.match(/%/g)?.length))).toEqual(new Set([1]));
  await page.click('#suggestions button');
  await waitUntilIdle(page);
  expect(await page.innerText('#headline')).toContain('would miss nothing');
  expect(await readEditor(page)).toContain('group: rbac.authorization.k8s.io');
});

test('the generated policy does not repeat a leak of the log', async () => {
  const { page } = await openBuiltPage();
  const events = ['secrets', 'pods'].map((resource) =>
    JSON.stringify({
      ...(JSON.parse(LOG[0]!) as object),
      ...{
        auditID: resource,
        level: 'Request',
        stage: 'ResponseComplete',
        verb: 'create',
        user: { username: 'jane' },
      },
      requestURI: `/api/v1/namespaces/shop/${resource}`,
      objectRef: { resource, namespace: 'shop', apiVersion: 'v1' },
      requestObject: { metadata: { name: 'db' } },
    }),
  );
  await openLog(page, createFile('bodies.log', events.join('\n')));
  await page.click('#suggestions button');
  await waitUntilIdle(page);
  const { rules = [] } = readPolicyFile(await readEditor(page)).accepted!.policy;
  expect(rules.filter(({ level }) => level.startsWith('Request'))).toMatchObject([
    { resources: [{ resources: ['pods'] }] },
  ]);
});

test('the page reports the logged requests that the policy would miss, even if it already missed them before the edit', async () => {
  const { page } = await openBuiltPage();
  const blind = USER_POLICY.replace('rules:\n', 'rules:\n  - level: None\n    verbs: [get, list, watch]\n');
  await openPolicy(page, blind);
  await openLog(page);
  await typePolicy(page, `${blind}# edited\n`);
  expect(await page.innerText('#headline')).toMatch(/would miss \d+ requests/);
  expect(await page.textContent('#lost')).toContain('get secrets');

  await typePolicy(page, USER_POLICY.replace('Metadata', 'RequestResponse'));
  expect(await page.innerText('#headline')).toContain('would miss nothing');
});

test('editing the policy does not reread the log, but opening another log does', async () => {
  const { page } = await openBuiltPage();
  const file = join(folder, 'deleted.log');
  writeFileSync(file, LOG.join(''));
  await page.setInputFiles('#open-log', file);
  await page.waitForSelector('#headline h2');
  await waitUntilIdle(page);
  rmSync(file);
  await typePolicy(
    page,
    USER_POLICY.replace('rules:\n', 'rules:\n  - level: None\n    users: [somebody-new]\n'),
  );
  expect(await page.innerText('#status')).toBe('');
  expect(await page.innerText('#headline')).toMatch(/800 events[^]*Your\spolicy saves/);

  await page.setInputFiles('#open-log', createFile('short.log', LOG.slice(0, 100).join('')));
  await waitUntilIdle(page);
  expect(await page.innerText('#headline')).toContain('100 events');
});

test('links in the report scroll to their target without changing the URL', async () => {
  const { page } = await openBuiltPage();
  await openLog(page);
  const address = page.url();
  await page.click('#headline a[href="#log"]');
  expect(page.url()).toBe(address);
  expect((await page.locator('#log').boundingBox())?.y).toBeLessThan(900);
  expect(await page.evaluate(() => document.activeElement?.id)).toBe('log');
});

test('dropping a small file without events on the log tab does not replace the policy', async () => {
  const { page } = await openBuiltPage();
  const policy = await readEditor(page);
  await page.click('#log-tab');
  await page.locator('.drop').evaluate((box) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(['hello\n'], 'audit.log'));
    box.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true }));
  });
  await page.waitForSelector('#status b');
  await waitUntilIdle(page);
  expect(await page.innerText('#status')).toMatch(/^No audit event found/);
  expect(await readEditor(page)).toBe(policy);
});

test('once a log is loaded, the generic warning about routine traffic disappears, and notes do not mention CLI options', async () => {
  const { page } = await openBuiltPage();
  await typePolicy(page, USER_POLICY);
  expect(await page.textContent('#findings')).toMatch(/logs routine traffic/i);
  const later = LOG.slice(0, 50)
    .join('')
    .replaceAll(/(?<=Timestamp":")\d{4}/g, '2099');
  await openLog(page, createFile('later.log', later), createFile('policy.yaml', USER_POLICY));
  expect(await page.textContent('#findings')).not.toMatch(/logs routine traffic/i);
  const text = await page.textContent('#log-box');
  expect(text).toContain('These are separate periods: simulate them separately.');
  expect(text).toContain(
    'policy.yaml: no audit event found. This is an audit policy. Open it in the other tab.',
  );
  expect(text).not.toMatch(/[ (]--?[a-z]/);
});

test('the page reads a multi-member gzip log, shows the same figures as "simulate", and applies every suggestion with "Add all"', async () => {
  const { page, consoleMessages, requests } = await openBuiltPage();
  await openPolicy(page, USER_POLICY.replace('rules:\n', 'rules:\n  - level: None\n    verbs: [watch]\n'));
  const log = Buffer.concat([LOG.slice(0, 300), LOG.slice(300)].map((part) => gzipSync(part.join(''))));
  await page.setInputFiles('#open-log', { name: 'audit.log.gz', mimeType: '', buffer: log });
  await waitUntilIdle(page);
  const [policy, file] = [join(folder, 'policy.yaml'), join(folder, 'audit.log')];
  writeFileSync(policy, await readEditor(page));
  writeFileSync(file, LOG.join(''));
  const simulate = (...options: string[]) =>
    execFileSync(process.execPath, ['src/main.ts', 'simulate', '-f', policy, ...options, file], {
      encoding: 'utf8',
    });
  const { logComparison } = JSON.parse(simulate('-o', 'json')) as Simulation;
  expect(await page.innerText('#headline')).toContain(
    `saves ${formatBytes(logComparison?.saving.perDayBytes ?? 0)} per day`,
  );
  const rows = await page.locator('#suggestions tbody tr').allInnerTexts();
  const printed = simulate('--suggest').matchAll(/# (.*): saves (.*)\.$/gm);
  expect(rows).toEqual(Array.from(printed, ([, drops, saves]) => `${drops}\t${saves}\tAdd`));

  await page.click('#add-all');
  await waitUntilIdle(page);
  expect(await page.innerText('#headline')).toMatch(/saves .* per day of this log/);
  expect(await page.innerText('#edits-save')).toMatch(/saves .* per day compared with the loaded policy/);
  expect(await page.locator('#changes .lost').count()).toBe(rows.length);
  expect((await page.evaluate(findLowContrasts)).low).toEqual([]);
  expect(await page.evaluate(findStructuralFaults)).toEqual([]);
  await page.click('#show-policy');
  await page.focus('.cm-content');
  await page.keyboard.press('Control+z');
  expect(await readEditor(page)).toBe(readFileSync(policy, 'utf8'));
  expect({ consoleMessages, requests }).toEqual({ consoleMessages: [], requests: [] });
});

test('dropping several files at once compares the policies and reads the log', async () => {
  const { page } = await openBuiltPage();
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
  await waitUntilIdle(page);
  expect(await readEditor(page)).toBe(files[1]?.[1]);
  await page.click('#policy-tab');
  expect(await page.innerText('#compared')).toBe('old.yaml');
  expect(await page.innerText('#changes')).toMatch(/lost user=jane/);
});

test('reading a log can be cancelled, and later edits do not restart it', async () => {
  const { page } = await openBuiltPage();
  await page.evaluate(() => {
    document.getElementById('try-log')?.click();
    document.getElementById('stop')?.click();
  });
  await typePolicy(page, TYPO);
  expect(await page.innerText('#status')).toMatch(/^Stopped/);
  expect(await page.innerText('#headline')).toBe('');
});

test('the page shows savings without buttons for a single-line policy, and only the log size for an invalid policy', async () => {
  const { page } = await openBuiltPage();
  await typePolicy(
    page,
    '{"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Metadata"}]}',
  );
  await page.click('#log-tab');
  await page.click('#try-log');
  await waitUntilIdle(page);
  expect(await page.locator('#suggestions tbody tr').count()).toBeGreaterThan(0);
  expect(await page.locator('#suggestions button').count()).toBe(0);

  await typePolicy(page, TYPO);
  expect(await page.innerText('#headline')).toContain('The log grows by');
  expect(await page.innerText('#suggestions')).toMatch(/^Your policy has errors/);
});

test('the page escapes HTML in names from a log, and reports files that are not audit logs', async () => {
  const { page } = await openBuiltPage();
  const name = '<img src=x onerror=window.hurt=1>';
  const log = LOG.join('').replaceAll('system:serviceaccount:ci:deployer', name);
  await page.setInputFiles('#open-log', { name: `${name}.log`, mimeType: '', buffer: Buffer.from(log) });
  await waitUntilIdle(page);
  expect(await page.textContent('#report')).toContain('<img src=x');
  expect(await page.locator('main img').count()).toBe(0);

  for (const [text, message] of [
    ['', 'No audit event found.'],
    [
      '\x1f\x8b\x08\x00'.padEnd(30, 'x'),
      `No audit event found. ${name}:1: its gzip data is damaged: only the part before that point was read.`,
    ],
    [
      '\xff\xfe{"auditID":"a"}'.replaceAll(/[ -~]/g, '$&\0'),
      `No audit event found. ${name}:1: the text is UTF-16: unpack the file if it is compressed, and run "iconv -f UTF-16 -t UTF-8 FILE". Without a byte order mark, use -f UTF-16LE or -f UTF-16BE.`,
    ],
    ['hello\n', 'No audit event found. It has 1 line from other programs.'],
    [TYPO, 'No audit event found. This is an audit policy. Open it in the other tab.'],
    ['\x28\xb5\x2f\xfd', `${name} is compressed with zstd. Unpack it first, for example with: zstd -dc FILE`],
  ] as const) {
    await page.setInputFiles('#open-log', { name, mimeType: '', buffer: Buffer.from(text, 'latin1') });
    await waitUntilIdle(page);
    expect(await page.innerText('#status')).toBe(message);
  }
});

test('the page reports an error when a folder is dropped on it', async () => {
  const { page } = await openBuiltPage();
  const session = await page.context().newCDPSession(page);
  const data = { items: [], files: [folder], dragOperationsMask: 1 };
  for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
    await session.send('Input.dispatchDragEvent', { type, x: 200, y: 200, data });
  await page.waitForSelector('#status b');
  expect(await page.innerText('#status')).toContain('cannot be read. If it is a folder, drop its files.');
});

test('a short or damaged log is not called free of noise, and the headline says why', async () => {
  const { page } = await openBuiltPage();
  for (const [buffer, doubt] of [
    [Buffer.from(LOG.slice(0, 10).join('')), 'The log has only 10 events'],
    [gzipSync(LOG.join('')).subarray(0, 1500), 'The log is damaged or incomplete'],
  ] as const) {
    await page.setInputFiles('#open-log', { name: 'audit.log', mimeType: '', buffer });
    await waitUntilIdle(page);
    expect(await page.innerText('#headline')).toContain(doubt);
    expect(await page.innerText('#log-box')).not.toMatch(/no noise|no routine activity/i);
  }
});

test('the generated policy saves what the offer promises, if the log has RequestReceived events', async () => {
  const { page } = await openBuiltPage();
  const received = LOG.filter((line) => line.includes('"stage":"ResponseComplete"'))
    .join('')
    .replaceAll('"stage":"ResponseComplete"', '"stage":"RequestReceived"');
  await openLog(page, createFile('received.log', received));
  const offer = /policy saves (.*? per day), (\d+\s%)\. That includes omitting the RequestReceived stage/;
  const [, amount, share] = offer.exec(await page.innerText('#suggestions')) ?? [];
  await page.click('#suggestions button');
  await waitUntilIdle(page);
  expect(await page.innerText('#headline')).toContain(`saves ${amount} of this log (${share})`);
});

test('a chosen preset is simulated', async () => {
  const { page } = await openBuiltPage();
  await page.selectOption('#example', 'Preset minimal');
  await openLog(page);
  expect(await page.innerText('#headline h2')).toMatch(/^Your\spolicy saves/);
});
