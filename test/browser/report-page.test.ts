import { readFileSync } from 'node:fs';
import { jest } from '@jest/globals';
import type { Page } from 'playwright-core';
import { readMinimum } from '../../src/analysis/minimum/minimum.ts';
import { buildMinimumTable } from '../../src/cli/fleet/compliance-table.ts';
import { evaluateRequirements } from '../../src/cli/fleet/compliance.ts';
import type { RunningCluster } from '../../src/cli/fleet/running-policy.ts';
import { renderMinimum } from '../../src/logs/report/minimum.ts';
import { renderReport } from '../../src/logs/report/report.ts';
import { hostileSimulation, policyTexts, simulation } from '../support/simulation.ts';
import { startServer } from '../support/http-server.ts';
import {
  findBrokenWords,
  findLowContrasts,
  findOverflowing,
  findStructuralFaults,
  findHidden,
} from './probes.ts';
import { ReportBrowser } from './report-browser.ts';

jest.setTimeout(120_000);

const ABOUT = { program: 'audit-policy-operator 0.1.0', atMs: Date.UTC(2026, 10, 24, 9, 12) };
const REPORT = renderReport(simulation(), policyTexts(), ABOUT);
const HOSTILE = renderReport(hostileSimulation(), policyTexts(), ABOUT);

let browser: ReportBrowser;

beforeAll(async () => {
  browser = await ReportBrowser.start();
});
afterAll(() => browser.stop());

async function expandDetails(page: Page): Promise<void> {
  await page.evaluate(() => {
    for (const details of document.querySelectorAll('details')) details.open = true;
  });
}

const hasRunScript = (page: Page): Promise<boolean> => page.evaluate(() => 'hurt' in window);

test('hostile names are rendered as text and cannot run scripts or load resources', async () => {
  const { page, consoleMessages, requests } = await browser.open(HOSTILE);
  await expandDetails(page);
  expect({ consoleMessages, requests, hasRunScript: await hasRunScript(page) }).toEqual({
    ...{ consoleMessages: [], requests: [] },
    hasRunScript: false,
  });
  expect(await page.locator('script, img, iframe, object, embed, form, [onload], [onfocus]').count()).toBe(0);
  expect(await page.locator('body').innerText()).toContain('<img src=x onerror="window.hurt=1">');
});

test('the Content-Security-Policy blocks markup that was injected into the report', async () => {
  const server = await startServer((_, response) => response.end());
  const url = server.url.href;
  const slip =
    `<script>window.hurt = 1</script><img src="${url}" onerror="window.hurt = 1">` +
    `<link rel="stylesheet" href="${url}"><iframe src="${url}"></iframe><div style="background: url(${url})">x</div>`;
  const slipped = REPORT.replace('<main', () => `${slip}<main`);

  const { page } = await browser.open(slipped);
  expect({ hasRunScript: await hasRunScript(page), requests: server.received.length }).toEqual({
    hasRunScript: false,
    requests: 0,
  });

  // Without the Content-Security-Policy, the same markup runs its script and sends requests.
  const bare = await browser.open(slipped.replace(/<meta http-equiv="Content-Security-Policy"[^>]*>/, ''));
  expect(await hasRunScript(bare.page)).toBe(true);
  expect(server.received.length).toBeGreaterThan(0);
  await server.close();
});

test('every account name is searchable while all details elements are closed', async () => {
  const { page } = await browser.open(REPORT);
  await page.evaluate(() => {
    for (const details of document.querySelectorAll('details')) details.open = false;
  });
  const text = await page.locator('#who').innerText();
  for (const { who } of simulation().log.activities) expect(text).toContain(who);
});

test.each(['light', 'dark'] as const)(
  'text and charts have sufficient contrast in %s mode',
  async (colorScheme) => {
    const { page } = await browser.open(REPORT, { colorScheme });
    await expandDetails(page);
    const { checked, low } = await page.evaluate(findLowContrasts);
    expect(checked).toBeGreaterThan(500);
    expect(low).toEqual([]);
  },
);

