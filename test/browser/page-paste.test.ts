import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { openBuiltPage, readEditor, useBuiltPage, waitUntilIdle } from './built-page.ts';

useBuiltPage();

const BEFORE = readFileSync('examples/reordered/before.yaml', 'utf8');
const AFTER = readFileSync('examples/reordered/after.yaml', 'utf8');

/** Presses a key in the editor, and then pastes. */
async function paste(page: Page, key: string, text: string): Promise<void> {
  await page.evaluate((copied) => navigator.clipboard.writeText(copied), text);
  await page.focus('.cm-content');
  await page.keyboard.press(key);
  await page.keyboard.press('Control+v');
  await waitUntilIdle(page);
}

async function openWithPolicy(): Promise<Page> {
  const { page } = await openBuiltPage({ permissions: ['clipboard-read', 'clipboard-write'] });
  await paste(page, 'Control+End', BEFORE);
  return page;
}

test('a pasted header line is inserted at the cursor', async () => {
  const page = await openWithPolicy();
  await paste(page, 'Control+End', 'apiVersion: audit.k8s.io/v1');
  expect(await readEditor(page)).toBe(`${BEFORE}apiVersion: audit.k8s.io/v1`);
});

test("a pasted policy neither replaces the user's policy nor is inserted into it, unless text is selected", async () => {
  const page = await openWithPolicy();
  await paste(page, 'ArrowRight', AFTER);
  expect(await readEditor(page)).toBe(BEFORE);
  expect(await page.innerText('#link-status')).toMatch(/^Nothing was pasted/);

  await page.click('#log-tab');
  await page.keyboard.press('Control+v');
  expect(await readEditor(page)).toBe(BEFORE);

  await paste(page, 'Control+a', AFTER);
  expect(await readEditor(page)).toBe(AFTER);
  expect(await page.innerText('#compared')).toBe('the first pasted policy');
  expect(await page.innerText('#changes')).toMatch(/lost .*secrets/);
});

test('a chosen baseline stays when another policy is pasted or loaded', async () => {
  const { page } = await openBuiltPage({ permissions: ['clipboard-read', 'clipboard-write'] });
  await page.setInputFiles('#compare-file', 'examples/reordered/before.yaml');
  await page.waitForSelector('#compared >> text=before.yaml');
  await paste(page, 'Control+a', AFTER);
  expect(await page.innerText('#changes')).toMatch(/lost .*secrets/);
  await page.selectOption('#example', 'Preset baseline');
  expect(await page.innerText('#compared')).toBe('before.yaml');
});
