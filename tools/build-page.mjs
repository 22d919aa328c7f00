// Builds the page: one HTML file with its style and its script, in `dist` or the folder that is given. Prints its address.
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { build, transform } from 'esbuild';
import { generateExampleLog, loadPageExamples } from './page-examples.ts';
import { thirdPartyLicenses } from './third-party-licenses.mjs';
import { STYLE } from '../src/logs/report/style.ts';

const root = join(import.meta.dirname, '..');
const here = join(root, 'src/page');
const pack = (text) => JSON.stringify(gzipSync(text, { level: 9 }).toString('base64'));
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
  // Escape `</script`, which would end the inline script.
  supported: { 'inline-script': false },
  define: {
    __EXAMPLE_LOG__: pack(generateExampleLog()),
    __EXAMPLES__: pack(JSON.stringify(loadPageExamples())),
  },
  inject: [join(here, 'node/buffer.ts')],
  alias: Object.fromEntries(
    ['node:crypto', 'node:util', 'object-hash'].map((name) => [name, join(here, 'node/modules.ts')]),
  ),
  logLevel: 'warning',
});

const script = outputFiles[0].text;
const css = STYLE + readFileSync(join(here, 'page.css'), 'utf8');
const { code: style } = await transform(css, { loader: 'css', minify: true });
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
const page = readFileSync(join(here, 'page.html'), 'utf8')
  .replace(/^ +/gm, '')
  .replace(/<!-- (policy|style|script|version) -->/g, (_, part) => parts[part]);

const file = join(resolve(process.argv[2] ?? join(root, 'dist')), 'page.html');
mkdirSync(join(file, '..'), { recursive: true });
writeFileSync(file, page);
console.log(pathToFileURL(file).href);
