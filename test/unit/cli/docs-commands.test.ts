import { spawnSync } from 'node:child_process';
import { globSync, readFileSync, symlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { toOutputPattern, parseShownCommands, type ShownCommand } from '../../support/shown-commands.ts';
import { TestFolder } from './run.ts';

/** The pages whose commands are run in order. Each page gets its own working directory. */
const PAGES = ['docs/policies.md', 'docs/minimum.md'];

const PROGRAM = `"${process.execPath}" "${resolve('bin/audit-policy-operator.mjs')}"`;
const SHELL = `
kubectl() { shift; ${PROGRAM} "$@"; }
`;

/** Returns the commands on a page and writes its YAML blocks to files. A comment on each block's first line gives the file name. */
function prepare(page: string, folder: TestFolder): ShownCommand[] {
  const text = readFileSync(page, 'utf8');
  for (const [, content = '', name = ''] of text.matchAll(/```yaml\n(# (\S+\.yaml)\n.*?)```/gs))
    folder.write(name, content);
  return parseShownCommands(text);
}

describe.each(PAGES)('%s', (page) => {
  const folder = new TestFolder();
  afterAll(() => folder.remove());
  symlinkSync(resolve('examples'), `${folder.path}/examples`);

  test.each(prepare(page, folder))(
    'the documented command $command prints the documented output',
    ({ command, output }) => {
      const { stdout, stderr } = spawnSync('bash', ['-c', SHELL + command], {
        cwd: folder.path,
        encoding: 'utf8',
      });
      expect(stdout + stderr).toMatch(toOutputPattern(output));
    },
  );
});

test("the README's first screen has the quick start's seven commands, then the demo and the tests", () => {
  const listCommands = (text: string) => parseShownCommands(text).map(({ command }) => command);
  const firstScreen = readFileSync('README.md', 'utf8').split('\n').slice(0, 40).join('\n');
  expect(listCommands(firstScreen)).toEqual([
    ...listCommands(readFileSync('docs/quick-start/injection.md', 'utf8')).slice(0, 7),
    'npm ci && npm run demo',
    'npm ci && npm test',
  ]);
});

test('the docs never run npx audit-policy, because we do not own that package name', () => {
  const pages = ['README.md', 'CONTRIBUTING.md', ...globSync('{docs,charts,examples,test}/**/*.md')];
  expect(pages.filter((page) => readFileSync(page, 'utf8').includes('npx audit-policy'))).toEqual([]);
});

test('the pages that lead to a safe first commit have at most 5,000 words', () => {
  const pages = ['README.md', 'docs/install.md', 'docs/quick-start/injection.md', 'docs/audit-folder.md'];
  const countWords = (page: string) => readFileSync(page, 'utf8').trim().split(/\s+/).length;
  expect(countWords('README.md')).toBeLessThanOrEqual(900);
  expect(pages.map(countWords).reduce((sum, words) => sum + words)).toBeLessThanOrEqual(5000);
});
