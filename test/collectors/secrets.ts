import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startControlPlane } from '../control-plane/start.ts';
import { apiFromKubeconfig } from '../support/api.ts';
import { dig } from '../support/json.ts';

const SECRETS = '/api/v1/namespaces/default/secrets';
const JOBS = '/apis/batch/v1/namespaces/default/jobs';
const PODS = '/api/v1/namespaces/default/pods';
/** Base64 of "stored-value". */
const STORED = 'c3RvcmVkLXZhbHVl';
export const SECRET_VALUE = new RegExp(`${STORED}|typed-value`);
export const ENV_VALUE = /env-value|\b918273\b/;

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

function listWrites(): [method: string, path: string, body: unknown, type?: string][] {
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
  ];
}

/** Returns what a real API server logs at this level for rejected writes of a Secret, and for writes of a Job and a Pod with env. */
export async function recordSecrets(level: string): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'secrets-'));
  const auditPolicyFile = join(folder, 'policy.yaml');
  const rules = [{ level, verbs: ['create', 'update', 'patch'], namespaces: ['default'] }];
  const policy = { apiVersion: 'audit.k8s.io/v1', kind: 'Policy', omitStages: ['RequestReceived'], rules };
  writeFileSync(auditPolicyFile, JSON.stringify(policy));
  const server = await startControlPlane({ auditPolicyFile });
  const api = await apiFromKubeconfig(server.kubeconfig);
  try {
    await api.create(SECRETS, secret({ password: STORED }));
    await api.create('/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
    for (const [method, path, body, type = 'json'] of listWrites())
      await api.raw(method, path, {
        body: JSON.stringify(body),
        query: { fieldManager: 'probe', ...(type.startsWith('apply') && { force: 'true' }) },
        contentType: `application/${type}`,
      });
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
  assert.equal(is.search(ENV_VALUE) >= 0, keepsEnv, is);
  if (!is.includes('requestObject')) return;
  assert.match(is, /example\/web:9/);
  const job = dig(JSON.parse(after.find((line) => line.includes('"code":201'))!), 'requestObject');
  const applied = Object.values(dig(job, 'metadata', 'annotations') as object)[0] as string;
  for (const each of [job, JSON.parse(applied)]) {
    const pod = JSON.stringify(dig(each, 'spec', 'template', 'spec'));
    for (const kept of ['PASSWORD', 'spring.password', 'spec.nodeName', 'example/web:7', '"value":"1"'])
      assert.ok(pod.includes(kept), kept);
  }
}
