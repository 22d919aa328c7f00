import axe from 'axe-core';
import type { Page } from 'playwright-core';
import { STANDARD_MINIMUMS } from '../../src/analysis/minimum/standards.ts';
import {
  buildCluster,
  buildLargeFleet,
  MIXED_FLEET,
  REBUILT_CLUSTER,
  renderCoverage,
} from '../support/coverage.ts';
import { findBrokenWords, findHidden, findOverflowing, findStructuralFaults } from './probes.ts';
import { ReportBrowser } from './report-browser.ts';

const HEADER = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n';
const PCI = STANDARD_MINIMUMS.get('minimum-pci')!;
const REPORT = renderCoverage(PCI, MIXED_FLEET);
const LAPTOP = { width: 1366, height: 768 };
const PHONE = { width: 390, height: 844 };
/** A4 without the report's margins. */
const PAPER = { width: 703, height: 1009 };

let browser: ReportBrowser;

beforeAll(async () => {
  browser = await ReportBrowser.start();
});
afterAll(() => browser.stop());

/** Returns the elements whose content does not fit their box, and those that cross the right edge of the page. */
async function findClipped(page: Page): Promise<string[]> {
  const clipped = await page.locator('body *').evaluateAll((elements) =>
    elements
      .filter((box) => box.clientWidth > 0)
      .filter((box) => box.scrollWidth > box.clientWidth + 1 || box.scrollHeight > box.clientHeight + 3)
      .map((box) => `${box.tagName} ${box.textContent.trim().slice(0, 40)}`),
  );
  return [...clipped, ...(await page.evaluate(findOverflowing))];
}

test('the report shows the title, then the matrix with failures listed first, then the other sections', async () => {
  const { page } = await browser.open(REPORT);
  expect(await page.locator('h1, h2').allInnerTexts()).toEqual([
    'Audit coverage, 2026-12-26: 3 of 7 clusters meet the minimum',
    'Reasons',
    'The minimum',
    'Scope',
    'What this report cannot prove',
  ]);
  const rows = await page
    .locator('main > table:first-child tbody tr')
    .evaluateAll((all) =>
      all.map((row) => Array.from(row.querySelectorAll('th b, td'), (cell) => cell.textContent.trim())),
    );
  const fill = (verdict: string, length = 8) => Array.from({ length }, () => verdict);
  expect(rows).toEqual([
    ['fleet/lab', ...fill('Fail')],
    ['fleet/payments', 'Fail', 'Pass', 'Fail', ...fill('Pass', 5)],
    ['fleet/hosted', ...fill('Not verified')],
    ['fleet/shop-1', ...fill('Not verified')],
    ['2 clusters', ...fill('Pass')],
    ['fleet/shop-2', ...fill('Pass')],
  ]);
  expect(await page.locator('#matrix small').last().innerText()).toBe(
    'baseline (b4dfc723) since 2026-05-01 00:00 UTC; on the previous revision (rollout halted)',
  );
  expect(await page.evaluate(findStructuralFaults)).toEqual([]);

  await page.getByRole('link', { name: 'R1 Access to secrets', exact: true }).click();
  expect(await page.locator(':target').innerText()).toMatch(/may unlock cardholder data.*\[secrets\]/s);
  await page.locator('tr', { hasText: 'shop-1' }).getByRole('link').click();
  expect(await page.locator(':target').innerText()).toMatch(/its API server is down.*fleet\/shop-1/s);
  expect(await page.locator('#minimum').innerText()).toContain('A log of the API server cannot prove');
});

