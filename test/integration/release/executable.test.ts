import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Agent, request } from 'undici';
import { writeCertificate } from '../../cluster-api/manager.ts';
import { findFreePorts } from '../../control-plane/ports.ts';
import { sharedApi, sharedOperatorKubeconfig } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { createNamespace } from '../../support/namespace.ts';

/** The program and Node.js in one executable. The tests start it as krew does: through a symlink, and without Node.js on the PATH. */
let folder: string;
let plugin: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'audit-policy-executable-'));
  const file = join(folder, 'audit-policy-operator');
  execFileSync('tools/release/executable.sh', [file], { stdio: 'ignore' });
  plugin = join(folder, 'kubectl-audit_policy');
  symlinkSync(file, plugin);
});
afterAll(() => rmSync(folder, { recursive: true }));

const run = (...args: string[]) => promisify(execFile)(plugin, args, { env: {}, cwd: folder });

test('the executable runs as a kubectl plugin without Node.js', async () => {
  const { stdout, stderr } = await run('--help');
  expect(stdout).toMatch(/^Usage: kubectl audit-policy /);
  expect(stderr).toBe('');
});

test('the executable caches its compiled code, and prints the same from that cache', async () => {
  const options = { env: { XDG_CACHE_HOME: join(folder, 'cache') } };
  const first = await promisify(execFile)(plugin, ['--help'], options);
  expect(readdirSync(join(folder, 'cache/audit-policy-operator/node'))).not.toEqual([]);
  expect(await promisify(execFile)(plugin, ['--help'], options)).toEqual(first);
});

test("manager runs from the executable, and its webhook's thread checks a policy", async () => {
  const [port] = await findFreePorts(1);
  const ca = Buffer.from(await writeCertificate(folder), 'base64');
  const namespace = await createNamespace(await sharedApi(), 'executable');
  const child = spawn(
    plugin,
    [
      'manager',
      `--kubeconfig=${sharedOperatorKubeconfig()}`,
      `--watch-namespace=${namespace}`,
      `--webhook-bind-address=127.0.0.1:${port!}`,
      `--webhook-cert-dir=${folder}`,
    ],
    { env: {}, stdio: 'ignore' },
  );
  const dispatcher = new Agent({ connect: { ca } });
  const kind = { group: 'k0rdent.mirantis.com', version: 'v1beta1', kind: 'ClusterAuditPolicy' };
  const object = {
    metadata: { name: 'p', namespace },
    spec: { policy: { rules: [{ level: 'Everything' }] } },
  };
  const body = JSON.stringify({
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    request: {
      uid: '1',
      kind,
      resource: { ...kind, resource: 'clusterauditpolicies' },
      operation: 'CREATE',
      name: 'p',
      namespace,
      object,
    },
  });
  try {
    await eventually(async () => {
      const response = await request(`https://127.0.0.1:${port!}/validate-clusterauditpolicy`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body,
        dispatcher,
      });
      expect(await response.body.text()).toMatch(/"allowed":false.*Everything/);
    });
  } finally {
    await dispatcher.close();
    if (child.kill()) await once(child, 'close');
  }
});
