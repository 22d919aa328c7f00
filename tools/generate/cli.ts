import { Command } from 'commander';
import { addConnectionOptions } from '../../src/cli/fleet/read/session.ts';
import { EXIT, type Io } from '../../src/cli/io.ts';
import { HELP_GROUPS, loadCommands, MIN_HELP_COLUMNS } from '../../src/cli/program.ts';
import { code, page, table } from './markdown.ts';

const NAME = 'audit-policy-operator';

/** The width in columns. It does not depend on the terminal. */
const WIDTH = 80;

const EXIT_CODES: Record<keyof typeof EXIT, string> = {
  ok: 'Done, and nothing is wrong. `manager`: stopped by SIGINT or SIGTERM.',
  problems:
    'The input, or the management cluster, was read, and something is wrong, or not as it should be; it is named.',
  usage:
    'The command line, the kubeconfig or a file cannot be used, or the management cluster cannot be read; the message says which and why.',
  bug: 'A fault of the program itself: please report it.',
};

/** Descriptions of the objects that `-o json` prints on a management cluster. Scripts rely on them. */
const OBJECTS: Readonly<Record<string, string>> = {
  'get policies':
    '{policies: [{namespace, name, ready, hash, sha256, rules, clusters, clustersInPlace, propagation, paused, message, rolledOut: {status, reason, message}}]}',
  'get clusters':
    '{clusters: [{namespace, name, mode: writer|observer|kcm|impossible, ok, ready: True|False|Unknown, state, message, kubernetesVersion, policy: {name, hash}, configMap: {name, hash}, helmRelease: {name, hash, rollOut: done|underWay|failed|suspended}, delivered, consumed: yes|no|unknown, rolledOut: yes|no|unknown, running: {confidence: confirmed|unconfirmed|changing|unknown, hash, from, to}, since, wave, canaryWave, acceptsAnyKind, kind, soaksUntil, isCanary, isUnreachable, mayBeSwitchedOff, obstacle: none|needsUser|consent|upgrade, logLoss: canShip|cannotShip, guard: {machine, pod, message}, expiredGuard, wait: {for, needsUser, until}, waitFacts: {hash, isRevisionSuspect, isUnaudited, hasStartedUnaudited}, changes: [{hash, state: rolling|done|applied|failed|notConsumed|stuck, since}], isExempt, history: [PERIOD]}]}',
  status:
    '{clusters, summary: {clusters, inPlace, others: {STATE: count}}, rollouts: [{namespace, policy, hash, clusters, done, wave, lastWave, heldUpBy: [{cluster, state}]}], halts: [{hash, since, policies: [{namespace, name}], broke: {namespace, name, error}, endsBy: repair|changeNow|removal, command, revertCommands}]}',
  'status --minimum':
    '{summary: {result: kept|unconfirmed|unknown|noPolicy|broken, clusters, kept, broken, noPolicy, unknown, unconfirmed}, demands: [{rule, reason, isWarning, result, kept, since, findings: [{result, clusters, message, cause: {policy, hash, rule, example}}]}], clusters: [{namespace, name, evidence: confirmed|unconfirmed|unknown|none|noLog, since, note, revisions: [{policy, hash}], periods: [PERIOD]}]}',
  verify:
    '{clusters: [{namespace, name, result: enforced|not enforced|unknown, reason, policy, hash, text, writtenAt, checkedAt, kubeconfig, server, method: flagz|pods, live, apiServers: [{startTime, auditPolicyFile, auditLogPath, auditWebhookConfigFile, result, reason}], shipping: {result: shipping|not shipping|unprotected|events lost|unknown, problems}}]}',
  'adopt --check':
    '{clusters: [{namespace, name, outlook, willRoll, policy, inPlace, wanted, reason, message, unread: [cluster|controlPlane|revisions]}], references: [{namespace, clusters, from, to, diff, leaks}], summary: {willRoll, byOutlook: {OUTLOOK: count}}}',
  check:
    '{ok, complete, findings: [{check, status: ok|failed|info, message, isWarning, unseen: matters|aside}], modes: {writer, observer, kcm, impossible}}',
  'diff OLD NEW':
    '{sameness: same|spelling|different, before: {title, file, hash, sha256, fingerprint, rules}, after, policy: [{field, removed, added}], rules: [{kind, before: {rule, line, text}, after, moved, fields}], requests: [{kind, before: {rule, line, level, stages, omitManagedFields}, after, witness: {text, request}}], undecided: [{before, after}]}',
  'diff -f':
    '{different, policies: [{namespace, name, state: same|spelling|different|new|unreadable, isRejected, hash, diff, leaks, reason}], references: [{as of adopt}], clusters: [{as of adopt, nodes, isRisky, isUnsupported, isFleetHidden, logLoss, schedule: {wave, soakSeconds, window: {isOpen, until}, needsConsent, isHalted, isRetry, awaitsTest}, proof: {state: passed|awaitsTest|stalls|unknown, canaryWave}}], warnings, assumesDefaults, summary: {willRoll, atRisk}}',
};

