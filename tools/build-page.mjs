// Builds the page: one HTML file with its style and its script, in `dist` or the folder that is given. Prints its address.
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { generateAuditLog } from '../bench/simulate/cluster/audit-log.ts';
import { loadPageExamples } from './page-examples.ts';
import { thirdPartyLicenses } from './third-party-licenses.mjs';
import { STYLE } from '../src/logs/report/style.ts';

const root = join(import.meta.dirname, '..');
const here = join(root, 'src/page');
const exampleLog = gzipSync([...generateAuditLog(1).take(800)].join('\n'), { level: 9 }).toString('base64');
const { outputFiles, metafile } = await build({
  absWorkingDir: root,
  entryPoints: [join(here, 'main.ts')],
  outdir: 'dist',
  bundle: true,
  write: false,
  metafile: true,
  minify: true,
  format: 'iife',
  target: 'es2024',
  // An end of the element would end the script, too.
  supported: { 'inline-script': false },
  define: { __EXAMPLE_LOG__: JSON.stringify(exampleLog), __EXAMPLES__: JSON.stringify(loadPageExamples()) },
  inject: [join(here, 'node/buffer.ts')],
  alias: Object.fromEntries(
    ['node:crypto', 'node:util', 'object-hash'].map((name) => [name, join(here, 'node/modules.ts')]),
  ),
  logLevel: 'warning',
});

const script = outputFiles[0].text;
const style = STYLE + readFileSync(join(here, 'page.css'), 'utf8');
const hash = (text) => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
const policy = [
  "default-src 'none'",
  `script-src ${hash(script)}`,
  `style-src ${hash(style)}`,
  'worker-src blob:',
  "base-uri 'none'",
  "form-action 'none'",
].join('; ');
const parts = {
  version: JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version,
  policy: `<meta http-equiv="Content-Security-Policy" content="${policy}" />`,
  style: `<style>${style}</style>`,
  script: `<script>${script}</script>\n<!--\n${thirdPartyLicenses(metafile, root)}\n-->`,
};
const page = readFileSync(join(here, 'page.html'), 'utf8').replace(
  /<!-- (policy|style|script|version) -->/g,
  (_, part) => parts[part],
);

const file = join(resolve(process.argv[2] ?? join(root, 'dist')), 'page.html');
mkdirSync(join(file, '..'), { recursive: true });
writeFileSync(file, page);
console.log(pathToFileURL(file).href);
