import { execFileSync, spawnSync } from 'node:child_process';
import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { build } from 'esbuild';

function listTests(script: string): string[] {
  const json = execFileSync('npm', ['run', '--silent', script, '--', '--listTests', '--json'], {
    encoding: 'utf8',
  });
  return (JSON.parse(json) as string[]).map((path) => relative('.', path));
}

const core = listTests('test');

test('each test file belongs to exactly one part of the suite', () => {
  const files = globSync('{bench,src,test,tools}/**/*.test.*', { exclude: ['test/long/**'] });
  expect([...core, ...listTests('test:rest')].sort()).toEqual(files.sort());
});

test('no file of npm test uses Helm, kubectl, Flux or promtool', async () => {
  const { metafile } = await build({
    stdin: { contents: core.map((file) => `import './${file}';`).join(''), resolveDir: '.' },
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    metafile: true,
    write: false,
  });
  const inputs = Object.keys(metafile.inputs);
  expect(inputs).toContain('test/control-plane/start.ts');
  expect(inputs.filter((file) => /^test\/tools\/(build|promtool)/.test(file))).toEqual([]);
});

test('test:all reports all missing tools at once, with the commands that install them', () => {
  const empty = mkdtempSync(join(tmpdir(), 'audit-policy-no-tools-'));
  const env = { HOME: empty, PATH: empty, AUDIT_POLICY_TEST_CHROMIUM: join(empty, 'chromium') };
  const { status, stderr } = spawnSync(process.execPath, ['test/prepare.ts'], { env, encoding: 'utf8' });
  rmSync(empty, { recursive: true });
  expect(status).toBe(1);
  const tools = [...stderr.matchAll(/^- ([^:]+): .*brew install/gm)].map(([, tool]) => tool);
  expect(tools).toEqual(['Go 1.27', 'jq', 'promtool', 'a browser']);
});
