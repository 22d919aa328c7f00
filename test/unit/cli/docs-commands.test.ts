import { spawnSync } from 'node:child_process';
import { globSync, readFileSync, symlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { toOutputPattern, parseShownCommands, type ShownCommand } from '../../support/shown-commands.ts';
import { TestFolder } from './run.ts';

/** Pages whose commands the test runs in order, each page in its own folder. */
const PAGES = ['docs/policies.md', 'docs/minimum.md'];

const PROGRAM = `"${process.execPath}" "${resolve('bin/audit-policy-operator.mjs')}"`;
const SHELL = `
kubectl() { shift; ${PROGRAM} "$@"; }
`;

/** Returns the commands of a page, and writes its YAML files. Their first line is a comment with the name of the file. */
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

  test.each(prepare(page, folder))('$command', ({ command, output }) => {
    const { stdout, stderr } = spawnSync('bash', ['-c', SHELL + command], {
      cwd: folder.path,
      encoding: 'utf8',
    });
    expect(stdout + stderr).toMatch(toOutputPattern(output));
  });
});

test('the README starts with the commands for the demo and the tests, and CI runs the tests', () => {
  const commands = parseShownCommands(readFileSync('README.md', 'utf8')).map(({ command }) => command);
  expect(commands.slice(0, 2)).toEqual(['npm ci && npm run demo', 'npm ci && npm test']);
  expect(readFileSync('.ci/run', 'utf8')).toMatch(/ npm ci .*^npm test /ms);
});

test('no document runs npx audit-policy, because that package name is not ours', () => {
  const pages = ['README.md', 'CONTRIBUTING.md', ...globSync('{docs,charts,examples,test}/**/*.md')];
  expect(pages.filter((page) => readFileSync(page, 'utf8').includes('npx audit-policy'))).toEqual([]);
});
