import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { Timeline } from '../../../src/cli/commands/filter/timeline.ts';
import { Table } from '../../../src/cli/output/table.ts';
import { compileWildcards } from '../../../src/logs/search/wildcard.ts';
import { toJsonLines, urlEvent } from '../logs/simulate/events.ts';
import { run } from './run.ts';

const CASES = 'test/corpus/cases/logs';
const CRDS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const filter = (log: string, options: string, stdin = '') =>
  run(['filter', log, ...options.replaceAll("'", '').split(' ')], { stdin });

test.each<[string, string, RegExp, RegExp]>([
  [
    'a-list-reads-the-secret',
    '--resource secrets -n shop --name db',
    /ida.*omar.*may include.*lena.*all namespaces/s,
    /noor|lars/,
  ],
  ['a-list-reads-the-secret', '--resource secrets -n shop', /omar.*lena/s, /noor/],
  ['a-list-reads-the-secret', '--resource secrets --name db --no-related', /ida/, /omar|lena/],
  ['a-reason-full-of-backslashes', '--failed --resource pods', /\(container "app" must not/, /\\/],
  ['a-reason-full-of-backslashes', '--failed --resource configmaps', /the name is taken/, /\(dry run\)$/m],
  ['who-scaled-it', '--resource deployments --name web --verb update,patch', /ida.*omar.*\/scale/s, /noor/],
  [
    'who-scaled-it',
    '--resource pods --name web-0 --people',
    /lena.*ephemeralcontainers.*lena.*exec/s,
    /system:/,
  ],
  ['one-person-several-names/eks.jsonl', '--user ida@shop.example', /^(?=.*settings)(?=.*orders)/s, /cart/],
  ['one-person-several-names/eks.jsonl', '--user ci:deployer', /patch.*shop\/web/, /ida/],
  ['one-person-several-names/rancher.jsonl', '--user ida', /ida \(u-k3x9p\).*delete.*orders/, /cart/],
  [
    'deleted-with-its-namespace',
    '--verb delete --name db -n shop',
    /omar.*shop \(with everything in it\)/,
    /noor/,
  ],
  ['deleted-with-its-namespace', '--verb delete --resource secrets --name db -n shop', /omar/, /noor/],
  [
    'machines-among-the-people/aks.jsonl',
    '--people',
    /masterclient/,
    /nodeclient|hcpService|readinessChecker/,
  ],
  ['machines-among-the-people/eks.jsonl', '--people', /Developer\/omar/, /AWSServiceRole/],
  ['machines-among-the-people/k0s.jsonl', '--people', /delete.*shop\/db/, /leases/],
  ['which-command-and-why-denied', '--resource pods/exec', /lena.* -- .*rm -rf \/data/, /[^\n -~]/],
  ['which-command-and-why-denied', '--failed', /^(?=.*PodSecurity)(?=.*cannot create)/s, /lena/],
  ['three-servers-one-timeline', '--resource configmaps --name settings', /ida.*lena.*omar/s, /omar.*ida/s],
  [
    'a-generated-name',
    '--resource jobs --name migrate-x7k2p',
    /omar.*migrate-x7k2p \(generated name\).*ida/s,
    /noor/,
  ],
])('%s: the table for %s names the right people', async (log, options, expected, unexpected) => {
  const { code, out } = await filter(`${CASES}/${log}`, `${options} -o table`);
  expect(code).toBe(0);
  expect(out).toMatch(expected);
  expect(out).not.toMatch(unexpected);
});

test.each([
  ['delete /apis/project.openshift.io/v1/projects/shop', '--resource ns --name shop', true],
  ['delete /apis/project.openshift.io/v1/projects/shop', '--resource pods -n shop', true],
  ['delete /api/v1/namespaces/shop', '--resource secrets --name db', true],
  ['delete /api/v1/namespaces/shop', '--resource ns --name other', false],
  ['delete /api/v1/namespaces/shop', '--resource nodes,pods/exec', false],
  ['delete /api/v1/namespaces/shop', '--resource secrets --verb get', false],
  ['delete /api/v1/namespaces/blog', '--resource secrets --name shop/db', false],
  ['deletecollection /api/v1/namespaces/shop/secrets', '--verb delete --name db', true],
  [`delete ${CRDS}/databases.store.example`, '--resource Database.store.example', true],
  [`delete ${CRDS}/databases.store.example`, '--resource databases.other.example', false],
  [`patch ${CRDS}/databases.store.example`, '--resource databases', false],
  [`deletecollection ${CRDS}`, '--resource databases', true],
  [`deletecollection ${CRDS}`, '--resource secrets', false],
  ['create /api/v1/namespaces/shop/pods/web/portforward', '--resource pods/portforward --verb get', true],
  ['create /api/v1/namespaces/shop/pods/web/portforward', '--resource pods/exec', false],
  ['watch /api/v1/pods', '-n shop', true],
  ['watch /api/v1/nodes', '-n shop', false],
  ['list /api/v1/secrets?fieldSelector=metadata.name%3Dother', '--resource secrets --name db', false],
  ['create /api/v1/namespaces/shop/pods', '--resource pods --name web-x7k2p', true],
  ['create /api/v1/namespaces/shop/pods', '--resource pods --name web-0', false],
])('"%s" is related to "%s": %s', async (request, options, isRelated) => {
  const [verb, uri = ''] = request.split(' ');
  const stdin = toJsonLines([urlEvent(uri, { verb, responseStatus: { code: 201 } })]);
  expect((await filter('-', `${options} --related`, stdin)).out).toBe(isRelated ? stdin : '');
  const { err, out } = await filter('-', options, stdin);
  expect([out, err.includes('Add --related to include 1 more event')]).toEqual(['', isRelated]);
});

test('a table for a name without a resource says what it leaves out', async () =>
  expect((await filter(`${CASES}/a-list-reads-the-secret`, '--name db -o table')).err).toContain(
    'Add --resource',
  ));

test('an idle k0s controller has no requests by people', async () =>
  expect(
    (await filter('test/corpus/logs/recorded/k0s/journal-idle-minute.log.gz', '--people')).err,
  ).toContain('None of them matches --people'));

const ANSWERS: Record<string, RegExp> = {
  'Who read this Secret?': /kubernetes-admin .* get +secrets shop\/db/,
  'Who created it?': /kubernetes-admin .* create +secrets shop\/db/,
  'Who deleted it?': /kubernetes-admin .* delete +namespaces shop /,
  'Who changed or scaled this Deployment?': /kubernetes-admin .*deployments.apps\/scale shop\/web/,
  'Who ran which command in its pods?': /kubernetes-admin .*pods\/exec shop\/web-\S+ -- \S/,
  'Who granted permissions?': /kubernetes-admin .* create +rolebindings/,
  'What did this person do?': /jane through kubernetes-admin .* list +secrets in shop/,
  'In which clusters did this person read Secrets?': /jane through kubernetes-admin .* list +secrets in shop/,
  'What was denied, and why?': / 403 .*User "jane" cannot list/,
  'Where did kubectl fail?': /"kubectl\/v1\S+ .*" +403 /,
  'What did people change?': /^TIME.*\n(?:\S+ \S+ {2}(?!system:).*\n)+$/,
};
const QUESTIONS = [...readFileSync('docs/search.md', 'utf8').matchAll(/^\| ([^|]+\?) +\| `(.+)`/gm)];

test.each(QUESTIONS.map(([, question = '', options = '']) => [question, options]))(
  'the documented question "%s" is answered from the log of a real node',
  async (question, options) => {
    const { out } = await filter('test/corpus/logs/recorded/kubeadm-baseline.log.gz', `-o table ${options}`);
    expect(out).toMatch(ANSWERS[question]!);
  },
);

test('a table can hold the 130,000 events of one document', () =>
  expect(new Table(['A']).withHeader(Array<string[]>(130_000).fill(['x']))).toHaveLength(260_002));

test('a timeline is sorted stably, however many rows are compressed', async () => {
  const anyRows = fc.array(fc.tuple(fc.nat(50), fc.array(fc.string({ unit: 'binary' }), { maxLength: 2 })), {
    maxLength: 400,
    size: 'max',
  });
  await fc.assert(
    fc.property(anyRows, fc.integer({ min: 100, max: 50_000 }), (rows, maxRunCharacters) => {
      const timeline = new Timeline(maxRunCharacters);
      timeline.add(rows);
      const sorted = [...timeline.read()].flat();
      expect(sorted).toEqual(rows.toSorted(([a], [b]) => a - b));
    }),
    { numRuns: 20 },
  );
});

test('a wildcard matches as the corresponding regular expression does', async () => {
  const anyText = (...units: string[]) =>
    fc.string({ unit: fc.constantFrom(...units), minLength: 1, maxLength: 6 });
  await fc.assert(
    fc.property(anyText('a', 'b', '*'), anyText('a', 'b'), (pattern, text) => {
      expect(compileWildcards([pattern])(text)).toBe(
        new RegExp(`^${pattern.replaceAll('*', '.*')}$`).test(text),
      );
    }),
    { numRuns: 1000 },
  );
});

test.each([
  [1900, /^$/],
  [2100, /^\rread .*\r.\[K$/],
])('after %i ms, the progress on a terminal is %s', async (elapsedMs, expected) => {
  const now = jest.spyOn(performance, 'now').mockReturnValue(0);
  async function* stdin() {
    now.mockReturnValue(elapsedMs);
    yield await Promise.resolve(Buffer.from(toJsonLines([urlEvent('/version')])));
  }
  let progress = '';
  await run(['filter', '--failed'], { stdin: stdin(), onProgress: (text) => (progress += text) });
  now.mockRestore();
  expect(progress).toMatch(expected);
});
