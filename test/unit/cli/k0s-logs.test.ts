import { dig } from '../../support/json.ts';
import { run, TestFolder } from './run.ts';

async function readEvents(log: string, ...args: string[]): Promise<unknown[]> {
  const { out } = await run(['filter', `test/corpus/logs/recorded/k0s/${log}.log.gz`, ...args]);
  return out
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as unknown);
}

test.each(['journal', 'kubectl-logs', 'node-file'])(
  'events that k0s has split are read intact from the %s',
  async (source) => {
    const events = await readEvents(`${source}-long-events`, '--verb', 'create', '--resource', 'configmaps');
    const values = events.map((event) => dig(event, 'requestObject', 'data', 'v'));
    expect(values).toHaveLength(7);
    for (const value of [
      'a'.repeat(20_000),
      '"\\'.repeat(15_000),
      'é日本😀'.repeat(6_000),
      ' '.repeat(40_000),
    ])
      expect(values).toContain(value);
  },
);

test('the k0rdent preset and the k0s example drop the lease renewals of k0s, and keep its other requests', async () => {
  const folder = new TestFolder();
  const preset = folder.write('policy.yaml', (await run(['generate', 'k0rdent'])).out);
  const readVerbs = async (...args: string[]) =>
    (await readEvents('journal-idle-minute', '--user', 'kubernetes-admin', ...args)).map((event) =>
      dig(event, 'verb'),
    );
  expect(await readVerbs()).toHaveLength(79);
  for (const policy of [preset, 'examples/hosts/k0s/policy-1.yaml'])
    expect(await readVerbs('-f', policy)).toEqual(Array(31).fill('list'));
  folder.remove();
});
