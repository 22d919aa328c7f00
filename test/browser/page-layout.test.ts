import type { Page } from 'playwright-core';
import { html, openBuiltPage, readEditor, typePolicy, useBuiltPage, waitUntilIdle } from './built-page.ts';
import { findClipped } from './probes.ts';

useBuiltPage();

const LAPTOP = { width: 1366, height: 768 };
const PHONE = { width: 390, height: 844 };

const listBottoms = (page: Page, selector: string) =>
  page.locator(selector).evaluateAll((all) => all.map((element) => element.getBoundingClientRect().bottom));
const readSelectedTab = (page: Page) => page.getByRole('tab', { selected: true }).innerText();

test('the page is at most 1 MiB, includes the licences of its dependencies, and allows only its own script and style', () => {
  expect(Buffer.byteLength(html)).toBeLessThanOrEqual(1024 * 1024);
  expect(html).toMatch(/^@codemirror\/view [\d.]+ \(MIT\)$/m);
  expect(
    /Content-Security-Policy" content="(.*?)"/.exec(html)?.[1]?.replaceAll(/sha256-[^']+/g, 'HASH'),
  ).toBe(
    "default-src 'none'; script-src 'HASH'; style-src 'HASH'; worker-src blob:; base-uri 'none'; form-action 'none'",
  );
});

test.each([LAPTOP, PHONE])(
  'at $width×$height, both tabs are in view and no control or finding is clipped',
  async (viewport) => {
    const { page } = await openBuiltPage({ viewport });
    const bottoms = await listBottoms(
      page,
      viewport === PHONE ? '[role=tab], #fix-all' : '[role=tab], .findings li',
    );
    expect(bottoms.length).toBeGreaterThan(2);
    expect(Math.max(...bottoms)).toBeLessThan(viewport.height);
    expect(await page.evaluate(findClipped)).toEqual([]);
    await page.click('#log-tab');
    expect(await page.evaluate(findClipped)).toEqual([]);
    await page.click('#try-log');
    await waitUntilIdle(page);
    expect(await page.innerText('#headline')).toMatch(/800 events[^]*of it is noise/);
    expect(await page.evaluate(findClipped)).toEqual([]);
  },
);

test('the clipping check detects a scrolling box, a truncated label, a menu that is too narrow and an off-screen control', async () => {
  const { page } = await openBuiltPage({ viewport: LAPTOP });
  for (const [selector, style, expected] of [
    ['#findings', 'max-height: 6rem; overflow: auto', 'LI hint'],
    ['#fix-all', 'width: 2rem; overflow: hidden; white-space: nowrap', 'BUTTON fix-all'],
    ['#example', 'max-width: 8rem', 'SELECT example'],
    ['#copy', 'left: 100vw', 'BUTTON copy'],
  ] as const) {
    await page.locator(selector).evaluate((element, css) => (element.style.cssText = css), style);
    expect(await page.evaluate(findClipped)).toContainEqual(expect.stringContaining(expected));
  }
});

test('the arrow keys switch between the tabs, and only the selected panel is shown', async () => {
  const { page } = await openBuiltPage();
  await page.keyboard.press('Tab');
  for (const [key, tab, panel] of [
    ['ArrowRight', 'Analyze a log', 'log-box'],
    ['ArrowRight', 'Check a policy', 'policy-box'],
    ['End', 'Analyze a log', 'log-box'],
  ] as const) {
    await page.keyboard.press(key);
    expect(await readSelectedTab(page)).toBe(tab);
    expect(await page.innerText(':focus')).toBe(tab);
    expect(await page.getByRole('tabpanel').getAttribute('id')).toBe(panel);
  }
});

test('dropping a log on the editor opens the log tab, and dropping a policy on the log tab switches back to the editor', async () => {
  const { page } = await openBuiltPage();
  const policy = await readEditor(page);
  const drop = async (selector: string, file: string) => {
    const { x, y } = (await page.locator(selector).boundingBox())!;
    const session = await page.context().newCDPSession(page);
    const data = { items: [], files: [`${process.cwd()}/${file}`], dragOperationsMask: 1 };
    for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
      await session.send('Input.dispatchDragEvent', { type, x: x + 20, y: y + 20, data });
  };
  await drop('.cm-content', 'examples/audit.jsonl');
  await page.waitForSelector('#headline h2');
  expect(await readSelectedTab(page)).toBe('Analyze a log');
  expect(await readEditor(page)).toBe(policy);

  await drop('.drop', 'src/page/typos.yaml');
  await page.waitForSelector('.cm-lintRange-error');
  expect(await readSelectedTab(page)).toBe('Check a policy');
});

test('on a phone, a heat map keeps the names of its rows in view, and a change keeps its labels', async () => {
  const { page } = await openBuiltPage({ viewport: PHONE });
  await typePolicy(page, (await readEditor(page)).replace('get, list, watch', 'delete'));
  const labels = await page
    .locator('#changes tbody tr:first-child td')
    .evaluateAll((cells) => cells.map((cell) => getComputedStyle(cell, '::before').content));
  expect(labels).toEqual(['"Before "', '"Now "']);

  await page.click('#log-tab');
  await page.click('#try-log');
  await page.locator('#what summary').first().click();
  const name = page.locator('.heat tbody th').first();
  const { x } = (await name.boundingBox())!;
  const scrolled = await page
    .locator('#what .scroll')
    .first()
    .evaluate((box) => {
      box.scrollTo(box.scrollWidth, 0);
      return box.scrollLeft;
    });
  expect(scrolled).toBeGreaterThan(50);
  expect((await name.boundingBox())!.x).toBeGreaterThan(x - 5);
});
