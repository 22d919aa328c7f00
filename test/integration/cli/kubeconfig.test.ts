// Gives the same kubeconfig to the real kubectl and to the bundled plugin, and checks what a server receives from each.
import { chmodSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { createAuthority, type Issued } from '../../support/certificates.ts';
import { eventually } from '../../support/eventually.ts';
import { sendStatus, startServer } from '../../support/http-server.ts';
import { buildProgram, Program } from '../../support/operator-process.ts';
import { simulatePod } from '../../support/pod.ts';
import { Reader } from '../../support/reader.ts';
import { TestFolder } from '../../unit/cli/run.ts';

interface Setup {
  cluster?: object;
  user?: object;
  serving?: Issued;
  /** Shell code that runs before the command. */
  before?: string;
}

const CA = 'certificate-authority-data';
const PLUGIN = 'kubectl audit-policy status';
const folder = new TestFolder();
const root = createAuthority('root');
const intermediate = root.createIntermediate('intermediate');
const sibling = root.createIntermediate('sibling');
const rootFile = folder.write('root.crt', root.ca);
const byRoot = root.issue('server', ['127.0.0.1', 'localhost']);
const byIntermediate = intermediate.issue('server', ['127.0.0.1']);
const withChain = { ...byIntermediate, cert: byIntermediate.cert + intermediate.ca + root.ca };
const alice = root.issue('alice');
const ALICE = { clientCertificateData: alice.cert, clientKeyData: alice.key };
const ID_TOKEN = ['{}', '{"exp":4000000000}', 'x']
  .map((part) => Buffer.from(part).toString('base64url'))
  .join('.');

/** The token or client certificate of each request, followed by any prefix of its path. */
const logins = new Set<string>();
const server = await startServer(
  ({ headers, socket, url }, response) => {
    const name =
      headers.authorization ??
      (socket instanceof TLSSocket ? socket.getPeerX509Certificate()?.subject : undefined);
    logins.add(`${name}${url.replace(/\/(?:api|version).*/, '')}`);
    sendStatus(response, 404, 'NotFound', { connection: 'close' });
  },
  { ...byRoot, requestCert: true, rejectUnauthorized: false },
);
const { origin } = server.url;
const reader = await Reader.start(join(folder.path, '.kube/config'));

beforeEach(() => {
  logins.clear();
  server.setCertificate(byRoot);
});
afterAll(async () => {
  await server.close();
  await reader.stop();
  folder.remove();
});

function renderConfig({ cluster, user = { token: 'file' } }: Setup, current = 'arn:cluster/a'): string {
  return JSON.stringify({
    'current-context': current,
    clusters: [{ name: 'a', cluster: { server: origin, [CA]: btoa(root.ca), ...cluster } }],
    contexts: [{ name: 'arn:cluster/a', context: { cluster: 'a', user: 'a' } }],
    users: [{ name: 'a', user }],
  });
}

/** Writes a credential plugin that answers only if `script` succeeds. Returns a kubeconfig user. */
function writeLogin(
  name: string,
  script: string,
  exec: object = {},
  status: object = { token: name },
): object {
  const settings = { apiVersion: 'client.authentication.k8s.io/v1beta1', command: name, ...exec };
  const answer = JSON.stringify({ apiVersion: settings.apiVersion, kind: 'ExecCredential', status });
  chmodSync(folder.write(`bin/${name}`, `#!/bin/sh -e\n${script}\nprintf %s '${answer}'\n`), 0o755);
  return { exec: settings };
}

async function run(command: string, setup: Setup): Promise<string> {
  folder.write('.kube/config', renderConfig(setup));
  if (setup.serving) server.setCertificate(setup.serving);
  return (await reader.run(`PATH=${folder.path}/bin:$PATH\n${setup.before ?? ''}\n${command}`)).out;
}

async function expectLogin(command: string, setup: Setup, login = 'Bearer file'): Promise<void> {
  const out = await run(command, setup);
  expect(logins.size > 0 ? [...logins] : out).toEqual([login]);
}

describe.each(['kubectl get pods', PLUGIN])('%s', (command) => {
  test.each<[string, Setup]>([
    ['an intermediate CA', { serving: byIntermediate, cluster: { [CA]: btoa(intermediate.ca) } }],
    [
      'an intermediate CA if the server sends the root',
      { serving: withChain, cluster: { [CA]: btoa(intermediate.ca) } },
    ],
    ["the server's own certificate", { cluster: { [CA]: btoa(byRoot.cert) } }],
    ['any CA if verification is off', { cluster: { [CA]: undefined, 'insecure-skip-tls-verify': true } }],
  ])('trusts %s', (_, setup) => expectLogin(command, setup));

  // Other systems ignore SSL_CERT_FILE.
  (process.platform === 'linux' ? test : test.skip).each([
    ['root', root],
    ['intermediate', intermediate],
  ])("trusts the system's %s CA if the kubeconfig has no CA", (_, { ca }) =>
    expectLogin(command, {
      serving: withChain,
      cluster: { [CA]: undefined },
      before: `export SSL_CERT_FILE=${folder.write('system.crt', ca)}`,
    }),
  );

  test.each<[string, Setup]>([
    ['a sibling CA', { serving: withChain, cluster: { [CA]: btoa(sibling.ca) } }],
    ['the root of the trusted CA', { cluster: { [CA]: btoa(intermediate.ca) } }],
    ['an unknown CA', { cluster: { [CA]: undefined } }],
    [
      "the system's CA if the kubeconfig has another CA",
      { cluster: { [CA]: btoa(sibling.ca) }, before: `export SSL_CERT_FILE=${rootFile}` },
    ],
  ])('rejects a certificate from %s', async (_, setup) => {
    const out = await run(command, setup);
    expect(out).toContain('certificate');
    expect(out).not.toContain('--use-system-ca');
    expect([...logins]).toEqual([]);
  });

  test.each([
    'set-context typo --namespace=fleet',
    'set-cluster typo --tls-server-name=x',
    'set-credentials typo',
  ])('ignores the incomplete entry from kubectl config %s', (edit) =>
    expectLogin(command, { before: `kubectl config ${edit}` }),
  );

  test.each<[string, string, Setup]>([
    [
      'arguments and variables, as for EKS',
      'Bearer eks',
      {
        user: writeLogin('eks', 'test "$1 $PROFILE" = "get-token prod"', {
          args: ['get-token'],
          env: [{ name: 'PROFILE', value: 'prod' }],
        }),
      },
    ],
    [
      'null fields, as for GKE and AKS',
      'Bearer gke',
      { user: writeLogin('gke', '', { args: null, env: null }) },
    ],
    [
      "a plugin's certificate, as for Teleport and Pinniped",
      'CN=alice',
      { user: writeLogin('tsh', '', { command: `${folder.path}/bin/tsh` }, ALICE) },
    ],
    [
      'a kubectl plugin, as for oidc-login',
      'Bearer kubectl-oidc',
      {
        user: writeLogin('kubectl-oidc', '', {
          apiVersion: 'client.authentication.k8s.io/v1',
          command: 'kubectl',
          args: ['oidc'],
          interactiveMode: 'Never',
        }),
      },
    ],
    [
      'a command that is relative to the kubeconfig',
      'Bearer near',
      { user: writeLogin('near', '', { command: '../bin/near' }) },
    ],
    [
      'a path in the URL, as for Rancher',
      'Bearer file/k8s/clusters/a',
      { cluster: { server: `${origin}/k8s/clusters/a` } },
    ],
    [
      'an IPv6 address',
      'Bearer file',
      {
        cluster: {
          server: origin.replace('127.0.0.1', '[::ffff:127.0.0.1]'),
          'tls-server-name': 'localhost',
        },
      },
    ],
  ])('logs in with %s', (_, login, setup) => expectLogin(command, setup, login));

  test('merges several files, and resolves paths from the file that contains them', async () => {
    folder.write('other/token', 'first\n');
    const first = folder.write('other/config', 'users: [{name: a, user: {tokenFile: token}}]');
    const before = `KUBECONFIG=${folder.path}/missing:${folder.write('blank', '# Empty\n')}:${first}:$KUBECONFIG`;
    const cluster = { [CA]: undefined, 'certificate-authority': '../root.crt' };
    await expectLogin(command, { before, cluster }, 'Bearer first');
  });

  test("passes the cluster's exec extension to the login, as Gardener requires", async () => {
    const info = folder.write('info', '');
    const config = { shootRef: { name: 'a' } };
    const extensions = [
      { name: 'other', extension: {} },
      { name: 'client.authentication.k8s.io/exec', extension: config },
    ];
    const user = writeLogin('garden', `echo "$KUBERNETES_EXEC_INFO" > ${info}`, { provideClusterInfo: true });
    await expectLogin(command, { user, cluster: { extensions } }, 'Bearer garden');
    expect(JSON.parse(readFileSync(info, 'utf8'))).toHaveProperty('spec.cluster', {
      server: origin,
      [CA]: btoa(root.ca),
      config,
    });
  });

  test('finishes while the browser that the login has started is still open', async () => {
    // The browser runs until the test folder is removed.
    const user = writeLogin('browser', `(while [ -e ${folder.path} ]; do sleep 1; done) >&2 &`);
    await expectLogin(`${command} 2> /dev/null`, { user }, 'Bearer browser');
  });
});

test('the plugin trusts NODE_EXTRA_CA_CERTS if the kubeconfig has no CA', () =>
  expectLogin(`NODE_EXTRA_CA_CERTS=${rootFile} ${PLUGIN}`, { cluster: { [CA]: undefined } }));

// The kubectl that the tests compile has no auth providers.
test('the plugin logs in with the oidc auth provider', () => {
  const config = { 'client-id': 'a', 'id-token': ID_TOKEN, 'idp-issuer-url': origin };
  return expectLogin(PLUGIN, { user: { 'auth-provider': { name: 'oidc', config } } }, `Bearer ${ID_TOKEN}`);
});

describe('in a Pod', () => {
  const program = buildProgram();
  const env = { ...simulatePod(folder, { server: origin, ca: root.ca, token: 'pod' }), HOME: folder.path };
  let started: Program;
  afterEach(() => started.kill());
  afterAll(() => program.remove());

  function start(line: string, config: string | undefined): Program {
    const path = folder.write('.kube/config', config ?? '');
    if (config === undefined) rmSync(path);
    started = new Program(program, line.split(' '), env);
    return started;
  }

  test.each([
    ['status', 'file', 'has a current context', renderConfig({})],
    ['status', 'pod', 'has no current context', renderConfig({}, '')],
    ['status --context arn:cluster/a', 'file', 'has no current context', renderConfig({}, '')],
    [
      'status',
      'pod',
      'has a context without a cluster',
      '{current-context: a, contexts: [{name: a, context: {}}]}',
    ],
    ['status', 'pod', 'is blank', '\n'],
    ['check', 'pod', 'is missing', undefined],
  ])('%s uses the token of the %s if ~/.kube/config %s', async (line, token, _, config) => {
    await start(line, config).ended;
    expect([...logins]).toEqual([`Bearer ${token}`]);
  });

  test.each([
    ['invalid YAML', '['],
    ['not a kubeconfig', btoa(renderConfig({}))],
    ['context "typo" does not exist', renderConfig({}, 'typo')],
  ])('the plugin does not fall back to the ServiceAccount after the error: %s', async (message, config) => {
    expect((await start('status', config).ended).code).toBe(2);
    expect(started.err).toContain(message);
    expect([...logins]).toEqual([]);
  });

  test('the operator prefers its ServiceAccount to ~/.kube/config', async () => {
    start('manager', renderConfig({}));
    await eventually(() => expect([...logins]).toEqual(['Bearer pod']));
  });
});
