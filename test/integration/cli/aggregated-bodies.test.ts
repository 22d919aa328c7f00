import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startControlPlane } from '../../control-plane/start.ts';
import { apiFromKubeconfig } from '../../support/api.ts';
import { createAuthority } from '../../support/certificates.ts';
import { eventually } from '../../support/eventually.ts';
import { sendJson, startServer } from '../../support/http-server.ts';
import { dig } from '../../support/json.ts';

const GROUP = 'metrics.k8s.io';
const PATH = `/apis/${GROUP}/v1beta1/nodes`;

test('the kube-apiserver audit log omits the response bodies of aggregated API servers', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'aggregated-'));
  const auditPolicyFile = join(folder, 'policy.yaml');
  await writeFile(
    auditPolicyFile,
    'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: RequestResponse}]\n',
  );
  const metrics = await startServer(
    (_, response) =>
      sendJson(response, 200, {
        kind: 'NodeMetricsList',
        apiVersion: `${GROUP}/v1beta1`,
        metadata: {},
        items: [],
      }),
    createAuthority('metrics').issue('metrics', ['127.0.0.1']),
  );
  const controlPlane = await startControlPlane({
    auditPolicyFile,
    extraArgs: ['--audit-log-mode=blocking-strict'],
  });
  try {
    const api = await apiFromKubeconfig(controlPlane.kubeconfig);
    await api.create('/api/v1/namespaces/default/services', {
      metadata: { name: 'metrics' },
      spec: { type: 'ExternalName', externalName: 'localhost' },
    });
    await api.create('/apis/apiregistration.k8s.io/v1/apiservices', {
      metadata: { name: `v1beta1.${GROUP}` },
      spec: {
        group: GROUP,
        version: 'v1beta1',
        groupPriorityMinimum: 100,
        versionPriority: 100,
        insecureSkipTLSVerify: true,
        service: { namespace: 'default', name: 'metrics', port: Number(metrics.url.port) },
      },
    });
    await eventually(async () => expect((await api.get(PATH)).kind).toBe('NodeMetricsList'));
    await api.get('/api/v1/nodes');
    api.close();
    await controlPlane.stopApiserver();
    const events = (await readFile(controlPlane.logs.audit, 'utf8'))
      .trim()
      .split('\n')
      .map((line): unknown => JSON.parse(line));
    const findCompletedEvents = (uri: string) =>
      events.filter(
        (event) =>
          dig(event, 'requestURI') === uri &&
          dig(event, 'stage') === 'ResponseComplete' &&
          dig(event, 'responseStatus', 'code') === 200,
      );
    expect(
      findCompletedEvents(PATH).map((event) => [dig(event, 'level'), dig(event, 'responseObject')]),
    ).toEqual([['RequestResponse', undefined]]);
    expect(findCompletedEvents('/api/v1/nodes').map((event) => dig(event, 'responseObject', 'kind'))).toEqual(
      ['NodeList'],
    );
  } finally {
    await controlPlane.stop();
    await metrics.close();
    await rm(folder, { recursive: true, force: true });
  }
});
