import { runOn } from '../../support/cli.ts';
import {
  COPIED_POLICY,
  EDITED_URL,
  enableShipping,
  startCopiedFleet,
  type CopiedFleet,
} from '../../support/copied-fleet.ts';
import type { ProxiedRequest } from '../../support/fault-proxy/index.ts';
import { dig } from '../../support/json.ts';
import { auditPolicies, capiClusters, secrets } from '../../support/kinds.ts';
import { TestFolder } from '../../unit/cli/run.ts';

/** Counts the requests of commands for a fleet with a namespace for each cluster. The last tests change the fleet. */

/** Each of the two control-plane kinds needs ten clusters before a list is worthwhile. */
const SIZE = 20;
/** What a command may read whatever the size of the fleet. */
const MAX_SHARED_REQUESTS = 40;
const folder = new TestFolder();
const MINIMUM = folder.write(
  'minimum.yaml',
  'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Metadata\n  resources: [{resources: [secrets]}]\n',
);
const READS = [
  'status -A',
  'status -A --watch --timeout 1m',
  `status -A --minimum ${MINIMUM}`,
  'get -A',
  'get clusters -A',
  'adopt --check -A',
];

let site: CopiedFleet;
beforeAll(async () => {
  site = await startCopiedFleet(SIZE);
}, 180_000);
afterAll(async () => {
  folder.remove();
  await site.stop();
});

const run = (command: string) => site.record((kubeconfig) => runOn(kubeconfig, command.split(' ')));
const isForOneCluster = ({ namespace = '' }: ProxiedRequest) => site.namespaces.includes(namespace);
const readEach = (...path: string[]) =>
  Promise.all(
    site.namespaces.map(async (namespace) =>
      dig(await site.api.get(auditPolicies(namespace, COPIED_POLICY)), ...path),
    ),
  );
const readHolds = () => readEach('metadata', 'annotations', 'auditpolicy.dev/propagation');
const forEachCopy = (value: unknown) => Array<unknown>(SIZE).fill(value);

/** Runs a command as a user who may list these kinds only in single namespaces. */
async function runAsTenant(command: string, kinds: RegExp) {
  const remove = site.proxy.add({
    match: { isList: true, also: ({ kind, namespace }) => namespace === undefined && kinds.test(kind) },
    fault: { do: 'answer', status: 403 },
  });
  return run(command).finally(remove);
}

test.each(READS)('%s sends no request for each cluster', async (command) => {
  const { code, out, requests } = await run(command);
  expect({ code, out }).toEqual({
    code: 0,
    out: expect.stringMatching(`team-${SIZE - 1}|${SIZE} clusters`) as string,
  });
  // A minimum needs the text of each different revision.
  expect(requests.filter(isForOneCluster).length).toBeLessThanOrEqual(1);
});

test.each([
  'status -A -o json',
  `status -A --minimum ${MINIMUM} -o json`,
  'get -A -o json',
  'adopt --check -A',
])(
  '%s has the same result for a user who cannot list control planes and Machines in all namespaces',
  async (command) => {
    const [admin, tenant] = [
      await run(command),
      await runAsTenant(command, /^(?:k0scontrolplanes|machines)$/),
    ];
    expect(tenant.requests.filter(isForOneCluster).length).toBeGreaterThanOrEqual(SIZE / 2);
    expect([tenant.code, tenant.out, tenant.err]).toEqual([admin.code, admin.out, admin.err]);
  },
);

test('hold and resume send one request for each copy, and start writing early', async () => {
  for (const [verb, value] of [
    ['hold', 'Hold'],
    ['resume', undefined],
  ] as const) {
    const { code, requests } = await run(`${verb} -A ${COPIED_POLICY}`);
    expect([code, await readHolds()]).toEqual([0, forEachCopy(value)]);
    expect(requests.length).toBeLessThanOrEqual(SIZE + MAX_SHARED_REQUESTS);
    expect(requests.findIndex(({ isWrite }) => isWrite)).toBeLessThanOrEqual(MAX_SHARED_REQUESTS);
  }
});

test('hold and resume print the same for a user who can list clusters only in single namespaces', async () => {
  const [hold, resume] = [`hold -A ${COPIED_POLICY}`, `resume -A ${COPIED_POLICY}`];
  const admin = [await run(hold), await run(resume)];
  const tenant = [await runAsTenant(hold, /^clusterdeployments$/)];
  expect(await readHolds()).toEqual(forEachCopy('Hold'));
  tenant.push(await runAsTenant(resume, /^clusterdeployments$/));
  expect(tenant.map(({ out }) => out)).toEqual(admin.map(({ out }) => out));
});

test('a failed write does not stop the other copies, and the output keeps its order', async () => {
  const failure = {
    match: { isWrite: true, namespace: 'team-1' },
    fault: { do: 'answer', status: 403 },
  } as const;
  const delay = { match: { isWrite: true, namespace: 'team-0' }, fault: { do: 'delay', ms: 200 } } as const;
  const removals = [site.proxy.add(failure), site.proxy.add(delay)];
  const { code, out } = await run(`hold -A ${COPIED_POLICY}`);
  for (const remove of removals) remove();
  expect([code, await readHolds()]).toEqual([2, forEachCopy('Hold').with(1, undefined)]);
  expect(out.match(/team-\d+(?=\/)/g)).toEqual(site.namespaces.toSpliced(1, 1).sort());
  await run(`resume -A ${COPIED_POLICY}`);
});

test('undo previews each namespace for a user who can list revisions only there', async () => {
  const { code, out } = await runAsTenant(`undo -A ${COPIED_POLICY} --dry-run`, /^controllerrevisions$/);
  expect(code).toBe(0);
  for (const namespace of site.namespaces) expect(out).toContain(`${namespace}/${COPIED_POLICY} as deployed`);
});

test('undo sends three requests for each copy, and prints the edit once', async () => {
  const countEdits = ({ out }: { out: string }) => out.split(EDITED_URL).length - 1;
  const single = await run(`undo -n team-0 ${COPIED_POLICY} --dry-run`);
  const all = await run(`undo -A ${COPIED_POLICY}`);
  expect([all.code, await readEach('spec', 'policy', 'rules')]).toEqual([
    0,
    forEachCopy([{ level: 'Metadata' }]),
  ]);
  expect(all.requests.length).toBeLessThanOrEqual(3 * SIZE + MAX_SHARED_REQUESTS);
  expect(countEdits(single)).toBeGreaterThan(0);
  expect(countEdits(all)).toBe(countEdits(single));
});

test('unship cleans several clusters at a time, and reports them in order', async () => {
  await enableShipping(site);
  await site.api.delete(secrets('team-10', 'edge-kubeconfig'));
  const { code, out, requests } = await run('unship --all -A');
  const readLabel = async (namespace: string) =>
    (await site.api.get(capiClusters(namespace, 'edge'))).metadata.labels?.['auditpolicy.dev/shipping'];
  expect([code, await Promise.all(site.namespaces.map(readLabel))]).toEqual([
    1,
    forEachCopy(undefined).with(10, 'enabled'),
  ]);
  expect(out.match(/(?<=^\S+ )team-\d+/gm)).toEqual(site.namespaces.toSorted());
  expect(requests.findIndex(({ namespace }) => namespace === 'team-1')).toBeLessThan(
    requests.findLastIndex(({ namespace }) => namespace === 'team-0'),
  );
});
