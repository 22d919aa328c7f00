import { assertRedacted, recordSecrets, SECRET_VALUE } from '../../collectors/secrets.ts';
import { ShipProcess } from '../../shipper/process.ts';
import { OtlpStore } from '../../shipper/store.ts';
import { eventually } from '../../support/eventually.ts';
import { run, TestFolder } from '../../unit/cli/run.ts';

describe.each(['Metadata', 'RequestResponse'])('requests with secrets at level %s', (level) => {
  let lines: string[];
  beforeAll(async () => {
    lines = await recordSecrets(level);
  });

  async function ship(log: readonly string[], ...options: string[]): Promise<string[]> {
    const folder = new TestFolder();
    folder.write('var/log/audit-policy-operator/audit.log', `${log.join('\n')}\n`);
    const store = await OtlpStore.start();
    const shipper = await new ShipProcess(folder.path, [`--store=${store.url}`, ...options]).start();
    try {
      await eventually(() => expect(store.bodies).toHaveLength(log.length));
      return store.bodies;
    } finally {
      await shipper.stop();
      store.close();
      folder.remove();
    }
  }

  test('filter prints no Secret', async () => {
    const stdin = lines.join('\n');
    assertRedacted(lines, (await run(['filter'], { stdin })).out.trimEnd().split('\n'), true);
    const { out } = await run(['filter', '--failed', '-o', 'wide'], { stdin });
    expect(out).toMatch(/422 +patch +secrets default\/db: .*is invalid: patch: REDACTED/);
    expect(out).not.toMatch(SECRET_VALUE);
  });

  test.each([false, true])('ship sends no Secret, and env only if --keep-env is %s', async (keepsEnv) => {
    const shipped = await ship(lines, ...(keepsEnv ? ['--keep-env'] : []));
    expect(() => assertRedacted(lines, shipped, keepsEnv)).not.toThrow();
  });

  test('an event that ends inside a quoted Secret keeps its user, but not the Secret', async () => {
    const cut = lines
      .filter((line) => SECRET_VALUE.test(line))
      .map((line) => line.slice(0, line.search(SECRET_VALUE) + 16));
    const printed = (await run(['filter'], { stdin: cut.join('\n') })).out.trimEnd().split('\n');
    expect(printed).toHaveLength(cut.length);
    for (const line of [...printed, ...(await ship(cut))]) {
      expect(line).not.toMatch(SECRET_VALUE);
      expect(JSON.parse(line)).toHaveProperty('user.username');
    }
  });
});
