import { readFileSync } from 'node:fs';
import { run } from './run.ts';

const GUIDE = readFileSync('docs/search.md', 'utf8').split('\n');
const findRecipe = (question: string) =>
  GUIDE.find((line) => line.includes(question))
    ?.split('`')[1]
    ?.split(' ') ?? [];

function buildEvent(
  username: string | undefined,
  verb: string,
  path: string,
  code: number,
  requestObject?: object,
): string {
  const [resource, name, subresource] = path.split('/');
  return JSON.stringify({
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: 'Request',
    auditID: String(username),
    stage: 'ResponseComplete',
    requestURI: `/api/v1/namespaces/shop/${path}`,
    verb,
    user: { username },
    objectRef: { resource, namespace: 'shop', name, apiVersion: 'v1', subresource },
    responseStatus: { metadata: {}, code },
    requestObject,
    requestReceivedTimestamp: '2026-03-02T09:00:00.000000Z',
    stageTimestamp: '2026-03-02T09:00:00.020000Z',
  });
}

const DRY_RUN = { deleteOptions: { dryRun: ['All'] } };
const stdin = [
  buildEvent('applier', 'patch', 'secrets/db', 201),
  buildEvent('replacer', 'update', 'secrets/db', 201),
  buildEvent('editor', 'patch', 'secrets/db', 200),
  buildEvent('other', 'patch', 'secrets/cache', 201),
  buildEvent(undefined, 'get', 'secrets/db', 401),
  buildEvent('rehearser', 'create', 'pods/web/eviction', 201, DRY_RUN),
  buildEvent('drainer', 'create', 'pods/web/eviction', 201, { deleteOptions: {} }),
  buildEvent('binder', 'create', 'pods/web/binding', 201, DRY_RUN),
].join('\n');

async function listRows(options: string[]): Promise<string[]> {
  return (await run(['filter', '-', '-o', 'table', ...options], { stdin })).out.trim().split('\n').slice(1);
}

test('the table shows a creation by apply, and JSON only points to it', async () => {
  const options = findRecipe('Who created it?');
  expect(await listRows(options)).toEqual([
    expect.stringMatching(/applier.*\(creates the object\)/),
    expect.stringMatching(/replacer.*\(creates the object\)/),
  ]);
  const { err, out } = await run(['filter', '-', ...options], { stdin });
  expect([out, err]).toEqual(['', expect.stringContaining('Add --related to include 2 more events')]);
});

test('only a rehearsed drain is marked as a dry run', async () => {
  expect((await listRows(['--resource', 'pods'])).map((row) => row.includes('(dry run)'))).toEqual([
    true,
    false,
    false,
  ]);
});

test('the recipe for failed requests finds a failed authentication', async () => {
  expect(await listRows(findRecipe('What was denied'))).toEqual([expect.stringContaining('401')]);
});
