import { readFileSync } from 'node:fs';
import { Search } from '../../../src/logs/search/search.ts';
import { LINES } from '../../corpus/logs/events.ts';
import { FLEET_EXPORTS } from '../../corpus/logs/shapes/fleets.ts';
import { joinLines, jsonLines } from '../../corpus/logs/text.ts';
import { run, TestFolder } from './run.ts';

const CASE = 'test/corpus/cases/logs/three-clusters-in-one-export';
const DELETIONS = '--resource secrets --name shop/db --verb delete'.split(' ');
const POLICY = 'examples/policies/kubernetes-docs-example.yaml';
const [LEASE, SECRET] = LINES as [string, string];

const folder = new TestFolder();
afterAll(() => folder.remove());
afterEach(() => jest.restoreAllMocks());

/** Each cluster's requests have audit IDs of their own. */
const inCluster = (cluster: string | undefined, line: string) =>
  line.replace('5ca1ab1e', `5ca1ab1e${cluster ?? ''}`);
const label = (...lines: [cluster: string | undefined, log: string][]) =>
  jsonLines(lines.map(([cluster, log]) => ({ log: inCluster(cluster, log), cluster })));
const filter = (stdin: string, options: string) => run(['filter', ...options.split(' ')], { stdin });
/** Returns a column of a table, with its header. */
const readColumn = (table: string, index = 1) =>
  table
    .trimEnd()
    .split('\n')
    .map((row) => row.split(/ {2,}/)[index]);

describe.each(FLEET_EXPORTS)('an export of $name', ({ write, scope = '' }) => {
  // The long event is split by Docker.
  const stdin = write(
    ['prod', 'staging'].flatMap((cluster) =>
      [SECRET, LINES[7]!].map((line) => [cluster, inCluster(cluster, line)] as const),
    ),
  );

  test('has a CLUSTER column', async () => {
    const { out } = await run(['filter', folder.write('export.log', stdin), '-o', 'table']);
    expect(readColumn(out)).toEqual([
      'CLUSTER',
      ...['prod', 'prod', 'staging', 'staging'].map((name) => scope + name),
    ]);
  });

  test('can be searched by cluster', async () => {
    const { out } = await filter(stdin, '--cluster staging -o wide');
    expect(readColumn(out)).toEqual(['CLUSTER/FILE', `${scope}staging`, `${scope}staging`]);
  });
});

test.each([
  ['victoria-logs.json', 'wide', /prod-eu +bob/],
  ['fluent-bit.json', 'table', /prod-eu +bob/],
  ['folders', 'wide', /folders\/prod-eu\/audit.jsonl +bob/],
  ['one-cluster.json', 'wide', /prod-eu +bob/],
  ['one-cluster.json', 'table', /^TIME +USER/],
])('%s with -o %s shows who deleted the Secret where', async (log, format, expected) => {
  const result = await run(['filter', `${CASE}/${log}`, ...DELETIONS, '-o', format]);
  expect(result).toEqual({ code: 0, out: expect.stringMatching(expected) as string, err: '' });
});

test("the guide's question about clusters is answered", async () => {
  const options = /In which clusters.*`(.*)`/.exec(readFileSync('docs/search.md', 'utf8'))![1]!;
  const read = SECRET.replace('system:serviceaccount:harbour:pilot', 'jane');
  const { out } = await filter(label(['a', read], ['b', SECRET], ['c', read]), `${options} -o table`);
  expect(readColumn(out)).toEqual(['CLUSTER', 'a', 'c']);
});

test.each([
  ['prod', ['prod', 'team-a/prod', 'team-b/prod']],
  ['team-a/prod', ['team-a/prod']],
  ['team-b/*,Preprod', ['team-b/prod', 'preprod']],
])('--cluster %s selects %j', async (option, expected) => {
  const names = ['prod', 'team-a/prod', 'team-b/prod', 'preprod', 'prod/a'];
  const stdin = names.map((name) => label([name, SECRET])).join('');
  expect(readColumn((await filter(stdin, `--cluster ${option} -o table`)).out)).toEqual([
    'CLUSTER',
    ...expected,
  ]);
});

test('--cluster is an error if no event names a cluster', async () => {
  const result = await filter(joinLines(LINES), '--cluster prod');
  expect(result).toEqual({
    code: 2,
    out: '',
    err: expect.stringContaining('no event in the log names a cluster') as string,
  });
  expect(result.err).not.toContain('No matching');
});

test('--cluster reports the clusters of the log, and the events without a cluster', async () => {
  const { code, err } = await filter(label(['a', SECRET], ['b', SECRET], [undefined, SECRET]), '--cluster c');
  expect(code).toBe(0);
  expect(err).toMatch(
    /None of them matches --cluster.*events from a and b.*skipped 1 event without a cluster/s,
  );
});

