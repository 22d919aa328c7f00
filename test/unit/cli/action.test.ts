import { spawnSync } from 'node:child_process';
import { chmodSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parse } from 'yaml';
import { TestFolder } from './run.ts';

const ROOT = resolve('.');
const folder = new TestFolder();
afterAll(() => folder.remove());

// The program echoes this line below its message. GitHub must not interpret it as a workflow command or as another error.
const HOSTILE = 'a.yaml:1:1: error: x ##[error]x ::error::x%0A';
folder.write('bad/policy.yaml', `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: "${HOSTILE}"\n`);
folder.write(
  'good/policy.yaml',
  'apiVersion: audit.k8s.io/v1\nkind: Policy\nomitStages: [RequestReceived]\nrules:\n- level: Metadata\n',
);
const testFile = (level: string): string => `apiVersion: cli.auditpolicy.dev/v1alpha1
kind: PolicyTest
metadata: { name: a }
policy: policy.yaml
tests:
  - name: secrets
    kubectl: kubectl get secret db
    expect: { level: ${level} }
`;
folder.write('good/a.audit-test.yaml', testFile('Metadata'));
folder.write('failing/policy.yaml', readFileSync(join(folder.path, 'good/policy.yaml'), 'utf8'));
folder.write('failing/a.audit-test.yaml', testFile('None'));

interface ActionResult {
  status: number | null;
  stdout: string;
  stderr: string;
}

describe('action.yml', () => {
  interface Action {
    inputs: Record<string, { default: string }>;
    runs: { steps: [{ run: string; env: Record<string, string> }] };
  }
  const {
    inputs,
    runs: {
      steps: [step],
    },
  } = parse(readFileSync('action.yml', 'utf8')) as Action;

  /** Runs the action's step the way a GitHub runner would. */
  const runAction = (given: Record<string, string>, actionPath = ROOT): ActionResult => {
    const env: Record<string, string | undefined> = {
      PATH: process.env.PATH,
      GITHUB_ACTION_PATH: actionPath,
    };
    for (const [name, value] of Object.entries(step.env)) {
      const input = /^\$\{\{ inputs\.(\w+) \}\}$/.exec(value)?.[1] ?? '';
      env[name] = given[input] ?? inputs[input]?.default;
    }
    return spawnSync('bash', ['--noprofile', '--norc', '-eo', 'pipefail', '-c', step.run], {
      cwd: folder.path,
      encoding: 'utf8',
      env,
    });
  };

  test.each([
    ['validate', 'bad', ['bad/policy.yaml:4: error: rule 1, level: Unsupported value']],
    ['lint', 'bad --profile allow-list', ['bad/policy.yaml:4: error: rule 1, level: Unsupported value']],
    ['test', 'failing', ['failing/a.audit-test.yaml:6: error: expected level None, found Metadata']],
  ])(
    'the GitHub action for %s annotates the lines that have errors, and malicious file content cannot add annotations',
    (command, args, expected) => {
      const { status, stdout } = runAction({ command, args });
      expect(status).toBe(1);
      const [matcher, stop = '', ...lines] = stdout.trimEnd().split('\n');
      const path = matcher?.replace('::add-matcher::', '') ?? '';
      const token = /^::stop-commands::([0-9a-f]{32})$/.exec(stop)?.[1];
      expect(lines.slice(-3)).toEqual([
        `::${token}::`,
        '::remove-matcher owner=audit-policy::',
        '::remove-matcher owner=audit-policy-test::',
      ]);
      const found = matchAnnotations(path, lines.slice(0, -3));
      expect(found.map((text, i) => text.slice(0, expected[i]?.length))).toEqual(expected);
    },
  );

  test('by default, the GitHub action fails for a valid policy that admission denies', () => {
    folder.write(
      'leaking/policy.yaml',
      'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Request}]',
    );
    expect(['validate', ''].map((command) => runAction({ args: 'leaking', command }).status)).toEqual([0, 1]);
    expect(runAction({ args: 'leaking' }).status).toBe(1);
    rmSync(join(folder.path, 'leaking'), { recursive: true });
  });

  /** Returns the arguments that the action passes to the program. */
  const captureArguments = (args: string): string[] => {
    const action = new TestFolder();
    action.write('tools/run.sh', `#!/bin/sh\nprintf '<%s>\\n' "$@"\n`);
    chmodSync(join(action.path, 'tools/run.sh'), 0o755);
    const { stdout } = runAction({ args, command: 'lint' }, action.path);
    action.remove();
    return Array.from(stdout.matchAll(/^<(.*)>$/gm), ([, argument = '']) => argument).slice(1);
  };

  test.each([
    ['a  b\n--fail-on warning\n', ['a', 'b', '--fail-on', 'warning']],
    [`"my policies" 'für "b" c.yaml' ö\n--name="x y"`, ['my policies', 'für "b" c.yaml', 'ö', '--name=x y']],
    [`it's.yaml that's.yaml * a\\b "open`, ["it's.yaml", "that's.yaml", '*', 'a\\b', '"open']],
    ['$(echo x) `echo x` "$HOME" ;', ['$(echo', 'x)', '`echo', 'x`', '$HOME', ';']],
    ['', []],
  ])('the GitHub action splits the args input %j into %j', (args, expected) => {
    expect(captureArguments(args)).toEqual(expected);
  });

  test('by default, the GitHub action gives the options of lint only to lint', () => {
    const requirement =
      'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Request\n  resources: [{resources: [pods]}]\n';
    folder.write('floor/minimum.yaml', requirement);
    expect(runAction({ args: 'good --minimum floor/minimum.yaml' }).status).toBe(1);
    expect(runAction({ args: '--fail-on=never --minimum floor/minimum.yaml good' }).status).toBe(0);
    rmSync(join(folder.path, 'floor'), { recursive: true });
  });

  test('the GitHub action accepts a folder name that contains a space', () => {
    folder.write('my policies/policy.yaml', readFileSync(join(folder.path, 'good/policy.yaml'), 'utf8'));
    const { status, stdout } = runAction({ args: '"my policies"' });
    rmSync(join(folder.path, 'my policies'), { recursive: true });
    expect(stdout).toContain('1 policy checked');
    expect(status).toBe(0);
  });

  test('the GitHub action validates all policies by default', () => {
    const { status, stdout } = runAction({});
    expect(status).toBe(1);
    expect(stdout).toContain('3 policies checked, 1 invalid');
  });
});

