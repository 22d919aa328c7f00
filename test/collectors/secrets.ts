import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { startControlPlane } from '../control-plane/start.ts';
import { apiFromKubeconfig, type Api } from '../support/api.ts';
import { eventually } from '../support/eventually.ts';
import { dig } from '../support/json.ts';

const SECRETS = '/api/v1/namespaces/default/secrets';
const JOBS = '/apis/batch/v1/namespaces/default/jobs';
const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
const BINDINGS = '/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings';
const DATABASES = '/apis/example.com/v1/namespaces/default/databases';
const PODS = '/api/v1/namespaces/default/pods';
/** Base64 of "stored-value". */
const STORED = 'c3RvcmVkLXZhbHVl';
export const SECRET_VALUE = new RegExp(`${STORED}|typed-value`);
/** `--keep-env` keeps these. */
export const ENV_VALUE = /env-value|\b918273\b|own-password/;
/** These requests imitate a secret, or stand beside one. */
const EVIDENCE = [
  'new-member',
  'moved-member',
  'the-file',
  'the-database',
  'the-action',
  'the-page',
  'the-script',
  'the-variable',
  'the-program',
  'the-path',
  'moved-image',
];
/** What the errors must keep. */
const CAUSES = ["Policy 'no-urls'", '.data.app.yaml', '"field":"spec.url"', 'already exists'];

const PATCH_TYPES = ['merge-patch+json', 'strategic-merge-patch+json', 'apply-patch+yaml'];
const secret = (data: object) => ({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db' }, data });

function buildJob(image: string) {
  const env = [
    { name: 'PASSWORD', value: 'a "quoted" \\ <env-value>\n' },
    { name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } },
    { name: 'spring.password', value: 'env-value\\' },
  ];
  const securityContext = { sysctls: [{ name: 'kernel.shm_rmid_forced', value: '1' }] };
  const spec = { restartPolicy: 'Never', securityContext, containers: [{ name: 'web', image, env }] };
  const job = { apiVersion: 'batch/v1', kind: 'Job', spec: { template: { spec } } };
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': `${JSON.stringify(job)}\n` };
  return { ...job, metadata: { name: 'web', annotations } };
}

/** An error shows only three lines around a change, so this password is far from the word "env". */
const listEnv = (value: string) =>
  ['A', 'B', 'PASSWORD'].map((name) => ({ name, value: name === 'PASSWORD' ? value : '2' }));

function buildPod(env: unknown) {
  const spec = { containers: [{ name: 'web', image: 'example/web:7', env }] };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec };
}

type Request = [method: string, path: string, body?: unknown, type?: string];

const exec = (...words: string[]) =>
  `${PODS}/web/exec?${new URLSearchParams(words.map((word) => ['command', word])).toString()}`;

function listOtherRequests(): Request[] {
  const debug = (value: string) => ({
    spec: { ephemeralContainers: [{ name: 'debug', image: 'a', env: listEnv(value) }] },
  });
  const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'app' } };
  const subject = '/subjects/0/name';
  const binding = {
    metadata: { name: 'admins' },
    roleRef: { kind: 'ClusterRole', name: 'admin' },
    subjects: [{ kind: 'User', name: 'jane' }],
  };
  const args = [
    'psql',
    'postgres://app:own-password@db',
    '--token',
    'own-password',
    'TOKEN=own-password;the-script',
  ];
  return [
    [
      'PATCH',
      `${CONFIG_MAPS}/app`,
      { ...configMap, data: { 'app.yaml': { password: 'quoted-value' } } },
      'apply-patch+yaml',
    ],
    ['POST', CONFIG_MAPS, { metadata: { generateName: 'app-' }, data: { url: 'quoted-value' } }],
    [
      'POST',
      DATABASES,
      {
        apiVersion: 'example.com/v1',
        kind: 'Database',
        metadata: { name: 'a' },
        spec: { url: 'quoted-value' },
      },
    ],
    ['PATCH', `${PODS}/web/ephemeralcontainers`, debug('env-value'), 'strategic-merge-patch+json'],
    ['PATCH', `${PODS}/web/ephemeralcontainers`, debug('new-env-value'), 'strategic-merge-patch+json'],
    ...['PASSWORD', '-1/value'].map((end): Request => [
      'PATCH',
      `${PODS}/web`,
      [{ op: 'replace', path: `/spec/containers/0/env/${end}`, value: 'env-value' }],
      'json-patch+json',
    ]),
    ['POST', PODS, { metadata: { name: 'once' }, spec: { containers: [{ name: 'a', image: 'a', args }] } }],
    ['POST', exec('env', 'PGPASSWORD=own-password', 'psql', 'the-database')],
    ['GET', exec('tool', '--token', 'own-password', 'https://app:own-password@host', 'the-action')],
    ['POST', `${PODS}/web/exec?x=/env/"name":"","value":"&command=cat&command=the-file`],
    ['GET', `${PODS}/web/proxy/the-page?api_key=own-password`],
    ['POST', exec('sh', '-c', 'cd $PWD; PGPASSWORD=-own-password mysql --password own-password')],
    ['POST', exec('sh', '-c', 'TOKEN=the-variable; $TOKEN')],
    ['POST', exec('env', '-u', '--token', 'the-program')],
    ['GET', `${PODS}/web/proxy/pass=/the-path?a=b`],
    [
      'PATCH',
      `${PODS}/web`,
      [
        { op: 'add', path: '/a', value: { env: 1, name: 'a', value: 'moved-image' } },
        { op: 'move', from: '/a/value', path: '/spec/containers/0/image' },
      ],
      'json-patch+json',
    ],
    ['POST', BINDINGS, binding],
    ['POST', BINDINGS, binding],
    [
      'PATCH',
      `${BINDINGS}/admins`,
      [{ op: 'replace', path: subject, name: '/env/', value: 'new-member' }],
      'json-patch+json',
    ],
    [
      'PATCH',
      `${BINDINGS}/admins`,
      [
        { op: 'add', path: '/env', value: [{ name: 'a', value: 'moved-member' }] },
        { op: 'move', from: '/env/0/value', path: subject },
      ],
      'json-patch+json',
    ],
  ];
}

