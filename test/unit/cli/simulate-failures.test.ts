import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Simulation } from '../../../src/logs/simulate/model/result.ts';
import { event, type Json, toJsonLines } from '../logs/simulate/events.ts';
import { run, TestFolder } from './run.ts';

const folder = new TestFolder();
afterAll(() => folder.remove());

const CORPUS = 'test/corpus/logs/requests';
const [DENIED, EXPIRED] = [`${CORPUS}/denied.log.gz`, `${CORPUS}/expired-token.log.gz`];
const writePolicy = (name: string, rules: string): string =>
  folder.write(name, `apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: ${rules}\n`);
const NOTHING = writePolicy('nothing.yaml', '[{level: None}]');

const simulate = async (...args: string[]): Promise<string> => (await run(['simulate', ...args])).out;
const simulateEvents = async (events: readonly Json[]): Promise<string> =>
  (await run(['simulate', '-'], { stdin: toJsonLines(events) })).out;
const readJson = async (...args: string[]) => JSON.parse(await simulate('-o', 'json', ...args)) as Simulation;
const answered = (code: number, fields: Json = {}): Json => event({ responseStatus: { code }, ...fields });

async function readReport(...args: string[]): Promise<string> {
  const path = join(folder.path, 'report.html');
  await simulate('--report', path, ...args);
  return readFileSync(path, 'utf8').replaceAll('<wbr />', '');
}

describe('denied and failed requests', () => {
  test.each(['1', '20'])(
    'with --top %s, simulate labels the denied requests as denied but not the successful deletion',
    async (top) => {
      const out = await simulate('--top', top, DENIED);
      expect(out).toContain('ops:backup list volumesnapshots (denied: 403)');
      expect(out).toMatch(
        top === '1' ? /example delete namespaces/ : /omar@shop\.example delete namespaces\n/,
      );
      expect(out).toContain('ida@shop.example delete namespaces (denied: 403)');
    },
  );

  test.each<[number[], string]>([
    [[404, 404], ' (failed: 404)'],
    [[409, 409, 200], ' (mostly failed: 409)'],
    [[403, 403, 200], ' (mostly denied: 403)'],
    [[403, 500, 500], ' (failed: 500, 403)'],
    [[400, 404, 409, 422], ' (failed: 400, 404, 409, …)'],
    [[403, 200], ''],
    [[101, 304], ''],
  ])(
    'simulate labels the status codes %j as "%s", whether or not RequestReceived is recorded',
    async (codes, mark) => {
      const ends = codes.map((code) => answered(code));
      const starts = codes.map(() => event({ stage: 'RequestReceived', responseStatus: undefined }));
      for (const events of [ends, [...starts, ...ends]])
        expect(await simulateEvents(events)).toContain(`jane get configmaps${mark}\n`);
    },
  );

  test("simulate does not merge one account's failed requests with other accounts' successful requests", async () => {
    const events = [200, 200, 200, 403].map((code, index) =>
      answered(code, { user: { username: `system:serviceaccount:ops:tool-${index}` } }),
    );
    const out = await simulateEvents(events);
    expect(out).toMatch(/ops:tool-\d and 2 more get configmaps\n/);
    expect(out).toContain('ops:tool-3 get configmaps (denied: 403)\n');
  });

  test('simulate labels denied requests in the list of requests that a policy would drop', async () => {
    const out = await simulate('-f', NOTHING, DENIED);
    expect(out).toMatch(/delete namespaces \(denied: 403\) .*ida@/);
    expect(out).toMatch(/delete namespaces {2}.*omar@/);
  });

  test('simulate labels denied requests when it compares two logs', async () => {
    const out = await simulate('--compare-with', EXPIRED, DENIED);
    expect(out).toMatch(/ new .* ops:backup list volumesnapshots \(denied: 403\)/);
    expect(out).toMatch(/ gone .* list pools \(denied: 401, from 10\.0\.3\.17\)/);
  });

  test('JSON output includes the status codes of denied requests', async () => {
    const { log, logComparison } = await readJson('-f', NOTHING, DENIED);
    const deletions = log.activities.filter(({ verb }) => verb === 'delete');
    expect(Object.fromEntries(deletions.map(({ who, responseCodes }) => [who, responseCodes]))).toEqual({
      'ida@shop.example': { 403: 1 },
      'omar@shop.example': { 200: 1 },
    });
    const denied = logComparison?.changes.filter(({ failureCode }) => failureCode === 403);
    expect(denied?.map(({ resource }) => resource.split('.')[0])).toEqual(['namespaces', 'volumesnapshots']);
  });

  test('the HTML report labels denied requests in all three tables: top activities, dropped requests and accounts', async () => {
    const report = await readReport('-f', NOTHING, DENIED);
    expect(report).toContain('ops:backup list volumesnapshots (denied: 403)');
    // The request appears in the losses, in the summary of the account, and in the table of the account.
    expect(report.match(/>delete namespaces \(denied: 403\)</g)).toHaveLength(3);
  });
});

describe('failed logins', () => {
  test('the table, the JSON output and the HTML report all show the source address of failed logins', async () => {
    const row = 'list pools (denied: 401, from 10.0.3.17)';
    expect(await simulate(EXPIRED)).toContain(row);
    expect(await readReport(EXPIRED)).toContain(row);
    const [first] = (await readJson(EXPIRED)).log.activities;
    expect(first?.topSource).toEqual({ name: '10.0.3.17', events: first?.seen.events });
  });

  test.each<[string[][], string]>([
    [[['10.0.0.1']], ', from 10.0.0.1'],
    [[['192.0.2.1', '10.0.0.1']], ', from 192.0.2.1 via 10.0.0.1'],
    [[['10.0.0.1'], ['10.0.0.1'], ['10.0.0.2']], ', mostly from 10.0.0.1'],
    [[['10.0.0.1'], ['10.0.0.2']], ', partly from 10.0.0.1'],
    [[[]], ''],
  ])('failed logins from %j are labelled "%s"', async (addresses, mark) => {
    const events = addresses.map((sourceIPs) =>
      answered(401, { user: {}, stage: 'ResponseStarted', sourceIPs }),
    );
    expect(await simulateEvents(events)).toContain(`get configmaps (denied: 401${mark})\n`);
  });
});

test('simulate warns of lost events if a policy drops the evictions caused by a node drain', async () => {
  const policy = writePolicy('drain.yaml', '[{level: None, users: ["eks:node-manager"]}, {level: Metadata}]');
  expect(await simulate('-f', policy, `${CORPUS}/drain.log.gz`)).toMatch(
    /an investigation would miss:\n.*\n.* create pods\/eviction .*eks:node-manager/,
  );
});
