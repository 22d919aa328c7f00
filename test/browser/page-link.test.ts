import { deflateSync } from 'node:zlib';
import type { Page } from 'playwright-core';
import { startServer, type TestServer } from '../support/http-server.ts';
import {
  waitUntilIdle,
  browser,
  html,
  openBuiltPage,
  readEditor,
  TYPO,
  typePolicy,
  useBuiltPage,
  waitForPolicy,
} from './built-page.ts';

useBuiltPage();

let server: TestServer;
beforeAll(async () => {
  server = await startServer((_, response) => response.setHeader('content-type', 'text/html').end(html));
});
afterAll(() => server.close());

async function visit(address = server.url.href): Promise<Page> {
  const { page } = await browser.open('', { permissions: ['clipboard-read', 'clipboard-write'] });
  await page.goto(address);
  await waitUntilIdle(page);
  return page;
}

const readLinkStatus = (page: Page) => page.innerText('#link-status:not(:empty)');
const waitUntilSaved = (page: Page, text: string) =>
  page.waitForFunction((expected) => (history.state as { text: string } | null)?.text === expected, text);
const buildLink = (value: unknown) =>
  `${server.url.href}#policy=${deflateSync(JSON.stringify(value)).toString('base64url')}`;
/** Copied from the page of version 0.3.0 with "Copy link". */
const LINK_0_3_0 =
  '#policy=eJxVjj0KAjEUBq_yeBY264qd5A6KlYXGIrv5kLjhJeZnVcQTeQwvJgs2tsMwzJML7oUVz-gQPu95phi86x9aTHR7pOyCKDLVutIO69y6sBxXWgYnVtHup6bqkZUWogV5jPCKtkEwAaKakRQdL0Zw-lM2KMaaYrRwwwnXijyNDLVDXzxZeBRQDJZu6LjhKcSKpxA3fE6hxsyKLUZ-fQEvJkQ7';
const QUESTION = { request: 'kubectl get pods', user: '', groups: '' };

test('a shared link restores the policy and the request as plain text, without sending them to the server', async () => {
  const page = await visit();
  await page.selectOption('#example', 'Preset baseline');
  const markup = '<img src=x> Zoë';
  await page.fill('#user', markup);
  await page.click('#copy-link');
  expect(await readLinkStatus(page)).toMatch(/^Link copied/);
  const link = await page.evaluate(() => navigator.clipboard.readText());
  expect(link.length).toBeLessThan(3000);

  const other = await visit(link);
  expect(await readEditor(other)).toBe(await readEditor(page));
  expect(await other.innerText('#decision')).toContain(markup);
  expect(await other.locator('img').count()).toBe(0);
  expect(new Set(server.received.map(({ url }) => url).filter((url) => url !== '/favicon.ico'))).toEqual(
    new Set(['/']),
  );
});

test('a link made by version 0.3.0 opens its policy and its request', async () => {
  const page = await visit(server.url.href + LINK_0_3_0);
  expect(await readEditor(page)).toBe(`# Zoë's policy\n${TYPO}`);
  expect(await page.innerText('#decision')).toContain('user=jane groups=dev verb=delete pods');
  expect(await page.innerText('#count')).toContain('1 error');
});

test('a shared link includes the request of a pasted event, but not its bodies or source IPs', async () => {
  const page = await visit();
  const event = {
    kind: 'Event',
    level: 'Request',
    auditID: '1',
    stage: 'ResponseComplete',
    requestURI: '/api/v1/namespaces/shop/secrets',
    verb: 'create',
    user: { username: 'jane', groups: ['dev'], extra: { credential: ['private'] } },
    sourceIPs: ['private'],
    requestObject: { data: { password: 'private' } },
  };
  await page.fill('#request', JSON.stringify(event));
  await waitUntilIdle(page);
  await page.click('#copy-link');
  expect(await readLinkStatus(page)).toMatch(/^Link copied/);

  const other = await visit(await page.evaluate(() => navigator.clipboard.readText()));
  expect(await other.inputValue('#request')).not.toContain('private');
  expect(await other.innerText('#decision')).toContain('user=jane');
  expect(await other.innerText('#decision')).toBe(await page.innerText('#decision'));
});

test('an edit survives a reload and the Back button without using web storage, and the stale link is removed from the URL', async () => {
  const page = await visit(buildLink({ ...QUESTION, text: '# sent' }));
  await typePolicy(page, TYPO);
  await waitUntilSaved(page, TYPO);
  expect(page.url()).toBe(server.url.href);
  for (const leave of [() => page.reload(), () => page.goto('about:blank').then(() => page.goBack())]) {
    await leave();
    await waitUntilIdle(page);
    expect(await readEditor(page)).toBe(TYPO);
    expect(await page.inputValue('#request')).toBe(QUESTION.request);
  }
  expect(await page.evaluate(() => localStorage.length + sessionStorage.length)).toBe(0);

  // Opening a second link in the same tab does not reload the document.
  await page.goto(buildLink({ ...QUESTION, text: '# second' }));
  await waitUntilSaved(page, '# second');
  await page.goBack();
  await waitForPolicy(page, TYPO);
});

test('the page rejects truncated, malformed and oversized links, and does not create a link for an oversized policy', async () => {
  const page = await visit();
  const example = await readEditor(page);
  for (const link of [
    buildLink({ ...QUESTION, text: TYPO }).slice(0, -20),
    buildLink({ ...QUESTION, text: { length: 1 } }),
    buildLink({ ...QUESTION, text: '#'.repeat(10_000_000) }),
    buildLink({ ...QUESTION, text: '\n'.repeat(20_000) }),
  ]) {
    await page.goto('about:blank');
    await page.goto(link);
    expect(await readLinkStatus(page)).toMatch(/^This link is incomplete or too large/);
    expect(await readEditor(page)).toBe(example);
  }
  await typePolicy(page, `# ${Array.from({ length: 5000 }, (_, at) => Math.sin(at)).join()}`);
  await page.click('#copy-link');
  expect(await readLinkStatus(page)).toBe('The policy is too long for a link. Send it as a file.');
});

test('a page opened from a file hides "Copy link" and keeps its policy across a reload', async () => {
  const { page } = await openBuiltPage();
  expect(await page.isVisible('#copy-link')).toBe(false);
  await typePolicy(page, TYPO);
  await waitUntilSaved(page, TYPO);
  await page.reload();
  await waitUntilIdle(page);
  expect(await readEditor(page)).toBe(TYPO);
});

test('a shared link has neither the values of a command nor the text around the policy', async () => {
  const page = await visit();
  await typePolicy(page, JSON.stringify({ kind: 'Secret', stringData: { token: 'private', policy: TYPO } }));
  await page.fill('#request', 'kubectl create secret generic db --from-literal=password=private');
  await page.click('#copy-link');
  expect(await readLinkStatus(page)).toMatch(/^Link copied/);

  const other = await visit(await page.evaluate(() => navigator.clipboard.readText()));
  expect(await readEditor(other)).toBe(TYPO);
  expect(await other.inputValue('#request')).toBe('kubectl create secret');
});