/** Adds a custom resource and an admission policy whose errors quote a value. */
async function addValidation(api: Api): Promise<void> {
  const spec = { type: 'object', properties: { url: { type: 'string', pattern: '^postgresql://' } } };
  const schema = { openAPIV3Schema: { type: 'object', properties: { spec } } };
  await api.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: 'databases.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'databases', kind: 'Database' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  });
  const [admission, metadata] = ['/apis/admissionregistration.k8s.io/v1', { name: 'no-urls' }];
  await api.create(`${admission}/validatingadmissionpolicies`, {
    metadata,
    spec: {
      matchConstraints: {
        resourceRules: [
          { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] },
        ],
      },
      validations: [{ expression: '!has(object.data.url)', messageExpression: 'string(object.data.url)' }],
    },
  });
  await api.create(`${admission}/validatingadmissionpolicybindings`, {
    metadata,
    spec: { policyName: 'no-urls', validationActions: ['Deny', 'Audit'] },
  });
  const probe = { body: { metadata, data: { url: 'a' } }, query: { dryRun: 'All' } };
  await eventually(async () => {
    assert.equal((await api.raw('POST', CONFIG_MAPS, probe)).status, 422);
    await api.get(DATABASES);
  });
}

function listWrites(): Request[] {
  const bad = secret({ user: 'typed-value!' });
  const env = '/spec/template/spec/containers/0/env';
  const byHand = {
    containers: [
      {
        name: 'web',
        env: [
          { value: 'env-value', name: 'NEW' },
          { name: 'NODE', valueFrom: null, value: 'env-value' },
          { $patch: 'merge', name: 'OTHER', value: 'env-value' },
        ],
      },
    ],
  };
  return [
    ...PATCH_TYPES.map((type): [string, string, unknown, string] => ['PATCH', `${SECRETS}/db`, bad, type]),
    ['PATCH', `${SECRETS}/db`, [{ op: 'add', path: '/data/user', value: 'typed-value!' }], 'json-patch+json'],
    ['PATCH', `${SECRETS}/db`, { stringData: { port: 5432, user: 'typed-value' } }, 'apply-patch+yaml'],
    ['POST', SECRETS, bad],
    ['PUT', `${SECRETS}/db`, { ...secret({ password: STORED }), type: 'kubernetes.io/tls' }],
    ['POST', JOBS, buildJob('example/web:7')],
    ['PATCH', `${JOBS}/web`, buildJob('example/web:8'), 'merge-patch+json'],
    ['PATCH', `${JOBS}/web`, { spec: { parallelism: 'many' } }, 'merge-patch+json'],
    ['PATCH', `${JOBS}/web`, { spec: { template: { spec: byHand } } }, 'strategic-merge-patch+json'],
    [
      'PATCH',
      `${JOBS}/web`,
      [
        { op: 'replace', path: `${env}/0/value`, value: 'env-value' },
        { value: 'env-value', op: 'replace', path: `${env}/2/value` },
        { op: 'add', path: `${env}/-`, value: { name: 'NEW', value: 'env-value' } },
        { op: 'replace', path: '/spec/template/spec/containers/0/image', value: 'example/web:9' },
      ],
      'json-patch+json',
    ],
    ['PATCH', `${JOBS}/web`, { options: [{ env: listEnv('env-value') }] }, 'merge-patch+json'],
    ['POST', PODS, buildPod(listEnv('env-value'))],
    ['PATCH', `${PODS}/web`, buildPod(listEnv('new-env-value')), 'strategic-merge-patch+json'],
    ...[
      { PASSWORD: 'env-value' },
      ['PASSWORD=env-value'],
      [{ value: 'env-value' }],
      [{ name: 'PASSWORD', value: 918273 }],
    ].flatMap((malformed) => [
      ['POST', PODS, buildPod(malformed)] as [string, string, unknown],
      ...PATCH_TYPES.map((type): [string, string, unknown, string] => [
        'PATCH',
        `${PODS}/web`,
        buildPod(malformed),
        type,
      ]),
    ]),
    ...listOtherRequests(),
  ];
}

