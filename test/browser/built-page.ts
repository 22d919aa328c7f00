import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EditorView } from '@codemirror/view';
import type { JSHandle, Page } from 'playwright-core';
import { PAGE_FOLDER } from './global-setup.ts';
import { type OpenPage, ReportBrowser } from './report-browser.ts';

/** A temporary folder for the running test file. */
export let folder: string;
export let browser: ReportBrowser;
export let html: string;

/** The pages of the running test. A violation of the Content-Security-Policy on any of them fails the test. */
const opened: OpenPage[] = [];

/** Starts a browser for the tests of the calling file. */
export function useBuiltPage(): void {
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'audit-policy-page-'));
    html = readFileSync(join(PAGE_FOLDER, 'page.html'), 'utf8');
    browser = await ReportBrowser.start();
  });
  afterEach(async () => {
    const pages = opened.splice(0);
    await Promise.all(pages.map(({ page }) => page.context().close()));
    const violations = pages
      .flatMap(({ consoleMessages }) => consoleMessages)
      .filter((text) => /Content.Security.Policy/.test(text));
    if (violations.length > 0) throw new Error(violations.join('\n'));
  });
  afterAll(() => {
    rmSync(folder, { recursive: true, force: true });
    return browser.stop();
  });
}

export const waitUntilIdle = (page: Page) => page.waitForSelector('#main[aria-busy=false]');

export async function openBuiltPage(options?: Parameters<ReportBrowser['open']>[1]): Promise<OpenPage> {
  const built = await browser.open(html, options);
  opened.push(built);
  await waitUntilIdle(built.page);
  return built;
}

/** Works like `EditorView.findFromDOM`, which the page does not export. The DOM itself has only the visible lines. */
export function findEditorView(page: Page): Promise<JSHandle<EditorView>> {
  return page
    .locator('.cm-content')
    .evaluateHandle(
      (content) => (content as unknown as { cmTile: { root: { view: EditorView } } }).cmTile.root.view,
    );
}

export async function readEditor(page: Page): Promise<string> {
  return (await findEditorView(page)).evaluate(({ state }) => state.doc.toString());
}

export async function typePolicy(page: Page, text: string): Promise<void> {
  const editor = await findEditorView(page);
  await editor.evaluate(
    (view, insert) => view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert } }),
    text,
  );
  await waitUntilIdle(page);
}

export async function waitForPolicy(page: Page, text: string): Promise<void> {
  const expected = { view: await findEditorView(page), text };
  await page.waitForFunction(({ view, text }) => view.state.doc.toString() === text, expected);
  await waitUntilIdle(page);
}

/** Opens the details of the first finding that offers a fix with this label, and applies the fix. */
export async function applyFix(page: Page, label: string | RegExp): Promise<void> {
  const details = page
    .locator('#findings details', { has: page.locator('button', { hasText: label }) })
    .first();
  await details.locator('summary').click();
  await details.locator('button').click();
  await waitUntilIdle(page);
}

export const TYPO = `apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  - level: None
    user: [jane]
  - level: Metadata
`;