/** Cluster states that are not condition reasons. */
const STATES: Readonly<Record<string, string>> = {
  Pending:
    'The operator has not written the policy yet, or has not updated the report that you read. If this persists, run `check`.',
  RollOutFailed:
    'The spelling of `RolloutFailed` in JSON and YAML. Tables use the spelling of the condition.',
  NoPolicy: 'The ClusterDeployment references no policy.',
  Clearing: 'It references no policy any more, and the values or the control-plane nodes still have one.',
  Cleared: 'The removal has ended. The ConfigMap is kept for a while.',
  ControlPlaneUnreadable:
    'Flux has applied the values, but you cannot read the control plane, and the operator has not confirmed the rollout or can no longer read it.',
  Deleting: 'The ClusterDeployment is being deleted.',
  Impossible: 'KCM is older than 1.10 and drops the reference.',
  NoClusterDeployment:
    'The Cluster has no ClusterDeployment, so nothing can reference a policy. The message has the steps that enrol it.',
};

const CONNECTION = /\n+Connection, as in kubectl.*/;
const COMMANDS = await loadCommands();

/** Generates docs/reference/cli.md. */
export function renderCliPage(): string {
  const { commands } = withCommands();
  return page(
    'Command line',
    "src/cli and its commands' own --help",
    `${code('audit-policy-operator COMMAND')}; the same program is the kubectl plugin ${code('kubectl audit-policy COMMAND')}.`,
    table(
      ['Commands', 'For'],
      [...Map.groupBy(commands, findGroup)].map(([group, members]) => [
        members.map((command) => `[${code(command.name())}](#${command.name()})`).join(', '),
        group.replace(':', ''),
      ]),
    ),
    '## Connection options',
    `These options of kubectl work with ${commands.flatMap((command) => (CONNECTION.test(renderHelp(command.name())) ? code(command.name()) : [])).join(', ')}. Every command has \`--help\`.`,
    table(
      ['Option', 'Purpose'],
      addConnectionOptions(new Command()).options.map(({ description, flags }) => [code(flags), description]),
    ),
    ...commands.map(
      (command) => `## ${command.name()}\n\n\`\`\`text\n${omitRepeats(renderHelp(command.name()))}\n\`\`\``,
    ),
    '## As a kubectl plugin',
    `kubectl finds the program by the name ${code('kubectl-audit_policy')} in the PATH, and asks ${code('kubectl_complete-audit_policy')} for completions: with kubectl's own completion switched on (${code('kubectl completion --help')}), bash, zsh and fish complete commands, options, choices, presets and names of clusters of ${code('kubectl audit-policy')}. npm installs both names.`,
    '## Output for scripts',
    `${code('-o json')} prints one of these objects, and ${code('-o yaml')} the same. New versions add fields, but do not rename or remove any. A value that does not exist is null. Rules count from 1. With ${code('--watch')} each item is an object of its own.`,
    table(
      ['Command', 'Object'],
      Object.entries(OBJECTS).map(([command, object]) => [code(command), code(object)]),
    ),
    `${code('state')} is ${code('InPlace')} if the cluster has its policy. Otherwise it is a reason of the [condition](conditions.md) or of the [report](reports.md), or one of these:`,
    table(
      ['State', 'Meaning'],
      Object.entries(STATES).map(([state, meaning]) => [code(state), meaning]),
    ),
    '`running` is the revision on the control-plane nodes, and is null if the cluster never had a policy. Its `hash` is set only after a finished rollout, and is `none` after a removal. While a rollout is unfinished or has failed, `confidence` is `changing`, `to` is its revision, and `from` is the previous revision if all nodes ran that.',
    'A `PERIOD` is `{from, until, endedBy, state, evidence, hashes}`, and an unknown time is null. Only a named cluster has `history`. `periods` needs `--since`, and adds a `result` to each.',
    "`helmRelease.dependencyError` has Flux's reason while [the `dependsOn` entry](flux-dependency.md) blocks the HelmRelease, and is otherwise absent.",
    'If the policy is [delivered through a ClusterClass](../cluster-class.md), `helmRelease` is null, and the key `cluster` has the same fields. If it is [injected](../injection.md), that key is `injection`.',
    'The mode is `writer` if the operator delivers the policy, `observer` if KCM does, and `kcm` if the operator [rolls it out through KCM](kcm.md#opt-in). Beside KCM, a user who may not list HelmReleases gets `status` from the ClusterDeployments and their reports. `halts` and `helmRelease.rollOut` are then null, and `--minimum` does not work.',
    `In ${code('rollouts')}, ${code('wave')} is null only when all clusters are done. ${code('heldUpBy')} names the clusters that have failed, need manual action or are changing, in this order. It has two more states: ${code('stuck')} after the deadline, and ${code('soaks')}.`,
    `${code('halts')} has every halt in the namespaces that were read, even if no cluster waits for it. With cluster names or a selector, it has only the halts of their policies. It is null if you may not read ControllerRevisions. ${code('broke')} is null if the namespace of the broken cluster was not read, or is deleted. A halt alone does not change the exit code.`,
    table(
      [code('endsBy'), 'When', code('command')],
      [
        [
          code('repair'),
          'The broken cluster still has the revision.',
          'Null. The halt ends when that cluster recovers.',
        ],
        [
          code('changeNow'),
          'Otherwise, if a cluster waits for the revision.',
          'Tries the revision on the first waiting cluster, regardless of its window and consent. Its success ends the halt.',
        ],
        [
          code('removal'),
          'Otherwise.',
          `Removes ${code('auditpolicy.dev/broke')} from the ControllerRevision, and ${code('auditpolicy.dev/canary')} if it names the broken cluster. That ends the halt and its copies in other namespaces.`,
        ],
      ],
    ),
    '## Exit codes',
    'The same for every command.',
    table(
      ['Code', 'When'],
      (Object.keys(EXIT_CODES) as (keyof typeof EXIT)[]).map((name) => [
        code(String(EXIT[name])),
        EXIT_CODES[name],
      ]),
    ),
  );
}