/** Returns what a real API server logs at this level for requests with secrets, and for requests that imitate them. */
export async function recordSecrets(level: string): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'secrets-'));
  const auditPolicyFile = join(folder, 'policy.yaml');
  const rules = [{ level, verbs: ['create', 'update', 'patch', 'get'], namespaces: ['default'] }];
  const policy = {
    apiVersion: 'audit.k8s.io/v1',
    kind: 'Policy',
    omitStages: ['RequestReceived', 'ResponseStarted'],
    rules,
  };
  writeFileSync(auditPolicyFile, JSON.stringify(policy));
  const server = await startControlPlane({ auditPolicyFile });
  const api = await apiFromKubeconfig(server.kubeconfig);
  try {
    await api.create(SECRETS, secret({ password: STORED }));
    await api.create('/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
    await addValidation(api);
    for (const [method, path, body, type = 'json'] of listWrites()) {
      const query = `fieldManager=probe${type.startsWith('apply') ? '&force=true' : ''}`;
      await api.raw(method, `${path}${path.includes('?') ? '&' : '?'}${query}`, {
        ...(body !== undefined && { body: JSON.stringify(body) }),
        contentType: `application/${type}`,
      });
    }
    for (;;) {
      const lines = readFileSync(server.logs.audit, 'utf8').match(/^.*fieldManager=probe.*\n/gm) ?? [];
      if (lines.length === listWrites().length) return lines.map((line) => line.trimEnd());
      await api.raw('GET', '/readyz');
    }
  } finally {
    api.close();
    await server.stop();
    rmSync(folder, { recursive: true });
  }
}

/** Asserts that the secrets are gone, and that each request, its user and its result have stayed. */
export function assertRedacted(before: readonly string[], after: readonly string[], keepsEnv: boolean): void {
  const summarize = (line: string) =>
    [['auditID'], ['user'], ['objectRef'], ['responseStatus', 'code'], ['responseStatus', 'reason']].map(
      (path) => dig(JSON.parse(line), ...path),
    );
  assert.deepEqual(after.map(summarize), before.map(summarize));
  const [was, is] = [before.join('\n'), after.join('\n')];
  assert.match(was, SECRET_VALUE);
  assert.match(was, ENV_VALUE);
  assert.doesNotMatch(is, SECRET_VALUE);
  assert.equal(
    is.search(ENV_VALUE) >= 0,
    keepsEnv,
    after.find((line) => ENV_VALUE.test(line)),
  );
  for (const kept of [...CAUSES, ...EVIDENCE.filter((each) => was.includes(each))])
    assert.ok(is.includes(kept), kept);
  for (const [index, line] of after.entries()) {
    const event: unknown = JSON.parse(line);
    const isChanged = !isDeepStrictEqual(event, JSON.parse(before[index]!));
    assert.equal(dig(event, 'annotations', 'auditpolicy.dev/redacted') === 'true', isChanged, line);
    // A policy that records the body of a ConfigMap or a custom resource has asked for that.
    assert.doesNotMatch(JSON.stringify({ ...(event as object), requestObject: undefined }), /quoted-value/);
  }
  assert.match(was, /quoted-value/);
  if (!is.includes('requestObject')) return;
  for (const kept of EVIDENCE) assert.ok(is.includes(kept), kept);
  assert.match(is, /example\/web:9/);
  const job = dig(JSON.parse(after.find((line) => line.includes('"code":201'))!), 'requestObject');
  const applied = Object.values(dig(job, 'metadata', 'annotations') as object)[0] as string;
  for (const each of [job, JSON.parse(applied)]) {
    const pod = JSON.stringify(dig(each, 'spec', 'template', 'spec'));
    for (const kept of ['PASSWORD', 'spring.password', 'spec.nodeName', 'example/web:7', '"value":"1"'])
      assert.ok(pod.includes(kept), kept);
  }
}
