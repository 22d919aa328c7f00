import { formatBugReport, COMMANDS } from '../../../src/cli/program.ts';
import { formatVersion, NEWEST_TESTED } from '../../../src/policy/kubernetes-version.ts';
import { run } from './run.ts';

describe('help', () => {
  test.each([['--help'], ['-h'], ['help']])('%s lists the commands and an example', async (flag) => {
    const { code, out, err } = await run([flag]);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    for (const part of [
      'manager',
      'check',
      'get',
      'status',
      'verify',
      'adopt',
      'release',
      'render',
      'validate',
      'Example:',
    ])
      expect(out).toContain(part);
  });

  test('the help text groups commands by topic', async () => {
    const { out } = await run(['--help']);
    const firstOfGroups = [...out.matchAll(/^(\w+):\n {2}([a-z]+)/gm)].map(
      ([, group, name]) => `${group} ${name}`,
    );
    expect(firstOfGroups).toEqual([
      'Policies validate',
      'Logs simulate',
      'Fleet get',
      'Rollouts undo',
      'Operator manager',
      'Other docs',
    ]);
  });

  test.each([
    ['manager', ['default: 32', 'default: 1.34', 'default: 30m', 'default: 1h', 'AUDIT_POLICY_DRY_RUN=true']],
    ['check', ['default: 0s', 'default: 5s', '--wait 2m --require-webhook']],
    ['get', ['default: "policies"', '-o wide']],
    ['status', ['-n fleet edge-1', 'default: 1.34']],
    ['verify', ['verify --all -A -o json', 'Kubernetes 1.36', 'static pods']],
    ['adopt', ['adopt --check -A -f policies/']],
    ['release', ['default: 30m', 'default: 10', 'release --all -A']],
    ['render', ['default: "default"', 'default: standard output', 'default: 1.34', '-f examples/policies']],
    [
      'validate',
      [`default: ${formatVersion(NEWEST_TESTED)}`, 'default: "text"', '--kubernetes-version 1.34'],
    ],
  ])('%s --help shows defaults, an example and the exit codes', async (command, parts) => {
    const { code, out } = await run([command, '--help']);
    expect(code).toBe(0);
    const text = out.replaceAll(/\n {20,}/g, ' ');
    expect(out).toMatch(/Examples?:\n {2}\$ /);
    for (const part of [...parts, 'Exit code: 0']) expect(text).toContain(part);
  });

  test('the connection options take one line of the help, and are still suggested', async () => {
    const { out } = await run(['hold', '--help']);
    expect(out.split('\n').filter((line) => /--(?:kubeconfig|context|token)/.test(line))).toHaveLength(1);
    expect((await run(['hold', 'a', '--tokn', 'b'])).err).toContain('Did you mean --token?');
  });

  test.each(['', ...Object.keys(COMMANDS)])('the output of %s --help fits in 80 columns', async (command) => {
    const { out } = await run([...(command === '' ? [] : [command]), '--help']);
    expect(out.split('\n').filter((line) => line.length > 80)).toEqual([]);
  });

  test('the help text uses the kubectl plugin name when the CLI is run as a plugin', async () => {
    const { out } = await run(['render', '--help'], { programName: 'kubectl audit-policy' });
    expect(out).toContain('Usage: kubectl audit-policy render');
    expect(out).toContain('$ kubectl audit-policy render -f');
    expect(out).not.toContain('audit-policy-operator');
  });

  test.each(['--version', 'version'])('%s prints the version', async (flag) => {
    expect(await run([flag])).toEqual({ code: 0, out: 'dev\n', err: '' });
  });

  test('running the CLI without arguments prints the help text to standard error and exits with 2', async () => {
    const { code, out, err } = await run([]);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toContain('Usage: audit-policy-operator');
  });
});

describe('usage', () => {
  test.each([
    ['an unknown command', ['rendr'], 'Did you mean render?'],
    ['an unknown option', ['validate', '--kubernets-version', '1'], 'Did you mean --kubernetes-version?'],
    ['an option without its value', ['render', 'x', '--output'], 'argument missing'],
    ['an invalid choice', ['validate', 'x', '-o', 'xml'], 'Allowed choices are text, json.'],
    ['too many arguments', ['manager', 'now'], 'too many arguments'],
    ['an option before its command', ['-n', 'fleet', 'status'], 'Options follow the command.'],
  ])('the program exits with 2 and a hint for %s', async (_, args, hint) => {
    const { code, out, err } = await run(args);
    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toMatch(/^error: /);
    expect(err).toContain(hint);
    expect(err).toContain('--help shows the options and an example');
  });

  test('a short option accepts its value after =, as in kubectl', async () => {
    const stdin = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata}]\n';
    const { code, out } = await run(['validate', '-f=-', '-o=json'], { stdin });
    expect(code).toBe(0);
    expect(JSON.parse(out)).toMatchObject({ policies: [{ ok: true }] });
  });

  test('control characters in an argument are escaped', async () => {
    expect((await run(['\u001b[2J'])).err).toContain("unknown command '\\u{1b}[2J'");
  });
});

describe('an unexpected error', () => {
  const stdin: AsyncIterable<Uint8Array> = {
    [Symbol.asyncIterator]() {
      throw new TypeError('x is not a function\nat all');
    },
  };

  test('on an unexpected error, the CLI prints one line with the source location and exits with 70', async () => {
    const { code, out, err } = await run(['validate', '-'], { stdin });
    expect({ code, out }).toEqual({ code: 70, out: '' });
    expect(err).toMatch(
      /^unexpected error, a bug in this program: x is not a function at all \(at .*\)\. Please report it [^\n]*\n$/,
    );
  });

  test('the stack trace of an unexpected error is printed when the log level is debug', async () => {
    const { code, err } = await run(['validate', '-'], { stdin, env: { AUDIT_POLICY_LOG_LEVEL: 'debug' } });
    expect(code).toBe(70);
    expect(err).toMatch(/\n {4}at .*\n/);
    const error = new TypeError('x is not a function');
    expect(formatBugReport(error, false).split('\n')).toHaveLength(2);
    expect(formatBugReport(error, true)).toContain(error.stack);
  });

  test('the CLI reports an unexpected error even if the thrown value is a string', () => {
    expect(formatBugReport('just text', false)).toContain('just text');
  });
});