test.each([
  ['light', LAPTOP],
  ['dark', PHONE],
] as const)(
  'in %s mode at %j, nothing is clipped and axe-core reports no violations',
  async (colorScheme, viewport) => {
    const { page } = await browser.open(REPORT, { colorScheme, viewport });
    expect(await findClipped(page)).toEqual([]);
    expect(await page.evaluate(findBrokenWords)).toEqual([]);
    const firstRow = (await page.locator('tbody tr').first().boundingBox())!;
    expect(firstRow.y + firstRow.height).toBeLessThan(viewport.height);
    await page.evaluate(axe.source);
    const violations = await page.evaluate(async () => {
      const results = await (window as unknown as { axe: typeof axe }).axe.run({
        resultTypes: ['violations'],
      });
      return results.violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html}`));
    });
    expect(violations).toEqual([]);
  },
);

const MANY_RULES = Array.from(
  { length: 20 },
  (_, index) => `- {level: Metadata, namespaces: [team-${index}]}\n`,
);

test.each([
  ['the largest built-in minimum', PCI],
  ['20 requirements', HEADER + MANY_RULES.join('')],
])('with %s and long names, the printed report fits on A4 paper', async (_, minimum) => {
  const clusters = buildLargeFleet(7, 'x'.repeat(55)).concat(
    Array.from({ length: 13 }, (_, index) =>
      buildCluster(`lab-${index}`, { evidence: 'none', revisions: [] }),
    ),
  );
  const { page } = await browser.open(renderCoverage(minimum, clusters), { viewport: PAPER });
  expect(await page.evaluate(findHidden)).not.toEqual([]);
  await page.emulateMedia({ media: 'print' });
  expect(await page.evaluate(findHidden)).toEqual([]);
  expect(await findClipped(page)).toEqual([]);
});

test('on A4 paper, the matrix repeats its headings on every page and never splits a row', async () => {
  const distinct = buildLargeFleet(100).map((cluster, index) => ({ ...cluster, note: `note ${index}` }));
  const { page } = await browser.open(renderCoverage(PCI, distinct), { viewport: PAPER });
  await page.emulateMedia({ media: 'print' });
  // Pages cannot be measured, but Chromium breaks a table across columns in the same way.
  await page.locator('main').evaluate((main, { width, height }) => {
    main.style.cssText = `height: ${height}px; column-width: ${width}px; column-fill: auto`;
  }, PAPER);
  const countFragments = (selector: string) =>
    page.locator(selector).evaluateAll((all) => all.map((box) => box.getClientRects().length));
  const [pages] = await countFragments('#matrix');
  expect(pages).toBeGreaterThan(2);
  expect(await countFragments('#matrix thead')).toEqual([pages]);
  expect(await countFragments('#matrix tbody tr')).toEqual(Array(100).fill(1));
});

test('with 1,000 clusters, equal results share a row, the headings stay in view and each reason is stated once', async () => {
  const report = renderCoverage(PCI, buildLargeFleet(1000));
  expect(Buffer.byteLength(report)).toBeLessThan(500_000);
  const { page } = await browser.open(report, { viewport: LAPTOP, javaScriptEnabled: false });
  expect(await page.locator('tbody tr').count()).toBe(6);
  expect(await page.locator('#matrix li:visible').count()).toBe(0);
  expect(await page.locator('.reason').count()).toBe(4);
  for (const summary of await page.locator('#matrix summary').all()) await summary.click();
  expect(await page.locator('#matrix li:visible').count()).toBe(1000);
  await page.locator('#matrix li').nth(500).scrollIntoViewIfNeeded();
  expect(await page.locator('thead').boundingBox()).toMatchObject({ y: 0 });
});

test('a failed rollout passes only if the old and the new policy comply, and the report says so', () => {
  const render = (level: string) => {
    const revisions = [
      { hash: '3956e10f', name: 'baseline', policy: { rules: [{ level }] } },
      ...buildCluster('').revisions,
    ];
    return renderCoverage(PCI, [
      buildCluster('edge-2', { revisions, note: 'its rollout has not finished (RolloutFailed)' }),
    ]);
  };
  expect(render('Request')).toMatch(/1 of 1 cluster.*old and new policy both comply/s);
  expect(render('None')).not.toMatch(/both comply|Add your own groups/);
});

test('HTML in a cluster name, a policy name or the minimum policy is rendered as plain text', async () => {
  const mark = (place: string) => `<img src=x alt="${place}">`;
  const minimum = `# ${mark('preamble')}\n${HEADER}# ${mark('comment')}\n- {level: Metadata, users: ['${mark('user')}']}\n`;
  const revisions = [{ hash: '5321b167', name: mark('policy'), policy: { rules: [{ level: 'None' }] } }];
  const { page, consoleMessages, requests } = await browser.open(
    renderCoverage(minimum, [buildCluster(mark('cluster'), { revisions })]),
  );
  const text = await page.locator('body').innerText();
  for (const place of ['preamble', 'comment', 'user', 'policy', 'cluster'])
    expect(text).toContain(mark(place));
  expect(await page.locator('img, script').count()).toBe(0);
  expect({ consoleMessages, requests }).toEqual({ consoleMessages: [], requests: [] });
});

test.each([
  ['a laptop', LAPTOP],
  ['a phone', PHONE],
  ['paper', PAPER],
])('on %s, the report for a period shows each period of each cluster', async (medium, size) => {
  const { page } = await browser.open(
    renderCoverage(PCI, [REBUILT_CLUSTER, ...MIXED_FLEET], Date.UTC(2026, 5)),
  );
  await page.setViewportSize(size);
  if (medium === 'paper') await page.emulateMedia({ media: 'print' });
  const table = page.locator('.periods', { hasText: 'fleet/staging' });
  expect(await table.locator('tbody td:last-child').allInnerTexts()).toEqual([
    'Pass',
    'Not verified',
    '',
    'Pass',
    'Fail',
    'Fail',
  ]);
  expect(await page.locator('.periods').count()).toBe(8);
  expect(await findClipped(page)).toEqual([]);
  expect(await page.evaluate(findStructuralFaults)).toEqual([]);
});
