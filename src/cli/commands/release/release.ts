import type { Command } from 'commander';
import { CLUSTER_DEPLOYMENTS } from '../../../api/kinds.ts';
import { ANNOTATION_DEFAULT, configMapName } from '../../../api/names.ts';
import type { Observed } from '../../../operator/plan/types.ts';
import { count } from '../../../text/format.ts';
import { addOperatorOptions, type OperatorOptions } from '../../fleet/read/operator.ts';
import {
  forEachLimit,
  readFleet,
  requireKind,
  listSelectedKeys,
  CLUSTERS_HINT,
  type Fleet,
} from '../../fleet/read/read-fleet.ts';
import { suggestOtherNamespaces } from '../../fleet/state/selection.ts';
import {
  addScopeOptions,
  resolveNamespace,
  withSession,
  type ScopeOptions,
  type Session,
} from '../../fleet/read/session.ts';
import { createDurationOption, parseCount } from '../../input/options.ts';
import { EXIT, UsageError, type ExitCode, type Finish, type Io } from '../../io.ts';
import { CROSS, INFO_MARK, printableLine, TICK } from '../../output/terminal.ts';
import { confirm, formatKey, describeOrphans, formatPreview, requireStoppedOperator } from './preflight.ts';
import { planRelease, Releaser } from './release-cluster.ts';

interface Options extends ScopeOptions, OperatorOptions {
  all?: boolean;
  yes?: boolean;
  dryRun?: boolean;
  operatorStopped?: boolean;
  timeout: number;
  maxConcurrentChanges: number;
}

const help = (name: string) => `
Examples:
  $ ${name} release -n fleet edge-1 --dry-run
  $ kubectl -n audit-policy-system scale deployment/audit-policy-operator \\
      --replicas=0
  $ ${name} release --all -A

Removes the policy from the HelmRelease, Cluster or control plane, waits for the
update, and deletes the ConfigMap. The API servers then stop auditing, unless an
injected control plane has a policy of its own.
Stop the operator first, or it will restore the policies. The command
does not start while an operator is running, unless the clusters are paused or
reference no policy. After a failed update, no further clusters are started.
It is safe to interrupt the command and run it again. Clusters managed by KCM
are not changed; see "Remove a policy" in "${name} docs kcm".
A cluster must opt out before you clear its spec.auditPolicy. Annotate it with
${ANNOTATION_DEFAULT}=false.
Exit code: 0 all clusters are released, 1 some are not, 2 usage error, a failed
precondition, or the management cluster cannot be read.`;

const POLL_MS = 1000;

export function addRelease(program: Command, io: Io, finish: Finish): void {
  addOperatorOptions(
    addScopeOptions(
      program
        .command('release')
        .description('Remove the audit policies from clusters. This replaces their control-plane nodes.')
        .argument('[clusters...]', 'release these clusters')
        .option('--all', 'release all clusters in the namespace, or in all namespaces with -A')
        .option('--dry-run', 'only print the changes')
        .option('-y, --yes', 'do not ask for confirmation'),
    )
      .addOption(
        createDurationOption(
          '--timeout <duration>',
          'wait at most this long for the update of each cluster',
          '30m',
        ),
      )
      .option(
        '--max-concurrent-changes <count>',
        'change at most this many clusters at a time',
        parseCount(1),
        10,
      )
      .option('--operator-stopped', 'assume that no operator is running if you are not allowed to check'),
  )
    .addHelpText('after', help(io.programName))
    .action(async (names: string[], options: Options) => {
      if ((options.all === true) === names.length > 0)
        throw new UsageError(
          `${names.length === 0 ? 'no clusters given' : 'both names and --all given'}. Specify the clusters, or use --all.`,
        );
      finish(await withSession(options, io, (session) => release(session, names, options, io)));
    });
}

