import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { type OpenPage, ReportBrowser } from './report-browser.ts';

// Importing this file builds the page and starts a browser for the tests of the importing file.
export const folder = mkdtempSync(join(tmpdir(), 'audit-policy-page-'));
export let browser: ReportBrowser;
export let html: string;

beforeAll(async () => {
  const address = execFileSync(process.execPath, ['tools/build-page.mjs', folder], { encoding: 'utf8' });
  html = readFileSync(fileURLToPath(address.trim()), 'utf8');
  browser = await ReportBrowser.start();
});
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
  return browser.stop();
});

export const waitUntilIdle = (page: Page) => page.waitForSelector('#main[aria-busy=false]');

export async function openBuiltPage(options?: Parameters<ReportBrowser['open']>[1]): Promise<OpenPage> {
  const opened = await browser.open(html, options);
  await waitUntilIdle(opened.page);
  return opened;
}

export async function typePolicy(page: Page, text: string): Promise<void> {
  await page.fill('#text', text);
  await waitUntilIdle(page);
}

export const TYPO = `apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  - level: None
    user: [jane]
  - level: Metadata
`;
