import { readFileSync } from 'node:fs';
import { toJsonLines, urlEvent } from '../logs/simulate/events.ts';
import { run } from './run.ts';

const CASES = 'test/corpus/cases/logs';
const NODE_LOG = 'test/corpus/logs/recorded/kubeadm-baseline.log.gz';

async function search(log: string, options: string | string[], stdin = '') {
  const args = typeof options === 'string' ? options.split(' ') : options;
  const { out, err } = await run(['filter', log, '-o', 'table', ...args], { stdin });
  const rows = out
    .split('\n')
    .slice(1, -1)
    .map((line) => line.split(/ {2,}/));
  return { err, rows, users: rows.map(([, user = '']) => user.split(/[@ ]/)[0]).join(' ') };
}

test.each<[string, string, string, RegExp?]>([
  ['related-rows-hide-no-match', '--resource secrets --name shop/db --verb get,list,watch', 'ida'],
  ['related-rows-hide-no-match', '--resource secrets --name blog/x,sh*/db', 'omar ida'],
  ['related-rows-hide-no-match', '--resource hr --verb delete', 'lena', /^No exact.*matches --resource\./s],
  [
    'related-rows-hide-no-match',
    '--resource secrets -n blog --name db',
    'omar',
    /--namespace and --name together/,
  ],
  ['the-administrator-is-excluded', '--verb create,update,patch,delete --people', 'ida system:admin'],
  ['the-administrator-is-excluded', '--exclude-user system:*', 'ida', /left out system:admin/],
  ['the-administrator-is-excluded', '--exclude-user system:* --verb patch', 'ida'],
  ['the-administrator-is-excluded', '--exclude-user system:*,system:admin', 'ida'],
  ['other-ways-into-a-pod', '--resource pods/exec --verb create', 'ida omar lena lena'],
  ['other-ways-into-a-pod', '--resource pods/exec --name web-*', 'ida omar lena lena'],
  ['other-ways-into-a-pod', '--resource pods/exec --verb create --no-related', 'ida'],
  [
    'deleted-with-its-definition',
    '--resource certificates -n shop --name web --verb delete',
    'omar',
    /^No exact/,
  ],
  ['deleted-with-its-definition', '--name web --verb delete', '', /Add --resource/],
  ['rancher-machines-among-the-people', '--people', 'ida'],
  ['other-namespaces-bury-the-answer', '--verb delete --name db', 'lena ida'],
  [
    'a-shell-that-was-still-open',
    '--resource pods/exec --since 2026-12-14T10:00 --until 2026-12-14T10:30',
    'ida omar',
  ],
  ['a-shell-that-was-still-open', '--since 2026-12-14T10:00 --no-related', 'ida'],
  ['a-shell-that-was-still-open', '--since 2026-12-14T10:21', '', /^No matching/],
])('%s: %s shows "%s"', async (...[log, options, expected, note = /^$/]) => {
  const { err, users } = await search(`${CASES}/${log}`, options);
  expect(users).toBe(expected);
  expect(err).toMatch(note);
});

test('an earlier shell is shown unless the log has its end, in any order', async () => {
  const [start = '', , end = ''] = readFileSync(
    `${CASES}/a-shell-that-was-still-open/audit.jsonl`,
    'utf8',
  ).split('\n');
  const { rows } = await search('-', '--since 2026-12-15', start);
  expect(rows.map((row) => row.at(-1))).toEqual([
    'pods/exec shop/db-0 (began earlier, no end recorded) -- bash',
  ]);
  expect((await search('-', '--since 2026-12-15', `${end}\n${start}`)).rows).toEqual([]);
});

test.each(['one-person-several-names', 'rancher-machines-among-the-people'])(
  '%s: each printed user selects its rows',
  async (log) => {
    const { rows } = await search(`${CASES}/${log}`, []);
    expect(rows.join()).toContain(' through ');
    for (const [user, own] of Map.groupBy(rows, ([, cell = '']) => cell))
      expect((await search(`${CASES}/${log}`, ['--user', user])).rows).toEqual(own);
  },
);

test('a printed URL works as a name', async () => {
  const { rows } = await search(
    '-',
    '--name /version',
    toJsonLines([urlEvent('/version'), urlEvent('/metrics')]),
  );
  expect(rows.map((row) => row.at(-1))).toEqual(['/version']);
});

describe('the log of a real node', () => {
  test.each([
    ['--resource secrets -n shpo', '--namespace'],
    ['--resource secrets --verb delete --name bd', '--name'],
  ])('%s has related rows, and blames %s', async (options, flag) => {
    const { err } = await search(NODE_LOG, options);
    expect(err).toContain('No exact match');
    expect(err).toContain(`None of them matches ${flag}.`);
  });

  test("a pod's deletion is not buried", async () =>
    expect((await search(NODE_LOG, '--verb delete --name web-86dc87fb65-n2k8j')).rows).toHaveLength(4));

  test('only repetitions are left out, and --related shows them', async () => {
    const [short, full] = [await search(NODE_LOG, '-n shpo'), await search(NODE_LOG, '-n shpo --related')];
    const listDistinct = ({ rows }: typeof full) => new Set(rows.map((row) => row.slice(1).join()));
    expect(listDistinct(short)).toEqual(listDistinct(full));
    expect(short.err).toContain(
      `include ${(full.rows.length - short.rows.length).toLocaleString('en')} more rows`,
    );
  });
});