async function release(
  session: Session,
  names: readonly string[],
  options: Options,
  io: Io,
): Promise<ExitCode> {
  const namespace = resolveNamespace(options, session);
  const fleet = await readFleet(session, { namespace });
  requireKind(fleet, CLUSTER_DEPLOYMENTS, CLUSTERS_HINT);
  // Skip orphaned ConfigMaps when a selector is given, because the labels of a deleted ClusterDeployment are unknown.
  if (options.selector === undefined) for (const line of describeOrphans(fleet.cache, names)) io.out(line);
  const all = fleet.cache.deployments.list();
  const hint = await suggestOtherNamespaces(session, CLUSTER_DEPLOYMENTS, { ...options, namespace }, all);
  const clusters = await selectTargets(fleet, names, options, hint);
  const todo = clusters.filter((observed) => !isDone(observed)).sort(compareByProgress);
  for (const observed of clusters) {
    if (names.length > 0 && isDone(observed)) io.out(`${TICK} ${formatKey(observed)}: nothing to release\n`);
  }
  if (todo.length === 0) {
    io.out(`Nothing to release on ${count(clusters.length, 'cluster')}.\n`);
    io.err(hint);
    return EXIT.ok;
  }
  io.out(formatPreview(todo));
  if (options.dryRun === true) return EXIT.ok;
  await requireStoppedOperator(session, todo, options);
  if (options.yes !== true) await confirm('Release these clusters?', io);
  return await releaseAll(fleet, todo, options, io);
}

async function selectTargets(
  fleet: Fleet,
  names: readonly string[],
  { selector }: Options,
  hint: string,
): Promise<Observed[]> {
  const { cache, namespace, session } = fleet;
  if (cache.isReferencePruned)
    throw new UsageError('the ClusterDeployment CRD drops spec.auditPolicy (KCM before 1.10): upgrade KCM.');
  const keys = await listSelectedKeys(session, CLUSTER_DEPLOYMENTS, namespace, selector);
  const all = cache.deployments.list().filter(({ key }) => keys === undefined || keys.has(key));
  const missing = names.filter((name) => !all.some((deployment) => deployment.name === name));
  if (missing.length > 0) throw new UsageError(`cluster not found: ${missing.join(', ')}. ${hint}`.trimEnd());
  const named = all.filter(({ name }) => names.length === 0 || names.includes(name));
  return fleet.observe(named.map(({ key }) => key).sort(), { withNodes: true });
}

function isDone(observed: Observed): boolean {
  return planRelease(observed).type === 'done';
}

/** Sorts partially released clusters first, because their rollouts are already in progress. */
function compareByProgress(a: Observed, b: Observed): number {
  const isUntouched = ({ deployment, target }: Observed) =>
    target?.policyRef?.name === configMapName(deployment.name) ? 1 : 0;
  return isUntouched(a) - isUntouched(b);
}

async function releaseAll(
  fleet: Fleet,
  todo: readonly Observed[],
  { maxConcurrentChanges, timeout }: Options,
  io: Io,
): Promise<ExitCode> {
  const print = (mark: string, key: string, text: string) =>
    io.out(`${mark} ${printableLine(key)}: ${printableLine(text)}\n`);
  const releaser = new Releaser({
    fleet,
    timeoutMs: timeout,
    pollMs: POLL_MS,
    onProgress: (key, text) => print(INFO_MARK, key, text),
    signal: io.stopSignal(),
  });
  let isHalted = false;
  let released = 0;
  let started = 0;
  await forEachLimit(todo, maxConcurrentChanges, async ({ deployment: { key } }) => {
    if (isHalted) return;
    started += 1;
    const { isReleased, isFatal, message } = await releaser.release(key);
    if (isReleased) released += 1;
    isHalted ||= isFatal;
    print(isReleased ? TICK : CROSS, key, message);
  });
  const rest = todo.length - started;
  io.out(`${count(released, 'cluster')} released, ${started - released} not\n`);
  if (rest > 0)
    io.out(`${count(rest, 'cluster')} not started because of the failure. Run this again to continue.\n`);
  return released === todo.length ? EXIT.ok : EXIT.problems;
}
