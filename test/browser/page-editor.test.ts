import type { Page } from 'playwright-core';
import {
  findEditorView,
  openBuiltPage,
  readEditor,
  TYPO,
  typePolicy,
  useBuiltPage,
  waitUntilIdle,
} from './built-page.ts';

useBuiltPage();

async function readHoverText(page: Page, selector: string): Promise<string> {
  await page.locator(selector).first().hover();
  return page.innerText('.cm-tooltip-lint');
}

/** Clicks an element in the same task as a change to the text, so that no worker can answer in between. */
async function clickAndEdit(
  page: Page,
  selector: string,
  order: 'edit first' | 'click first',
): Promise<void> {
  await page
    .locator(selector)
    .first()
    .evaluate(
      (button: HTMLElement, { view, order }) => {
        if (order === 'click first') button.click();
        view.dispatch({ changes: { from: 0, insert: '# new\n' } });
        if (order === 'edit first') button.click();
      },
      { view: await findEditorView(page), order },
    );
  await waitUntilIdle(page);
}

test('keys, comments and plain values have different colours', async () => {
  const { page } = await openBuiltPage();
  const readColor = (text: string) =>
    page
      .locator('.cm-content')
      .getByText(text)
      .first()
      .evaluate((token) => getComputedStyle(token).color);
  const colors = await Promise.all(['apiVersion', '# Reads are noise', 'audit.k8s.io'].map(readColor));
  expect(new Set(colors).size).toBe(3);
});

test('hovering over a finding offers a quick fix, which can be undone', async () => {
  const { page, consoleMessages } = await openBuiltPage();
  await typePolicy(page, TYPO);
  expect(await readHoverText(page, '.cm-lintRange-error')).toContain('did you mean "users"?');
  await page.click('.cm-diagnosticAction');
  expect(await readEditor(page)).toBe(TYPO.replace('user:', 'users:'));
  await page.keyboard.press('Control+z');
  expect(await readEditor(page)).toBe(TYPO);
  expect(consoleMessages).toEqual([]);
});

test('the hover text describes the side effect of a fix', async () => {
  const { page } = await openBuiltPage();
  expect(await readHoverText(page, '.cm-lint-marker >> nth=1')).toContain('This fix drops user=');
});

test('HTML in a policy is rendered as plain text in the editor, the findings and the hover text', async () => {
  const { page } = await openBuiltPage();
  await typePolicy(page, TYPO.replace('user:', "'<img src=x>':"));
  expect(await readHoverText(page, '.cm-lintRange-error')).toContain('<img src=x>');
  expect(await page.innerText('#findings')).toContain('<img src=x>');
  expect(await page.locator('img').count()).toBe(0);
});

test('autocomplete suggests a field and then its value, and Tab moves focus out of the editor', async () => {
  const { page } = await openBuiltPage();
  await typePolicy(page, TYPO);
  await page.focus('.cm-content');
  await page.keyboard.press('Control+End');
  await page.keyboard.type('  - lev');
  await page.getByRole('option', { name: 'level' }).click();
  await page.getByRole('option', { name: 'RequestResponse' }).click();
  expect(await readEditor(page)).toBe(`${TYPO}  - level: RequestResponse`);
  await page.keyboard.press('Tab');
  expect(await page.evaluate(() => document.activeElement?.id)).not.toBe('text');
});

test('Tab accepts the selected completion', async () => {
  const { page } = await openBuiltPage();
  await typePolicy(page, TYPO);
  await page.focus('.cm-content');
  await page.keyboard.press('Control+End');
  await page.keyboard.type('  - lev');
  await page.getByRole('option', { name: 'level' }).waitFor();
  // CodeMirror ignores keys for 75 ms after it opens the list.
  await page.waitForTimeout(300);
  await page.keyboard.press('Tab');
  expect(await readEditor(page)).toBe(`${TYPO}  - level: `);
});