function findGroup(command: Command): string {
  const groups = Object.entries<readonly string[]>(HELP_GROUPS);
  return groups.find(([, names]) => names.includes(command.name()))?.[0] ?? 'Help';
}

function omitRepeats(help: string): string {
  return help
    .replace(CONNECTION, '')
    .replace(/\n +-h, --help .*/, '')
    .replace(/\n\nOptions:(?=\n\n|$)/, '');
}

/** Returns the output of `COMMAND --help`. */
function renderHelp(name: string): string {
  let text = '';
  const command = withCommands((chunk) => (text += chunk)).commands.find((each) => each.name() === name);
  command?.outputHelp();
  return text.trim();
}

function withCommands(write: (text: string) => void = () => undefined): Command {
  const program = new Command(NAME)
    .configureHelp({ helpWidth: WIDTH, minWidthToWrap: MIN_HELP_COLUMNS })
    .configureOutput({ writeOut: write, getOutHasColors: () => false });
  for (const add of COMMANDS) add(program, NO_IO, () => undefined);
  return program;
}

/** An Io without functions, because the help needs none of them. */
const NO_IO: Io = {
  programName: NAME,
  stdin: new ReadableStream<Uint8Array>(),
  out: () => undefined,
  err: () => undefined,
  env: {},
  stopSignal: () => new AbortController().signal,
};
