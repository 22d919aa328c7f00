import { event, toJsonLines } from '../logs/simulate/events.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const POLICY = folder.write(
  'policy.yaml',
  'apiVersion: audit.k8s.io/v1\nkind: Policy\nomitManagedFields: true\nrules: [{level: Metadata}]\n',
);
const COMMANDS = [
  ['filter', '-f', POLICY],
  ['filter'],
  ['filter', '-o', 'table'],
  ['simulate', '-f', POLICY],
  ['explain', '-f', POLICY, '--event'],
];

/** Writes a log with two events: mallory's, whose `user` field is nested `depth` levels deep, and then jane's. */
function writeLog(depth: number): string {
  const user = { username: 'mallory', extra: 'DEEP' };
  const extra = `${'{"a":'.repeat(depth - 1)}1${'}'.repeat(depth - 1)}`;
  const lines = toJsonLines([event({ level: 'Request', user, requestObject: {} }), event()]);
  return folder.write(`${depth}.log`, lines.replace('"DEEP"', extra));
}

describe.each(COMMANDS.map((args) => [args.filter((arg) => arg !== POLICY).join(' '), args] as const))(
  '%s',
  (_, args) => {
    test.each([1001, 200_000])(
      'the command skips and reports an event that is nested %d levels deep',
      async (depth) => {
        const { code, out, err } = await run([...args, writeLog(depth)]);
        expect(code).toBe(1);
        expect(out).toContain('jane');
        expect(out).not.toContain('mallory');
        expect(out + err).toContain(
          '.log:1: the audit event is skipped: its user is nested too deeply (more than 1000 levels)',
        );
        expect(err).not.toContain('pass unchanged');
      },
    );

    test('the command reads an event that is nested to exactly the maximum depth', async () => {
      const { code, out } = await run([...args, writeLog(1000)]);
      expect(code).toBe(0);
      expect(out).toContain('mallory');
    });
  },
);
