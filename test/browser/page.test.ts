import { readFileSync } from 'node:fs';
import axe from 'axe-core';
import { startServer } from '../support/http-server.ts';
import {
  applyFix,
  findEditorView,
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
import { findBrokenWords, findLowContrasts, findOverflowing, findStructuralFaults } from './probes.ts';

useBuiltPage();

test('one click fixes a policy inside a ConfigMap, and a ConfigMap without a policy is reported', async () => {
  const { page } = await openBuiltPage();
  const head = 'apiVersion: v1\nkind: ConfigMap\ndata:\n  policy: |\n';
  const text = head + TYPO.replaceAll(/^(?=.)/gm, '    ');
  await typePolicy(page, text);
  await applyFix(page, 'Write users');
  expect(await readEditor(page)).toBe(text.replace('user:', 'users:'));

  await typePolicy(page, `${head}    kind: Policy\n`);
  expect(await page.locator('#findings').innerText()).toContain('This is a ConfigMap');
});

test('one click fixes a misspelled field, and the rule that matches the request is highlighted', async () => {
  const { page, consoleMessages, requests } = await openBuiltPage();
  await typePolicy(page, TYPO);
  expect(await page.innerText('#count')).toContain('1 error');
  expect(await page.innerText('.cm-lintRange-error')).toBe('user: [jane]');

  await applyFix(page, 'Write users');
  expect(await readEditor(page)).toBe(TYPO.replace('user:', 'users:'));
  expect(await page.innerText('#count')).not.toContain('error');
  expect(await page.locator('#decision').innerText()).toMatch(/Recorded at level Metadata: rule 2 decides/);
  expect(await page.locator('#decision').innerText()).toContain('"someone" is not among "jane"');
  expect(await page.locator('.deciding').allInnerTexts()).toEqual(['  - level: Metadata']);

  await page.keyboard.press('Control+z');
  expect(await readEditor(page)).toBe(TYPO);
  expect({ consoleMessages, requests }).toEqual({ consoleMessages: [], requests: [] });
});

test('a lint fix can be reached and applied using only the keyboard', async () => {
  const { page } = await openBuiltPage();
  const text = TYPO.replace('user: [jane]', 'users: [jane] # not a robot').replace(
    'Metadata',
    'RequestResponse',
  );
  await typePolicy(page, text);
  const readFocusedLabel = () => page.evaluate(() => document.activeElement?.textContent.trim());
  await page.focus('.cm-content');
  for (
    let tabs = 0;
    (await readFocusedLabel()) !== 'Add omitManagedFields: true to the policy' && tabs < 30;
    tabs++
  ) {
    await page.keyboard.press('Tab');
    if (await page.evaluate(() => document.activeElement?.matches('summary')))
      await page.keyboard.press('Enter');
  }
  await page.keyboard.press('Enter');
  await waitUntilIdle(page);
  expect(await readEditor(page)).toBe(text.replace('rules:', 'omitManagedFields: true\nrules:'));
});

test('an audit event can be entered as the request', async () => {
  const { page } = await openBuiltPage();
  const event = {
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: 'Metadata',
    auditID: '1',
    stage: 'ResponseComplete',
    requestURI: '/api/v1/namespaces/prod/secrets/db',
    verb: 'delete',
    user: { username: 'jane' },
  };
  await page.fill('#request', JSON.stringify(event));
  await waitUntilIdle(page);
  expect(await page.locator('#decision').innerText()).toMatch(/Recorded at level Metadata: rule 2 decides/);
  await page.fill('#user', 'bob');
  await waitUntilIdle(page);
  expect(await page.locator('#decision').innerText()).toMatch(
    /user=jane[^]*The user and groups come from the event/,
  );
});

test('a kubectl command that contains braces is not mistaken for an audit event', async () => {
  const { page } = await openBuiltPage();
  await page.fill('#request', `$ kubectl patch secret db -n prod -p '{"data":{}}'`);
  await waitUntilIdle(page);
  expect(await page.innerText('#decision')).toMatch(/Recorded at level Metadata: rule 2 decides/);
});

test('a pasted policy replaces the example and becomes the baseline for edits', async () => {
  const { page } = await openBuiltPage({ permissions: ['clipboard-read', 'clipboard-write'] });
  const paste = async (text: string) => {
    await page.evaluate((copied) => navigator.clipboard.writeText(copied), text);
    await page.keyboard.press('Control+v');
    await waitUntilIdle(page);
  };
  await page.focus('.cm-content');
  await paste(TYPO);
  expect(await readEditor(page)).toBe(TYPO);
  expect(await page.innerText('#changes')).toMatch(/^Nothing yet/);
  expect(await page.inputValue('#example')).toBe('');

  // A pasted fragment of a policy is inserted at the cursor.
  await page.keyboard.press('Control+End');
  await paste('  - level: Request\n');
  expect(await readEditor(page)).toBe(`${TYPO}  - level: Request\n`);
});

test('opening a 1,600-line policy with CRLF line endings can be undone, and a link to a rule scrolls to that rule', async () => {
  const { page } = await openBuiltPage();
  const example = await readEditor(page);
  const rule = `  - level: None\n    users: [jane]\n    resources:\n      - group: ''\n${'        # <b>&amp;\n'.repeat(4)}`;
  const text = `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n${rule.repeat(200)}  - level: Metadata\n`;
  await page.setInputFiles('#open', {
    name: 'policy.yaml',
    mimeType: '',
    buffer: Buffer.from(text.replaceAll('\n', '\r\n')),
  });
  await waitForPolicy(page, text);

  await page.click('#decision .lead a');
  await page.waitForSelector('.deciding');
  const [editor, line] = [
    (await page.locator('#text').boundingBox())!,
    (await page.locator('.deciding').boundingBox())!,
  ];
  expect(line.y).toBeGreaterThan(Math.max(0, editor.y));
  expect(line.y).toBeLessThan(editor.y + editor.height);

  await page.keyboard.press('Control+z');
  expect(await readEditor(page)).toBe(example);
});

test('after a policy is edited, the page lists the requests that are no longer logged and those that are newly logged', async () => {
  const { page } = await openBuiltPage();
  await typePolicy(page, (await readEditor(page)).replace('verbs: [get, list, watch]', 'verbs: [delete]'));
  const rows = await page.locator('#changes tbody tr').allInnerTexts();
  expect(rows[0]).toMatch(/^lost .*verb=delete/);
  expect(rows.at(-1)).toMatch(/^gained/);
});

test('the page escapes HTML in names from a policy', async () => {
  const { page } = await openBuiltPage();
  const name = '<img src=x onerror="window.hurt=1">';
  await typePolicy(page, TYPO.replace('user: [jane]', `users: ['${name}']\n    '${name}': 1`));
  await typePolicy(page, TYPO.replace('user: [jane]', `users: ['${name}']`));
  expect(await page.locator('#decision').innerText()).toContain('<img src=x');
  expect(await page.locator('main img').count()).toBe(0);
});

test('the page keeps working after a worker throws an error', async () => {
  const { page } = await openBuiltPage();
  await page.evaluate(() => {
    const worker = Worker.prototype as { postMessage: (this: Worker, question: unknown) => void };
    const { postMessage } = worker;
    worker.postMessage = function () {
      worker.postMessage = postMessage;
      this.postMessage(null);
    };
  });
  await page.fill('#request', 'kubectl get pods');
  await waitUntilIdle(page);
  await page.fill('#request', 'kubectl delete pod web');
  await waitUntilIdle(page);
  expect(await page.locator('#decision').innerText()).toContain('verb=delete');
});

test('the Content-Security-Policy blocks network requests from the page and from workers', async () => {
  const server = await startServer((_, response) => response.end());
  const url = server.url.href;
  const connect = (address: string): Promise<unknown> => {
    const source = `fetch(${JSON.stringify(address)}, { mode: 'no-cors' }).catch(() => 0).then(() => postMessage(0))`;
    const worker = new Worker(URL.createObjectURL(new Blob([source])));
    const isDone = new Promise((resolve) => (worker.onmessage = resolve));
    return Promise.all([isDone, fetch(address, { mode: 'no-cors' }).catch(() => undefined)]);
  };
  const { page } = await browser.open(html);
  await page.evaluate(connect, url);
  expect(server.received.length).toBe(0);

  // Without the Content-Security-Policy, both requests arrive.
  const bare = await browser.open(html.replace(/<meta http-equiv="Content-Security-Policy"[^>]*>/, ''));
  await bare.page.evaluate(connect, url);
  expect(server.received.length).toBe(2);
  await server.close();
});

test.each(['light', 'dark'] as const)('text has sufficient contrast in %s mode', async (colorScheme) => {
  const { page } = await openBuiltPage({ colorScheme });
  await typePolicy(page, TYPO);
  expect((await page.evaluate(findLowContrasts)).low).toEqual([]);
  await page.selectOption('#example', { index: 0 });
  await waitUntilIdle(page);
  const { checked, low } = await page.evaluate(findLowContrasts);
  expect(checked).toBeGreaterThan(40);
  expect(low).toEqual([]);
});

test('on a phone, nothing overflows the page and no word is split across lines', async () => {
  const { page } = await openBuiltPage({ viewport: { width: 390, height: 844 } });
  expect(await page.evaluate(findOverflowing)).toEqual([]);
  expect(await page.evaluate(findBrokenWords)).toEqual([]);
  await page.click('#log-tab');
  await page.click('#try-log');
  await waitUntilIdle(page);
  expect(await page.evaluate(findOverflowing)).toEqual([]);
  expect(await page.evaluate(findBrokenWords)).toEqual([]);
});

test('long names do not overflow their columns, and printing shows the whole policy', async () => {
  const { page } = await openBuiltPage();
  const name = 'x'.repeat(300);
  await page.fill('#user', name);
  await typePolicy(page, TYPO.replace('user: [jane]', `users: [${name}y]${'\n    # long'.repeat(50)}`));
  const isClipped = (selector: string, side: 'Width' | 'Height') =>
    page.locator(selector).evaluate((box, by) => box[`scroll${by}`] > box[`client${by}`], side);
  expect(await isClipped('#decision', 'Width')).toBe(false);
  expect(await isClipped('.cm-scroller', 'Height')).toBe(true);
  await page.emulateMedia({ media: 'print' });
  expect(await isClipped('.cm-scroller', 'Height')).toBe(false);
});

test('the page has no structural accessibility problems', async () => {
  const { page } = await openBuiltPage();
  expect(await page.evaluate(findStructuralFaults)).toEqual([]);
});

test.each(['light', 'dark'] as const)(
  'axe-core reports no violations on either tab in %s mode',
  async (colorScheme) => {
    const { page } = await openBuiltPage({ colorScheme });
    await page.evaluate(axe.source);
    const findViolations = () =>
      page.evaluate(async () => {
        const results = await (window as unknown as { axe: typeof axe }).axe.run({
          resultTypes: ['violations'],
        });
        return results.violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html}`));
      });
    await page.selectOption('#example', 'Three typos');
    await page.fill('#request', 'kubectl exec web -- sh');
    await waitUntilIdle(page);
    expect(await findViolations()).toEqual([]);
    await page.selectOption('#example', { index: 0 });
    await typePolicy(page, (await readEditor(page)).replace('get, list, watch', 'delete'));
    await page.click('#fix-all');
    await waitUntilIdle(page);
    for (const summary of await page.locator('#policy-box summary').all()) await summary.click();
    expect(await findViolations()).toEqual([]);
    await page.click('#log-tab');
    expect(await findViolations()).toEqual([]);
    await page.click('#try-log');
    await waitUntilIdle(page);
    expect(await findViolations()).toEqual([]);
  },
);

test('on load, the page answers three audit questions with the matching rules and announces a summary, and Tab focuses the tab bar', async () => {
  const { page } = await openBuiltPage();
  expect(await page.locator('#questions li').allInnerTexts()).toEqual([
    'who read a secret: no, because rule 1 drops it',
    expect.stringMatching(/^who opened a shell: only in part, because rule 1 drops .*pods\/exec/),
    'who changed permissions: yes, by rule 3',
  ]);
  expect(await page.textContent('#count[role=status]')).toMatch(/^\d+ warnings? and \d+ hints?$/);
  expect(await page.locator('#findings[aria-live], #decision[aria-live]').count()).toBe(0);
  expect(await page.locator('#findings li').first().innerText()).toMatch(
    /^Warning\s+This rule drops [^.]+\.\s+Line 7$/,
  );
  await page.keyboard.press('Tab');
  expect(await page.evaluate(() => document.activeElement?.id)).toBe('policy-tab');

  await page.click('#questions >> text=rule 3');
  const editor = await findEditorView(page);
  const selected = await editor.evaluate(({ state }) => state.sliceDoc(state.selection.main.from));
  expect(selected).toBe('  - level: Metadata\n');
});

test('a fix button corrects a resource that has no group, and a finding with long advice also has a working fix button', async () => {
  const { page } = await openBuiltPage();
  const text = TYPO.replace('user: [jane]', 'resources: ["secrets"]');
  await typePolicy(page, text);
  await applyFix(page, /./);
  expect(await readEditor(page)).toMatch(/group: "",\s+resources: \["?secrets"?\]/);
  expect(await page.textContent('#count')).not.toContain('error');

  await typePolicy(
    page,
    TYPO.replace(/ +- level: None\n.*\n/, '').replace('Metadata', 'Metadata\n    verbs: [create]'),
  );
  const advice = await page
    .locator('#findings li:has-text("Apply this fix") p:not(.note)')
    .first()
    .textContent();
  await applyFix(page, 'Apply this fix');
  expect(await page.textContent('#findings')).not.toContain(advice);
  expect(await page.textContent('#count')).not.toContain('error');
});

test('for kubectl exec, the page shows one result per kubectl version, starting with the matching rule, and the equivalent command', async () => {
  const { page } = await openBuiltPage();
  await page.fill('#request', 'kubectl exec web -- sh');
  await page.fill('#user', "o'brien");
  await waitUntilIdle(page);
  expect(await page.locator('#decision h3').allInnerTexts()).toEqual([
    'kubectl 1.31 and newer, over WebSockets',
    'older kubectl',
  ]);
  expect(await page.locator('#decision tbody').last().locator('a').allInnerTexts()).toEqual([
    'rule 3',
    'rule 1',
    'rule 2',
  ]);
  expect(await page.innerText('footer')).toMatch(/^Made by audit-policy-operator \d+\.\d+\.\d+/);
  expect(await page.innerText('footer code')).toBe(
    String.raw`kubectl audit-policy explain -f policy.yaml --user 'o'\''brien' -- kubectl exec web -- sh`,
  );
});

test('pasting one audit event into the editor fills the request field, and pasting several opens them as a log', async () => {
  const { page } = await openBuiltPage({ permissions: ['clipboard-read', 'clipboard-write'] });
  const example = await readEditor(page);
  const [first = '', second = ''] = readFileSync('examples/audit.jsonl', 'utf8').split('\n');
  for (const text of [first, `${first}\n${second}\n`]) {
    await page.evaluate((copied) => navigator.clipboard.writeText(copied), text);
    await page.focus('.cm-content');
    await page.keyboard.press('Control+v');
    await waitUntilIdle(page);
  }
  expect(await readEditor(page)).toBe(example);
  expect(await page.inputValue('#request')).toBe(first);
  expect(await page.textContent('#report')).toContain('alice@example.com get /version');
});

test('loading a minimum policy adds findings for unmet requirements, and one click fixes such a finding', async () => {
  const { page } = await openBuiltPage();
  await page.setInputFiles('#open-minimum', 'examples/minimum.yaml');
  await page.waitForSelector('#minimum >> text=The findings now include the minimum');
  const demands = page.locator('#findings li', { hasText: 'The minimum requires' });
  const before = await demands.count();
  await demands.locator('summary').first().click();
  await demands.locator('button').first().click();
  await waitUntilIdle(page);
  expect(await demands.count()).toBeLessThan(before);
});

test('a loaded minimum is named, and can be removed', async () => {
  const { page } = await openBuiltPage();
  const findings = await page.innerText('#findings');
  await page.setInputFiles('#open-minimum', 'examples/minimum.yaml');
  await page.waitForSelector('#findings >> text=The minimum requires');
  await page.getByRole('button', { name: 'Remove minimum.yaml' }).click();
  await waitUntilIdle(page);
  expect(await page.innerText('#findings')).toBe(findings);
  expect(await page.isVisible('#remove-minimum')).toBe(false);
});
