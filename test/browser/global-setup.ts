import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { REPO_ROOT } from '../control-plane/paths.ts';
import { prepareBrowser } from '../prepare.ts';

export const PAGE_FOLDER = join(REPO_ROOT, 'node_modules/.cache/page');

/** Unpacks the browser, and builds the page once for all test files. */
export default async function globalSetup(): Promise<void> {
  await prepareBrowser();
  execFileSync(process.execPath, ['tools/build-page.mjs', PAGE_FOLDER]);
}
