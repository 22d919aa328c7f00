/** Generates the README screenshots: `npm run page && node test/browser/page-pictures.ts`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ReportBrowser } from './report-browser.ts';

const root = join(import.meta.dirname, '../..');
const html = readFileSync(join(root, 'dist/page.html'), 'utf8');
const browser = await ReportBrowser.start();
try {
  for (const colorScheme of ['light', 'dark'] as const) {
    const { page } = await browser.open(html, { colorScheme, viewport: { width: 1366, height: 900 } });
    await page.waitForSelector('#main[aria-busy=false]');
    // Edit the policy so that the comparison panel shows a difference.
    await page.locator('.cm-line', { hasText: 'verbs:' }).click();
    for (const key of ['End', 'ArrowLeft']) await page.keyboard.press(key);
    await page.keyboard.insertText(', delete');
    await page.waitForSelector('#changes .lost');
    await page.keyboard.press('Escape');
    await page.locator('.cm-content').blur();
    await page.waitForSelector('#main[aria-busy=false]');
    await page.waitForSelector('.cm-tooltip', { state: 'detached' });
    const { y = 0, height = 0 } = (await page.locator('#policy-box').boundingBox()) ?? {};
    const clip = { x: 0, y: 0, width: 1366, height: y + height + 16 };
    await page.screenshot({ fullPage: true, clip, path: join(root, `docs/images/page-${colorScheme}.png`) });
  }
} finally {
  await browser.stop();
}