interface Pattern {
  regexp: string;
  file?: number;
  line?: number;
  severity?: number;
  message?: number;
}

/** Returns the annotations that GitHub would show, by matching each line against the next pattern of each problem matcher. */
function matchAnnotations(path: string, lines: readonly string[]): string[] {
  const { problemMatcher } = JSON.parse(readFileSync(path, 'utf8')) as {
    problemMatcher: { severity?: string; pattern: Pattern[] }[];
  };
  return problemMatcher.flatMap(({ severity = '', pattern }) =>
    lines.flatMap((_, start) => {
      const found = { file: '', line: '', severity, message: '' };
      for (const [i, { regexp, ...groups }] of pattern.entries()) {
        const match = new RegExp(regexp).exec(lines[start + i] ?? '');
        if (match === null) return [];
        for (const [name, group] of Object.entries(groups)) Object.assign(found, { [name]: match[group] });
      }
      return [`${found.file}:${found.line}: ${found.severity}: ${found.message}`];
    }),
  );
}

describe('.pre-commit-hooks.yaml', () => {
  const hooks = parse(readFileSync('.pre-commit-hooks.yaml', 'utf8')) as {
    id: string;
    entry: string;
    args: string[];
  }[];

  test.each(hooks.map((hook) => [hook.id, hook] as const))(
    'the pre-commit hook %s passes on valid input and fails on invalid input',
    (_, { entry, args }) => {
      const [program = '', ...words] = entry.split(' ');
      const statuses = ['good', words[0] === 'test' ? 'failing' : 'bad'].map(
        (name) =>
          spawnSync(join(ROOT, program), [...words, ...args], { cwd: join(folder.path, name) }).status,
      );
      expect(statuses).toEqual([0, 1]);
    },
  );

  test('every command that the GitHub action supports has a pre-commit hook', () => {
    expect(hooks.map(({ id }) => id)).toEqual(
      ['validate', 'lint', 'test'].map((name) => `audit-policy-${name}`),
    );
  });
});
