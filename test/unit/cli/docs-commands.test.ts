import { spawnSync } from 'node:child_process';
import { globSync, readFileSync, symlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { outputPattern, commandsIn, type ShownCommand } from '../../support/shown-commands.ts';
import { run, TestFolder } from './run.ts';

/**
 * Pages whose commands the test runs in order, each page in its own folder. The other commands of the README need a cluster or
 * a large log: see docs-install.test.ts and tuning-guide.test.ts.
 */
const PAGES = ['docs/policies.md', 'docs/minimum.md', 'README.md'];

const PROGRAM = `"${process.execPath}" "${resolve('bin/audit-policy-operator.mjs')}"`;
const SHELL = `
kubectl() { shift; ${PROGRAM} "$@"; }
`;

/** Returns the commands of a page, and writes its YAML files. Their first line is a comment with the name of the file. */
function prepare(page: string, folder: TestFolder): ShownCommand[] {
  const [text = ''] = readFileSync(page, 'utf8')
    .split(/^(?=## Use it)/m)
    .slice(-1);
  for (const [, content = '', name = ''] of text.matchAll(/```yaml\n(# (\S+\.yaml)\n.*?)```/gs))
    folder.write(name, content);
  return commandsIn(text).filter(({ command }) => !command.includes('audit.log'));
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
    expect(stdout + stderr).toMatch(outputPattern(output));
  });
});

test('the first policy of the README is valid', async () => {
  const folder = new TestFolder();
  const [, manifests = ''] = /```yaml\n(.*?)```/s.exec(readFileSync('README.md', 'utf8')) ?? [];
  const result = await run(['validate', folder.write('readme.yaml', manifests)]);
  folder.remove();
  expect(result).toMatchObject({ code: 0, out: expect.stringContaining('baseline: fine') as string });
});

test('no document runs npx audit-policy, because that package name is not ours', () => {
  const pages = ['README.md', 'CONTRIBUTING.md', ...globSync('{docs,charts,examples,test}/**/*.md')];
  expect(pages.filter((page) => readFileSync(page, 'utf8').includes('npx audit-policy'))).toEqual([]);
});
