import { loadSecretConnection } from '../../../../src/framework/kube/secret-kubeconfig.ts';

const SOURCE = 'Secret "fleet/edge-1-kubeconfig"';
const base64 = (text: string): string => Buffer.from(text).toString('base64');

function kubeconfig(cluster: object = {}, user: object = {}): string {
  return JSON.stringify({
    'current-context': 'admin@edge-1',
    contexts: [
      { name: 'other', context: { cluster: 'other', user: 'other' } },
      { name: 'admin@edge-1', context: { cluster: 'edge-1', user: 'admin' } },
    ],
    clusters: [
      {
        name: 'edge-1',
        cluster: {
          server: 'https://edge-1:6443',
          'certificate-authority-data': base64('the CA'),
          'insecure-skip-tls-verify': false,
          ...cluster,
        },
      },
    ],
    users: [{ name: 'admin', user: { exec: null, ...user } }],
  });
}

test('authenticates with a client certificate, and verifies the server certificate', async () => {
  const user = { 'client-certificate-data': base64('cert'), 'client-key-data': base64('key') };
  const connection = loadSecretConnection(kubeconfig({}, user), SOURCE);
  expect(connection.server.href).toBe('https://edge-1:6443/');
  expect(await connection.credentials(false)).toEqual({
    headers: {},
    tls: {
      ca: Buffer.from('the CA'),
      cert: Buffer.from('cert'),
      key: Buffer.from('key'),
      rejectUnauthorized: true,
    },
    proxyUrl: undefined,
  });
});

test.each([
  [{ token: 'secret' }, 'Bearer secret'],
  [{ username: 'ann', password: 'secret' }, `Basic ${base64('ann:secret')}`],
])('the kubeconfig user %j sends the Authorization header %s', async (user, authorization) => {
  const { headers } = await loadSecretConnection(kubeconfig({}, user), SOURCE).credentials(false);
  expect(headers).toEqual({ authorization });
});

test.each<[string, object, object]>([
  ['"exec" is not allowed, since it would run a program', {}, { exec: { command: 'sh' } }],
  ['"auth-provider" is not allowed, since it could run a program', {}, { 'auth-provider': { name: 'gcp' } }],
  ['"tokenFile" is not allowed, since it would read a file', {}, { tokenFile: '/etc/passwd' }],
  ['"client-certificate" is not allowed, since it would read', {}, { 'client-certificate': '/etc/passwd' }],
  ['"client-key" is not allowed, since it would read a file', {}, { 'client-key': '/etc/passwd' }],
  ['"certificate-authority" is not allowed, since it would read', { 'certificate-authority': '/x' }, {}],
  ['"insecure-skip-tls-verify" is not allowed, since', { 'insecure-skip-tls-verify': true }, {}],
  ['"proxy-url" is not allowed, since it would send', { 'proxy-url': 'http://proxy' }, {}],
  ['the server is not an https URL', { server: 'http://edge-1' }, {}],
  ['the server is not an https URL', { server: ['https://edge-1'] }, {}],
])('rejects the kubeconfig: %s', (message, cluster, user) =>
  expect(() => loadSecretConnection(kubeconfig(cluster, user), SOURCE)).toThrow(`${SOURCE}: ${message}`),
);

test.each([
  ['', 'context'],
  ['no kubeconfig', 'context'],
  ['{token: my-secret', 'context'],
  ['[1]', 'context'],
  [kubeconfig().replace('"name":"edge-1"', '"name":"edge-2"'), 'cluster'],
  [kubeconfig().replace('"name":"admin"', '"name":"eve"'), 'user'],
])('rejects the kubeconfig "%s" because it has no %s', (text, kind) =>
  expect(() => loadSecretConnection(text, SOURCE)).toThrow(
    new Error(`${SOURCE}: its current context has no ${kind}`),
  ),
);