test('text that replaces the whole policy without a paste event opens a new policy', async () => {
  const { page } = await openBuiltPage();
  await page.focus('.cm-content');
  await page.keyboard.press('Control+a');
  await page.keyboard.insertText(TYPO);
  await waitUntilIdle(page);
  expect(await page.innerText('#compared')).toBe('the pasted policy');
  expect(await page.innerText('#changes')).toMatch(/^Nothing yet/);
  expect(await page.innerText('#findings')).not.toContain('Checking…');
});

test('typing over highlighted text does not violate the Content-Security-Policy', async () => {
  const { page, consoleMessages } = await openBuiltPage();
  await page.focus('.cm-content');
  await page.keyboard.press('Control+a');
  await page.keyboard.type('# a');
  await waitUntilIdle(page);
  expect(await readEditor(page)).toBe('# a');
  expect(consoleMessages).toEqual([]);
});

test('loading an example can be undone', async () => {
  const { page } = await openBuiltPage();
  await typePolicy(page, TYPO);
  await page.selectOption('#example', 'Preset baseline');
  expect(await readEditor(page)).not.toBe(TYPO);
  await page.click('#undo');
  expect(await readEditor(page)).toBe(TYPO);
});

test('"Fix all" reports what it fixed and what remains, and can be undone in one step', async () => {
  const { page } = await openBuiltPage();
  const text = `${TYPO}    verb: [get]\n`;
  await typePolicy(page, text);
  await page.click('#fix-all');
  await waitUntilIdle(page);
  expect(await readEditor(page)).toMatch(/users: \[jane\][^]*verbs: \[get\]/);
  const left = await page.locator('#findings li').count();
  expect(await page.innerText('#fixed')).toMatch(
    new RegExp(`^Applied \\d+ fixes\\. ${left} findings? remain`),
  );
  await page.keyboard.press('Control+z');
  expect(await readEditor(page)).toBe(text);
  expect(await page.innerText('#fixed')).toBe('');
});

test('an edit that was computed for an earlier version of the text is not applied', async () => {
  const { page } = await openBuiltPage();
  await typePolicy(page, TYPO);
  await clickAndEdit(page, '#findings button', 'edit first');
  await readHoverText(page, '.cm-lintRange-error');
  await clickAndEdit(page, '.cm-diagnosticAction', 'edit first');
  await clickAndEdit(page, '#fix-all', 'click first');
  expect(await page.innerText('#fixed')).toContain('nothing was fixed');
  expect(await readEditor(page)).toBe('# new\n'.repeat(3) + TYPO);
});

test('several suggestions can be added in quick succession, but a suggestion is ignored if the user has edited the policy', async () => {
  const { page } = await openBuiltPage();
  const text = TYPO.replace('user:', 'users:');
  await typePolicy(page, text);
  await page.click('#log-tab');
  await page.click('#try-log');
  await waitUntilIdle(page);
  await clickAndEdit(page, '#suggestions td button', 'edit first');
  expect(await readEditor(page)).toBe(`# new\n${text}`);

  await page.click('#add-all');
  const withAll = await readEditor(page);
  await page.click('#show-policy');
  await page.keyboard.press('Control+z');
  await waitUntilIdle(page);
  expect(await readEditor(page)).toBe(`# new\n${text}`);
  await page.locator('#suggestions td button').evaluateAll((buttons: HTMLElement[]) => {
    for (const button of buttons.reverse()) button.click();
  });
  expect(await readEditor(page)).toBe(withAll);
});

test('the undo key does not edit the policy while the log tab is shown', async () => {
  const { page } = await openBuiltPage();
  await typePolicy(page, TYPO);
  await page.click('#log-tab');
  await page.keyboard.press('Control+z');
  expect(await readEditor(page)).toBe(TYPO);
});

test('without the Clipboard API, "Copy" selects the policy and says how to copy it', async () => {
  const { page } = await openBuiltPage();
  await typePolicy(page, '# policy');
  await page.evaluate(() => void Object.defineProperty(navigator, 'clipboard', { value: undefined }));
  await page.click('#copy');
  expect(await page.innerText('#link-status')).toMatch(/^The policy is selected/);
  expect(await page.evaluate(() => getSelection()?.toString())).toBe('# policy');
});
