import { Command } from 'commander';
import { once } from 'node:events';
import { join } from 'node:path';
import { ensureBundle } from './bundle.ts';
import { apply, NAMESPACE, readExamples } from './examples.ts';
import { seconds } from './layout.ts';
import { NotObserved, Play } from './play.ts';
import { follow } from './program.ts';
import { Stage } from './stage.ts';
import { SCENES } from './story.ts';
import { Terminal } from './terminal.ts';
import { prepareBinaries, showAuthoring } from './without-cluster.ts';

interface Options {
  keep: boolean;
  color: boolean;
}

const program = new Command('npm run demo --')
  .description(
    'Shows the operator at work on a small fleet, with a real kube-apiserver and etcd on loopback. It takes two minutes.',
  )
  .option(
    '--keep',
    'leave everything running at the end, print the KUBECONFIG line and wait for Ctrl-C',
    false,
  )
  .option('--no-color', 'no colours (NO_COLOR is respected as well)')
  .addHelpText(
    'after',
    '\nExample:\n  npm run demo -- --keep\n\nExit code: 0 all scenes passed, 1 one failed and is named, 130 interrupted.',
  );

/**
 * Runs the demo.
 * @returns the exit code
 */
async function main({ keep, color }: Options): Promise<number> {
  const stop = new AbortController();
  const started = performance.now();
  const terminal = new Terminal({ color, signal: stop.signal });
  const interrupted = listenToSignals(stop);
  let stage: Stage | undefined;
  let code = 0;
  try {
    terminal.heading(
      'audit-policy-operator',
      'Audit policies for a fleet of clusters, on a real API server.',
    );
    const hasShownExamples = await prepareBinaries(terminal, stop.signal);
    // The started processes end with this one, so an interrupted start need not be awaited.
    stage = await Promise.race([open(terminal), interrupted]);
    await playScenes(stage, terminal, stop.signal);
    if (!hasShownExamples) await showAuthoring(terminal, stop.signal);
    if (keep) await keepUp(stage, terminal, stop.signal);
  } catch (error) {
    code = stop.signal.aborted ? 130 : 1;
    if (code === 1) terminal.failure(await explain(error, stage));
    else terminal.note('Interrupted.');
  }
  try {
    await stage?.close();
    if (stage !== undefined) {
      const { dir } = stage.controlPlane;
      terminal.blank();
      terminal.good(`operator, kube-apiserver and etcd stopped, ${dir} removed`);
    }
  } catch (error) {
    terminal.failure(
      `not everything could be stopped: ${error instanceof Error ? error.message : String(error)}`,
    );
    code = 1;
  }
  if (code === 0) terminal.note(`That took ${seconds(performance.now() - started)} in all.`);
  terminal.blank();
  return code;
}

/** Adds the operator's log, which usually shows why an expected change is missing. */
async function explain(error: unknown, stage: Stage | undefined): Promise<string> {
  const message = error instanceof Error ? error.message : String(error);
  if (!(error instanceof NotObserved) || stage === undefined) return message;
  return `${message}\nThe operator's log ends:\n${await stage.operatorLog()}`;
}

async function open(terminal: Terminal): Promise<Stage> {
  return await terminal.step(
    () => 'starting kube-apiserver and etcd',
    () => Stage.open((line) => terminal.note(line)),
    ({ controlPlane: { version, url } }) => `kube-apiserver ${version} and etcd run at ${url}`,
  );
}

async function playScenes(stage: Stage, terminal: Terminal, signal: AbortSignal): Promise<void> {
  await terminal.step(
    () => 'installing CRDs',
    () => stage.install((line) => terminal.note(line)),
    (names) =>
      `${names.length} CRDs installed, and the operator's ServiceAccount with the permissions of config/rbac`,
  );
  if (await ensureBundle()) terminal.note('src was newer than the bundle, so the bundle was built again');
  const clusters = await readExamples('clusters.yaml');
  for (const manifest of [...(await readExamples('policies')), ...clusters]) await apply(stage.api, manifest);
  terminal.good(`examples/policies and examples/clusters.yaml applied to namespace ${NAMESPACE}`);
  stage.startFluxStandIn();
  terminal.note(
    "Flux does not run here. A stand-in writes helm-controller's status, and no chart is installed.",
  );
  terminal.note('Lines with $ kubectl show the command for what the demo sends.');
  terminal.note('This command runs all the time, and its rows stand below the changes:');
  const play = new Play(stage, terminal, clusters, signal);
  const command = `status -n ${NAMESPACE} --watch`;
  terminal.act(`audit-policy-operator ${command}`);
  const begun = Promise.withResolvers<undefined>();
  const pidFile = join(stage.controlPlane.dir, 'status.pid');
  const stopWatch = await follow(play.args(command), pidFile, (line) => {
    terminal.output([line]);
    begun.resolve(undefined);
  });
  try {
    await Promise.race([begun.promise, terminal.quiet()]);
    await terminal.quiet();
    for (const scene of SCENES) await scene(play);
  } finally {
    await stopWatch();
  }
}

/** Keeps everything running until Ctrl-C. If the operator ends meanwhile, the demo ends, too. */
async function keepUp(stage: Stage, terminal: Terminal, signal: AbortSignal): Promise<void> {
  terminal.blank();
  terminal.plain(`export KUBECONFIG=${stage.controlPlane.kubeconfig}`);
  terminal.blank();
  for (const command of [
    `kubectl get cld,cap,hr -n ${NAMESPACE}`,
    `kubectl describe cld cluster-name -n ${NAMESPACE}`,
    `kubectl get configmap cluster-name-audit-policy -n ${NAMESPACE} -o yaml`,
    `kubectl edit cap k0rdent-minimal -n ${NAMESPACE}`,
    `kubectl delete configmap cluster-name-audit-policy -n ${NAMESPACE}     # it comes back`,
  ])
    terminal.plain(`  ${command}`);
  terminal.blank();
  terminal.note('Everything runs until Ctrl-C.');
  while (!signal.aborted) {
    await stage.assertOperatorRuns();
    const tick = AbortSignal.any([signal, AbortSignal.timeout(1_000)]);
    if (!tick.aborted) await once(tick, 'abort');
  }
}

/**
 * Rejects at the first signal, and aborts `stop`. Ignores later signals, because the shell and npm may send the same
 * Ctrl-C twice.
 */
function listenToSignals(stop: AbortController): Promise<never> {
  const interrupted = new Promise<never>((_, reject) => {
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
      process.on(signal, () => {
        stop.abort(new Error(signal));
        reject(new Error(signal));
      });
    }
  });
  // Possibly nothing awaits this promise yet.
  interrupted.catch(() => undefined);
  return interrupted;
}

const code = await main(program.parse().opts<Options>());
process.exit(code);
