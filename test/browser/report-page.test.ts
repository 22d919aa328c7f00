import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import axe from 'axe-core';
import type { Page } from 'playwright-core';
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

const ABOUT = { program: 'audit-policy-operator 0.1.0', atMs: Date.UTC(2026, 10, 24, 9, 12) };
const REPORT = renderReport(simulation(), policyTexts(), ABOUT);
const HOSTILE = renderReport(hostileSimulation(), policyTexts(), ABOUT);

let browser: ReportBrowser;

beforeAll(async () => {
  browser = await ReportBrowser.start();
});
afterAll(() => browser.stop());

const folder = mkdtempSync(join(tmpdir(), 'audit-policy-report-'));
afterAll(() => rmSync(folder, { recursive: true }));

const LOST = 'Security-relevant requests lost';
const NO_READS = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: None
    verbs: [get, list, watch]
  - level: Metadata
`;

/** Returns the report for a log from a real kubeadm node, with zero, one or two policies. */
function simulateKubeadmLog(policies: number): string {
  const [running, noReads] = [join(folder, 'running.yaml'), join(folder, 'no-reads.yaml')];
  writeFileSync(running, readFileSync('examples/hosts/kubeadm/policy-1.yaml'));
  writeFileSync(noReads, NO_READS);
  const report = join(folder, 'report.html');
  const options = [running, noReads].slice(0, policies).flatMap((file) => ['-f', file]);
  const log = 'test/corpus/logs/recorded/kubeadm-baseline.log.gz';
  execFileSync(process.execPath, ['src/main.ts', 'simulate', ...options, '--report', report, log], {
    stdio: 'pipe',
  });
  return readFileSync(report, 'utf8');
}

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

const SIMULATIONS = [
  ['a log', 0, 'Audit log analysis', ['Volume', 'Events', 'Largest account']],
  ['one policy', 1, 'Audit policy simulation: running.yaml', ['Volume', 'running.yaml saves', LOST]],
  [
    'a comparison',
    2,
    'Audit policy comparison: running.yaml and no-reads.yaml',
    ['Volume with no-reads.yaml', 'no-reads.yaml saves', LOST],
  ],
] as const;

describe.each(SIMULATIONS)(
  'the report for %s, generated from a kubeadm log',
  (_, policies, title, labels) => {
    let report: string;
    beforeAll(() => {
      report = simulateKubeadmLog(policies);
    });

    test.each([
      [1366, 768],
      [390, 844],
    ])(
      'the report starts with its title, three key figures and the caveats, and none of them is clipped at %i×%i',
      async (width, height) => {
        const { page } = await browser.open(report, { viewport: { width, height } });
        expect((await page.innerText('body')).split('\n')[0]).toBe(title);
        expect(await page.locator('h1 + p + .key-figures dt').allInnerTexts()).toEqual(labels);
        expect(await page.innerText('.key-figures + .caveats')).toContain('extrapolated from 7 min');
        const clipped = await page.locator('h1, .key-figures :is(dt, dd), .caveats li').evaluateAll((all) =>
          all
            .filter((element) => {
              const { right, bottom } = element.getBoundingClientRect();
              return right > innerWidth || bottom > innerHeight || element.scrollWidth > element.clientWidth;
            })
            .map(({ textContent }) => textContent),
        );
        expect(clipped).toEqual([]);
      },
    );

    test('long tables are collapsed, and every link leads to a visible heading', async () => {
      const { page } = await browser.open(report, { viewport: { width: 1366, height: 768 } });
      expect(await page.locator(':is(#who, #what, #rules) :is(table, pre):visible').count()).toBe(0);
      expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBeLessThan(3500);
      for (const link of await page.locator('a').all()) {
        await link.click();
        expect(await page.locator(':target > h2').isVisible()).toBe(true);
      }
      const summary = page.locator('#what summary').first();
      expect(await summary.innerText()).toMatch(/heat map of 30 resources and \d+ verbs/);
      await summary.click();
      expect(await page.locator('#what table:visible').count()).toBe(1);
    });
  },
);

test('lower bounds and security-relevant losses are visible without expanding anything', async () => {
  const { page } = await browser.open(simulateKubeadmLog(2));
  expect(await page.innerText('header')).toMatch(
    /≥ [\d.]+ MB per day[^]*requests lost\s+≥ [\d,]+[^]*All figures are lower bounds/,
  );
  expect(await page.locator('#lost tbody tr:visible').count()).toBe(5);
  expect(await page.innerText('#lost')).toMatch(/More security-relevant losses\s+[\d,]+ requests in/);
});

test.each([
  ['light', 1366],
  ['dark', 390],
] as const)('axe-core reports no violations in %s mode at a width of %i px', async (colorScheme, width) => {
  const { page } = await browser.open(REPORT, { colorScheme, viewport: { width, height: 844 } });
  await page.evaluate(axe.source);
  const findViolations = () =>
    page.evaluate(async () => {
      const { violations } = await (window as unknown as { axe: typeof axe }).axe.run({
        resultTypes: ['violations'],
      });
      return violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html}`));
    });
  expect(await findViolations()).toEqual([]);
  await expandDetails(page);
  expect(await findViolations()).toEqual([]);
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
