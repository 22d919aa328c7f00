// Deletes the admission policies for injection, and follows the guide's repair with the real Helm. The tests share one server.
import { CHART, NAMESPACE, RELEASE, set } from '../../support/chart.ts';
import { parseOutput, runOn } from '../../support/cli.ts';
import { eventually } from '../../support/eventually.ts';
import {
  buildControlPlane,
  INJECTED,
  INJECTION_LABELS,
  INJECTION_VALUES,
  kubeadmControlPlanes,
  startInjectionServer,
  type InjectionServer,
} from '../../support/injection-server.ts';
import { Reader, readSectionCommands } from '../../support/reader.ts';
import { runHelm } from '../../support/run-helm.ts';
import { ensureTools } from '../../tools/build.ts';

const GUIDE = 'docs/injection.md';
const PATH = kubeadmControlPlanes('default', 'a');
const GUARD = 'validatingadmissionpolicy,validatingadmissionpolicybinding';
const MUTATION = 'mutatingadmissionpolicy,mutatingadmissionpolicybinding';

let s: InjectionServer;
let reader: Reader;
let generation: number | undefined;

const sync = () =>
  s.admin.apply(
    PATH,
    buildControlPlane(
      'a',
      { files: [{ path: '/etc/motd', content: 'hello' }] },
      { labels: INJECTION_LABELS },
    ),
    { fieldManager: 'kustomize-controller', force: true },
  );
const run = async (command: string) => expect(await reader.run(command)).toMatchObject({ code: 0 });
const deleteAll = (kinds: string) =>
  run(`kubectl delete --wait=false ${kinds} -l app.kubernetes.io/name=${RELEASE}`);
const expectSyncDenied = () => eventually(() => expect(sync()).rejects.toMatchObject({ status: 403 }));

async function checkInjection(): Promise<unknown> {
  return parseOutput(await runOn(s.server.kubeconfig, ['check', '-o', 'json'])).findings;
}

async function repair(helm: 'helm' | 'helm3'): Promise<void> {
  const program = (await ensureTools())[helm];
  for (const command of readSectionCommands(GUIDE, 'Repair the admission policies'))
    await run(command.replaceAll('helm upgrade', `${program} upgrade`));
  expect((await eventually(sync)).metadata.generation).toBe(generation);
  const { out } = await reader.run(`kubectl get ${GUARD} ${RELEASE}-injection-v1 -o yaml`);
  expect(out).not.toContain('deletionTimestamp:');
  expect(out.match(/- auditpolicy.dev\/injection$/gm)).toHaveLength(2);
}

beforeAll(async () => {
  s = await startInjectionServer();
  reader = await Reader.start(s.server.kubeconfig);
  await sync();
  const patch = { metadata: { annotations: { [INJECTED]: '0123abcd cG9saWN5' } } };
  ({ generation } = (await s.operator.mergePatch(PATH, patch, { fieldManager: RELEASE })).metadata);
});
afterAll(async () => {
  await reader.stop();
  await s.stop();
});

test('deleting the guard and then the mutation changes no control plane, and check reports both', async () => {
  await deleteAll(GUARD);
  await run(`kubectl get ${GUARD} ${RELEASE}-injection-v1`);
  expect((await sync()).metadata.generation).toBe(generation);
  await s.release.upgrade(INJECTION_VALUES);
  expect(await checkInjection()).toContainEqual(
    expect.objectContaining({ check: 'injection', message: expect.stringContaining('finalizer') as unknown }),
  );

  await deleteAll(MUTATION);
  await expectSyncDenied();
  expect(await checkInjection()).toContainEqual(
    expect.objectContaining({ check: 'injection', status: 'failed' }),
  );
  await repair('helm');
});

test('after an uninstall, deleting all admission policies changes no control plane, and Helm 3 repairs them', async () => {
  await s.release.uninstall();
  await deleteAll(`${MUTATION},${GUARD}`);
  await expectSyncDenied();
  const install = ['install', RELEASE, CHART, '-n', NAMESPACE, '--no-hooks', ...set(INJECTION_VALUES)];
  await runHelm(install, s.server.kubeconfig, 'helm3');
  await repair('helm3');
});

test('the commands that remove injection also finish a deletion that is waiting', async () => {
  await s.admin.delete(PATH);
  await s.release.uninstall();
  await deleteAll(`${MUTATION},${GUARD}`);
  await reader.follow(GUIDE, 'Remove injection');
  expect((await reader.run(`kubectl get ${MUTATION},${GUARD} -o name`)).out).not.toContain(RELEASE);
});
