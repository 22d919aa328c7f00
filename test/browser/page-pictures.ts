/** Generates the README screenshots: `npm run page && npx node test/browser/page-pictures.ts`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ReportBrowser } from './report-browser.ts';

const root = join(import.meta.dirname, '../..');
const html = readFileSync(join(root, 'dist/page.html'), 'utf8');
const browser = await ReportBrowser.start();
try {
  for (const colorScheme of ['light', 'dark'] as const) {
    const { page } = await browser.open(html, { colorScheme, viewport: { width: 1280, height: 960 } });
    const text = await page.inputValue('#text');
    // Edit the policy so that the comparison panel shows a difference.
    await page.fill('#text', text.replace('watch]', 'watch, create]'));
    await page.locator('#text').blur();
    await page.waitForSelector('#main[aria-busy=false]');
    await page.screenshot({ path: join(root, `docs/images/page-${colorScheme}.png`) });
  }
} finally {
  await browser.stop();
}
