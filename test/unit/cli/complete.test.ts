import { execFile } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { TestFolder, run } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const complete = async (...words: string[]): Promise<string[]> => {
  const { code, out, err } = await run(['__complete', ...words]);
  expect({ code, err }).toEqual({ code: 0, err: '' });
  expect(out.endsWith('\n')).toBe(true);
  return out.trimEnd().split('\n');
};
const listWords = (lines: readonly string[]): string[] => lines.map((line) => line.split('\t')[0] ?? '');

test('shell completion lists the commands with their descriptions, in the same order as --help', async () => {
  const lines = await complete('');
  expect(lines.at(-1)).toBe(':4');
  const { out } = await run(['--help']);
  const commands = [
    ...out.slice(out.indexOf('\nPolicies:\n'), out.indexOf('\n  help ')).matchAll(/^ {2}([a-z-]+)[ |]/gm),
  ].map(([, name]) => name);
  expect(listWords(lines.slice(0, -1))).toEqual(commands);
  for (const line of lines.slice(0, -1)) expect(line).toMatch(/^[a-z-]+\t[A-Z][^\n\t]+\.$/);
});

test.each<[string, string[], string[]]>([
  ['a partial command', ['val'], ['validate', ':4']],
  ['an unknown command', ['frob', ''], expect.arrayContaining(['validate', 'explain']) as string[]],
  ['file arguments', ['validate', ''], [':0']],
  ['a partial option', ['validate', '--kub'], ['--kubernetes-version', ':4']],
  [
    'all options of a command',
    ['generate', 'gke', '--'],
    [
      '--list',
      '--filename',
      '--patch',
      '--name',
      '--namespace',
      '--canary-wave',
      '--group',
      '--known-apis',
      '--help',
      ':4',
    ],
  ],
  ['the choices of an option', ['validate', '-o', ''], ['text', 'json', ':4']],
  ['a partial choice', ['test', '--output', 'ju'], ['junit', ':4']],
  ['a choice after =', ['test', '--output=j'], ['--output=json', '--output=junit', ':4']],
  ['an option that takes a file', ['explain', '-f', ''], [':0']],
  ['an option that does not take a file', ['explain', '--user', ''], [':4']],
  ['the word after a boolean flag', ['manager', '--dry-run', ''], [':4']],
  [
    'presets',
    ['generate', ''],
    [
      'minimal',
      'baseline',
      'cis',
      'write-bodies',
      'gke',
      'k0rdent',
      'changes',
      'pci',
      'humans',
      'minimum-cis',
      'minimum-pci',
      ':4',
    ],
  ],
  ['an option with an optional file', ['status', '--minimum', ''], [':0']],
  ['a partial preset', ['generate', 'k'], ['k0rdent', ':4']],
  ['guides', ['docs', 'p'], ['policies', 'performance', ':4']],
  ['clusters without a kubeconfig', ['status', ''], [':4']],
  ['clusters after an invalid option', ['status', '--request-timeout', 'soon', ''], [':4']],
  ['kinds', ['get', ''], ['policies', 'clusters', ':4']],
  ['a kubectl command after --', ['explain', '-f', 'x', '--', 'kubectl', '-'], [':4']],
  ['control characters', ['\u001b[2J', '\u202e'], [':4']],
])('shell completion handles %s', async (_, words, expected) => {
  expect(listWords(await complete(...words))).toEqual(expected);
});

test('shell completion treats an empty argument list like a single empty argument', async () => {
  expect(await complete()).toEqual(await complete(''));
});

test('completion works when invoked as kubectl_complete-audit_policy', async () => {
  mkdirSync(join(folder.path, 'bin'));
  const name = join(folder.path, 'bin', 'kubectl_complete-audit_policy.ts');
  symlinkSync(join(import.meta.dirname, '../../../src/main.ts'), name);
  const output = await new Promise<string>((resolve) =>
    execFile(process.execPath, [name, 'generate', 'k0'], (_error, out, err) => resolve(out + err)),
  );
  expect(output).toMatch(/^k0rdent\t[^\n]+\n:4\n$/);
});
