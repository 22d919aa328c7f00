import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium, type Browser, type BrowserContextOptions, type Page } from 'playwright-core';
import { CHROMIUM_ARGUMENTS, ensureChromium } from '../support/chromium.ts';

/** An open page, with its console messages and requests. */
export interface OpenPage {
  page: Page;
  /** Script errors and all console messages. */
  consoleMessages: string[];
  /** Network requests, excluding those for the page itself and for blob URLs. */
  requests: string[];
}

/** A real browser, with a temporary folder for the pages that it opens. */
export class ReportBrowser {
  readonly #browser: Browser;
  readonly #folder: string;
  #files = 0;

  private constructor(browser: Browser, folder: string) {
    this.#browser = browser;
    this.#folder = folder;
  }

  /** @throws ChromiumMissingError if no browser is available; the message explains what to install */
  static async start(): Promise<ReportBrowser> {
    const { executablePath, env } = await ensureChromium();
    const folder = await mkdtemp(join(tmpdir(), 'audit-policy-report-'));
    return new ReportBrowser(
      await chromium.launch({
        executablePath,
        args: [...CHROMIUM_ARGUMENTS],
        env: { ...process.env, ...env },
      }),
      folder,
    );
  }

  /** Opens a page from a local file, as a user would after receiving it by email. */
  async open(html: string, options: BrowserContextOptions = {}): Promise<OpenPage> {
    const file = join(this.#folder, `${String(++this.#files)}.html`);
    await writeFile(file, html);
    const url = pathToFileURL(file).href;
    const context = await this.#browser.newContext({ viewport: { width: 1280, height: 900 }, ...options });
    const page = await context.newPage();
    const opened: OpenPage = { page, consoleMessages: [], requests: [] };
    page.on('console', (message) => opened.consoleMessages.push(message.text()));
    page.on('pageerror', (error) => opened.consoleMessages.push(error.message));
    context.on('request', (request) => {
      if (request.url() !== url && !request.url().startsWith('blob:')) opened.requests.push(request.url());
    });
    await page.goto(url);
    return opened;
  }

  async stop(): Promise<void> {
    await this.#browser.close();
    await rm(this.#folder, { recursive: true, force: true });
  }
}