test('a cluster whose events are only skimmed still adds the column', async () => {
  const add = jest.spyOn(Search.prototype, 'add');
  const { out } = await filter(label(['a', SECRET], ['b', LEASE]), '--resource secrets -o table');
  expect([readColumn(out), add.mock.calls.length]).toEqual([['CLUSTER', 'a'], 1]);
});

describe('a second cluster that appears after many chunks', () => {
  const log = label(['a', SECRET]) + label(['a', LEASE]).repeat(3000) + label(['b', SECRET]);

  test('is in the only header of a file', async () => {
    const { out, err } = await run([
      'filter',
      folder.write('late.log', log),
      '--resource=secrets',
      '-o',
      'table',
    ]);
    expect([readColumn(out), err]).toEqual([['CLUSTER', 'a', 'b'], '']);
  });

  test('starts a second table in a pipe', async () => {
    const { out, err } = await filter(log, '--resource secrets -o table');
    expect(readColumn(out)).toEqual(['USER', expect.stringContaining('pilot'), 'CLUSTER', 'b']);
    expect(err).toContain('the first rows were printed without them');
  });
});

test('the table of one cluster is the same as that of its plain log', async () => {
  const padding = Array.from({ length: 3000 }, () => LEASE);
  const lines = [SECRET, ...padding, ...LINES];
  const search = (name: string, log: string) => run(['filter', folder.write(name, log), '-o', 'table']);
  const exported = jsonLines(
    lines.map((log, index) => ({ log, cluster: index % 2 === 0 ? 'a' : undefined })),
  );
  expect(await search('one.log', exported)).toEqual(await search('plain.log', joinLines(lines)));
});

test('the stages of a request are joined only inside one cluster', async () => {
  const received = SECRET.replace('ResponseComplete', 'RequestReceived').replace(
    /"responseStatus":.*?200\},/,
    '',
  );
  const { out } = await filter(label(['a', received], ['b', received], ['b', SECRET]), '-o table');
  expect([readColumn(out), readColumn(out, 4)]).toEqual([
    ['CLUSTER', 'b', 'a'],
    ['CODE', '200', '-'],
  ]);
});

test("a shell's end in one cluster does not end the shell in another", async () => {
  const [start, end] = [LINES[3]!, LINES[3]!.replace('ResponseStarted', 'ResponseComplete')];
  const { out } = await filter(label(['a', start], ['b', start], ['b', end]), '--since 2026-11-25 -o table');
  expect(readColumn(out)).toEqual(['CLUSTER', 'a']);
});

test("a controller's repeated list is folded only inside one cluster", async () => {
  const list = (id: string) =>
    SECRET.replace('secrets/logbook', 'secrets')
      .replace('"get"', '"list"')
      .replace('"name":"logbook",', '')
      .replace('5ca1ab1e', id);
  const stdin = label(['a', list('1')], ['a', list('2')], ['b', list('3')]);
  const { out } = await filter(stdin, '--resource secrets --name harbour/logbook -o table');
  expect(readColumn(out)).toEqual(['CLUSTER', 'a', 'b']);
});

test('the pieces of long lines are joined only inside one cluster', async () => {
  const pieces = (cluster: string, line: string) => [
    { log: line.slice(0, 200), logtag: 'P', cluster },
    { log: line.slice(200), logtag: 'F', cluster },
  ];
  const [a, b] = [pieces('a', SECRET), pieces('b', LEASE)];
  const { out, code } = await filter(jsonLines([a[0], b[0], a[1], b[1]]), '--cluster a');
  expect([out, code]).toEqual([`${SECRET}\n`, 0]);
});

test('JSON has the unchanged events, and a note only if they come from several clusters', async () => {
  const stdin = label(['a', SECRET], ['b', SECRET]);
  expect(await filter(stdin, '-')).toEqual({
    code: 0,
    out: joinLines([inCluster('a', SECRET), inCluster('b', SECRET)]),
    err: expect.stringContaining('several clusters (a and b)') as string,
  });
  expect(await filter(stdin, '--cluster a')).toEqual({
    code: 0,
    out: joinLines([inCluster('a', SECRET)]),
    err: '',
  });
});

test.each([[[]], [['-o', 'json']], [['-f', POLICY, '--suggest']]])(
  'simulate %j warns once about several clusters',
  async (options) => {
    const countWarnings = async (log: string) => {
      const { out, err } = await run(['simulate', `${CASE}/${log}`, ...options]);
      return (out + err).split(/several clusters .* count as one API server/).length - 1;
    };
    expect([await countWarnings('fluent-bit.json'), await countWarnings('one-cluster.json')]).toEqual([1, 0]);
  },
);
