import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startControlPlane } from '../../control-plane/start.ts';
import type { AuditPolicy } from '../../../src/policy/types.ts';
import { renderPolicy } from '../../../src/policy/render/render.ts';
import { apiFromKubeconfig } from '../api.ts';
import { dig } from '../json.ts';
import { Day, belongsToStep } from './day.ts';
import { startKubelet } from './kubelet.ts';
import { USERS } from './users.ts';
import { runWorkload } from './workload.ts';
import { prepareWorld } from './world.ts';

/** A kube-apiserver's audit log for the recorded workload. */
export interface RecordedDay {
  /** The events of the workload's steps, one per line, without the line feed. */
  lines: readonly string[];
  /** The purpose and response status of each step. */
  steps: ReadonlyMap<string, { title: string; status: number }>;
  /** The number of events that the API server could not write, according to its own log. */
  unwritten: number;
}

/**
 * Runs the workload on a separate kube-apiserver that audits with this policy. The result omits the setup and the API server's own requests
 * (`system:apiserver`), because they differ between runs.
 */
export async function recordDay(policy: AuditPolicy): Promise<RecordedDay> {
  const rendered = renderPolicy(policy);
  if (!rendered.ok) throw new Error(rendered.error);
  const folder = await mkdtemp(join(tmpdir(), 'audit-log-'));
  const auditPolicyFile = join(folder, 'policy.yaml');
  await writeFile(auditPolicyFile, rendered.yaml);
  const kubelet = await startKubelet();
  const controlPlane = await startControlPlane({
    auditPolicyFile,
    users: Object.values(USERS),
    extraArgs: ['--audit-log-mode=blocking-strict'],
  });
  try {
    const api = await apiFromKubeconfig(controlPlane.kubeconfig);
    const day = new Day(controlPlane.url, api.ca);
    const cleanUp = await prepareWorld(api, kubelet);
    await runWorkload(day, api);
    day.close();
    api.close();
    await cleanUp();
    // The API server exits after it has written the last events of interrupted connections.
    await controlPlane.stopApiserver();
    const log = await readFile(controlPlane.logs.audit, 'utf8');
    const said = await readFile(controlPlane.logs.apiserver, 'utf8');
    return {
      lines: log
        .split('\n')
        .filter((line) => line !== '' && belongsToStep(dig(JSON.parse(line), 'userAgent'))),
      steps: day.steps,
      unwritten: said.split('\n').filter((line) => line.includes('Error in audit plugin')).length,
    };
  } finally {
    await controlPlane.stop();
    await kubelet.close();
    await rm(folder, { recursive: true, force: true });
  }
}