test.each([
  [390, 'a normal log', REPORT],
  [390, 'a hostile log', HOSTILE],
  [1280, 'a hostile log', HOSTILE],
])('at a width of %i px, nothing overflows the report for %s', async (width, _, html) => {
  const { page } = await browser.open(html, { viewport: { width, height: 844 } });
  expect(await page.evaluate(findOverflowing)).toEqual([]);
  await expandDetails(page);
  expect(await page.evaluate(findOverflowing)).toEqual([]);
});

test('on a phone, no word is split across lines', async () => {
  const account = 'system:serviceaccount:monitoring:prometheus.monitoring.example.org';
  const resource = 'customresourcedefinitions.apiextensions.k8s.io/status';
  const { log, ...rest } = simulation();
  const [first, ...others] = log.activities;
  const long = { ...log, activities: [{ ...first!, who: account, resource }, ...others] };
  const report = renderReport({ log: long, ...rest }, policyTexts(), ABOUT);
  const { page } = await browser.open(report, { viewport: { width: 390, height: 844 } });
  await expandDetails(page);
  expect(await page.evaluate(findBrokenWords)).toEqual([]);
});

test('the printed report shows all details, uses light colours and fits the paper width', async () => {
  // This is the printable width of an A4 page.
  const { page } = await browser.open(HOSTILE, {
    colorScheme: 'dark',
    viewport: { width: 680, height: 1000 },
  });
  expect(await page.evaluate(findHidden)).not.toEqual([]);
  await page.emulateMedia({ media: 'print' });
  expect(await page.evaluate(findHidden)).toEqual([]);
  expect(await page.evaluate(findOverflowing)).toEqual([]);
  expect(await page.locator('body').evaluate((body) => getComputedStyle(body).backgroundColor)).toBe(
    'rgb(255, 255, 255)',
  );
});

test('charts in the same row stay aligned regardless of the length of the policy names', async () => {
  const { policies, ...rest } = simulation();
  const renamed = policies.map((policy, index) => ({
    ...policy,
    title: 'long-'.repeat(index * 11) + 'name',
  }));
  const { page } = await browser.open(renderReport({ policies: renamed, ...rest }, policyTexts(), ABOUT));
  const tops = await page
    .locator('.day')
    .evaluateAll((all) => all.map((chart) => chart.getBoundingClientRect().top));
  expect(tops).toHaveLength(2);
  expect(new Set(tops).size).toBe(1);
});

test('the report has no structural accessibility problems', async () => {
  const { page } = await browser.open(REPORT);
  expect(await page.evaluate(findStructuralFaults)).toEqual([]);
});

test.each([390, 1280])(
  "at a width of %i px, the auditor's report is readable and escapes names",
  async (width) => {
    const cluster = (name: string, parts: Partial<RunningCluster> = {}): RunningCluster => ({
      namespace: 'fleet',
      name,
      evidence: 'confirmed',
      since: '2026-05-01T00:00:00Z',
      note: '',
      revisions: [{ hash: 'b4dfc723', name: 'baseline', policy: { rules: [{ level: 'Request' }] } }],
      ...parts,
    });
    const user = '<img src=x onerror="window.hurt=1">';
    const rules = [{ level: 'None', users: [user], verbs: ['get'] }, { level: 'Request' }];
    const clusters = [
      cluster('edge-1'),
      cluster('edge-2', { revisions: [{ hash: '5321b167', name: 'quiet', policy: { rules } }] }),
      cluster('lab', { evidence: 'none', revisions: [] }),
    ];
    const minimum = readMinimum(readFileSync('examples/minimum.yaml', 'utf8')).minimum!;
    const html = renderMinimum(
      buildMinimumTable(evaluateRequirements(minimum, clusters), clusters, ''),
      'minimum.yaml',
      ABOUT,
    );
    const { page, consoleMessages } = await browser.open(html, {
      viewport: { width, height: 844 },
    });
    expect(await page.locator('h1').innerText()).toMatch(/^FAIL: 1 of 3 clusters/);
    expect(await page.locator('body').innerText()).toContain('<img src=x');
    expect({ consoleMessages, hasRunScript: await hasRunScript(page) }).toEqual({
      consoleMessages: [],
      hasRunScript: false,
    });
    expect(await page.evaluate(findOverflowing)).toEqual([]);
    expect(await page.evaluate(findStructuralFaults)).toEqual([]);
    expect((await page.evaluate(findLowContrasts)).low).toEqual([]);
  },
);
