import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { logPath } from '../../control-plane/daemon.ts';
import type { ControlPlane } from '../../control-plane/start.ts';
import { type Api, apiFromKubeconfig } from '../../support/api.ts';
import { ChartNode } from '../../support/chart-node.ts';
import { NAMESPACE, RELEASE } from '../../support/chart.ts';
import { type ChartServer, serveChart } from '../../support/flux-charts.ts';
import { startHelmController } from '../../support/flux-controller.ts';
import { installCrdFiles } from '../../support/install-crds.ts';
import { buildQuickProgram } from '../../support/operator-process.ts';
import { Reader } from '../../support/reader.ts';
import { until } from '../gitops/management.ts';
import { History, startAuditedControlPlane } from '../history.ts';
import { fetchCrds } from '../kcm/management.ts';
import { Application } from './application.ts';
import { startArgo } from './programs.ts';

/** A management cluster with Argo CD, helm-controller and control-plane providers. */
export interface Management {
  readonly api: Api;
  readonly history: History;
  readonly clusterChart: ChartServer;
  readonly operator: Application;
  readonly fleet: Application;
  /** Runs a shell command, checks its exit code, and returns its output on one line. */
  readonly run: (command: string, code?: number) => Promise<string>;
}

/** @param startProviders returns a function that stops the providers */
export async function startManagement(
  dir: string,
  cleanup: AsyncDisposableStack,
  startProviders: (api: Api, controlPlane: ControlPlane) => Promise<() => Promise<void>>,
): Promise<Management> {
  const keep = <T extends { stop(): Promise<void> }>(program: T): T =>
    cleanup.adopt(program, () => program.stop());
  const controlPlane = keep(await startAuditedControlPlane({ dataDir: dir }));
  const api = cleanup.adopt(await apiFromKubeconfig(controlPlane.kubeconfig), (client) => client.close());
  await installCrdFiles(api, await fetchCrds());
  cleanup.defer(await startProviders(api, controlPlane));
  keep(await startHelmController(controlPlane));
  await startArgo(api, controlPlane, cleanup);
  const program = cleanup.adopt(buildQuickProgram(), (built) => built.remove());
  const node = keep(new ChartNode(api, program, 500));
  cleanup.defer(() => writeFileSync(logPath(dir, 'operator'), node.operator?.out ?? ''));
  const reader = keep(await Reader.start(controlPlane.kubeconfig));
  return {
    api,
    history: new History(controlPlane.logs.audit),
    clusterChart: cleanup.adopt(await serveChart('charts/cluster-templates/k0smotron'), (chart) =>
      chart.close(),
    ),
    operator: new Application(api, dir, 'operator'),
    fleet: new Application(api, dir, 'application'),
    async run(command, expected = 0) {
      const { code, out } = await reader.run(command);
      assert.equal(code, expected, `${command}\n${out}`);
      return out.replaceAll(/\s+/g, ' ');
    },
  };
}

export function setValues({ operator }: Management, valuesObject: object): Promise<void> {
  return operator.configure({ source: { helm: { valuesObject } } });
}

/** Installs the chart, and waits until its check Job has passed. */
export async function installOperator(m: Management, values: object): Promise<void> {
  const { api, operator } = m;
  operator.repository.copyFromProject(`charts/${RELEASE}`, `charts/${RELEASE}`);
  await operator.create();
  await setValues(m, values);
  // ChartNode routes the webhooks to loopback, which self-healing would undo.
  await operator.configure({
    ignoreDifferences: [
      { kind: 'Service', jsonPointers: ['/spec/type'] },
      {
        group: 'admissionregistration.k8s.io',
        kind: 'ValidatingWebhookConfiguration',
        jqPathExpressions: ['.webhooks[].clientConfig.service.port'],
      },
    ],
  });
  await operator.commit();
  // The disruption controller does not run, but Argo CD waits for its condition.
  const condition = {
    type: 'DisruptionAllowed',
    status: 'True',
    reason: 'SufficientPods',
    message: '',
    lastTransitionTime: new Date().toISOString(),
  };
  await until(() =>
    api.patchStatus(`/apis/policy/v1/namespaces/${NAMESPACE}/poddisruptionbudgets/${RELEASE}`, {
      conditions: [condition],
    }),
  );
  // The installation can take several syncs. Until the last one has ended, Argo CD may reset the port that ChartNode has set.
  await operator.waitForStatus('sync.status', /Synced/);
  await operator.waitForStatus('operationState.phase', /Succeeded/);
  await operator.waitForStatus('health.status', /Healthy/);
}

/** Commits a mistake, syncs it with Force, and reverts it. Argo CD allows Force only with client-side apply. */
export async function forceMistake(
  m: Management,
  denial: RegExp,
  ...edit: Parameters<Application['repository']['edit']>
): Promise<void> {
  const { fleet } = m;
  const readUids = () =>
    m.run(
      'kubectl get clusterdeployments,clusterauditpolicies,helmreleases -n fleet -o custom-columns=:metadata.uid,:metadata.deletionTimestamp',
    );
  const before = await readUids();
  await fleet.configure({ syncPolicy: null });
  assert.match(await fleet.sync({}), /^Succeeded/);
  fleet.repository.edit(...edit);
  const commit = await fleet.commit();
  const result = await fleet.sync({ syncStrategy: { hook: { force: true } } });
  assert.equal(await readUids(), before);
  assert.match(result, denial);
  fleet.repository.git('revert', '--no-commit', commit);
  await fleet.commit();
  await fleet.configure({ syncPolicy: fleet.example.spec?.syncPolicy });
  await fleet.push();
}
