import { RELEASE } from '../test/support/chart.ts';
import { eventually } from '../test/support/eventually.ts';
import {
  buildControlPlane,
  INJECTED,
  INJECTION_LABELS,
  kubeadmControlPlanes,
  startInjectionServer,
  type InjectionServer,
} from '../test/support/injection-server.ts';
import { buildBenchPolicies } from './fleet/policies.ts';
import { percentile } from './measure/percentile.ts';
import { readCpuSeconds } from './measure/usage.ts';

const RUNS = 5;
const WRITES_PER_RUN = 200;
const NAMES = ['injected', 'unlabelled'];
const getPath = (name?: string) => kubeadmControlPlanes('default', name);

/** Measures the API server's CPU time for an owner's write of a control plane, with the real CRD, before and after admission is removed. */
export async function benchAdmission(): Promise<string> {
  const site = await startInjectionServer();
  try {
    const { hash, yaml } = buildBenchPolicies(10)[4]!;
    const annotations = { [INJECTED]: `${hash} ${Buffer.from(yaml).toString('base64')}` };
    await site.admin.create(getPath(), buildControlPlane('unlabelled'));
    await site.admin.create(
      getPath(),
      buildControlPlane('injected', undefined, { labels: INJECTION_LABELS }),
    );
    await site.operator.mergePatch(
      getPath('injected'),
      { metadata: { annotations } },
      { fieldManager: RELEASE },
    );
    const admitted = await measureWrites(site);
    for (const kind of ['mutating', 'validating'])
      await site.admin.delete(`/apis/admissionregistration.k8s.io/v1/${kind}admissionpolicybindings`);
    // The API server unloads each policy a moment later. Until then, it denies this patch or puts the files back.
    await eventually(async () => {
      const patch = { spec: { kubeadmConfigSpec: null } };
      const { spec } = await site.admin.mergePatch(getPath('injected'), patch, { dryRun: true });
      if (spec?.kubeadmConfigSpec) throw new Error('the mutation still applies');
    });
    const bare = await measureWrites(site);
    return NAMES.map(
      (name, index) =>
        `one write of an ${name} control plane: ${admitted[index]} ms of the API server's CPU, and ${bare[index]} ms without admission\n`,
    ).join('');
  } finally {
    await site.stop();
  }
}

/** Returns the median milliseconds per write, for each control plane. */
async function measureWrites({ admin, server }: InjectionServer): Promise<string[]> {
  const pid = server.pids().apiserver!;
  const medians = [];
  for (const name of NAMES) {
    const times = [];
    for (let run = 0; run < RUNS; run++) {
      const before = await readCpuSeconds(pid);
      for (let write = 0; write < WRITES_PER_RUN; write++)
        await admin.mergePatch(getPath(name), { spec: { replicas: write % 2 ? 3 : 5 } });
      times.push((((await readCpuSeconds(pid)) - before) * 1000) / WRITES_PER_RUN);
    }
    medians.push(percentile(times, 50).toFixed(1));
  }
  return medians;
}
