import type { Command } from 'commander';
import { getString } from '../../../api/json.ts';
import { CLUSTER_AUDIT_POLICIES, CONTROLLER_REVISIONS } from '../../../api/kinds.ts';
import { LABEL_HASH, POLICY_KEY, revisionName } from '../../../api/names.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { observe } from '../../../operator/controllers/cluster/observe.ts';
import { joinSentences } from '../../../operator/plan/messages.ts';
import { readClusterAuditPolicy } from '../../../operator/plan/objects/audit-policy.ts';
import { readObjectMeta } from '../../../operator/plan/objects/object-meta.ts';
import { readRolloutRecord } from '../../../operator/plan/state/record.ts';
import { findRevisionState } from '../../../operator/plan/status/halts.ts';
import { getPropagation } from '../../../operator/plan/status/policy-status.ts';
import { readPolicyFile } from '../../../policy/content.ts';
import { sha256Hex } from '../../../policy/hash.ts';
import type { AuditPolicy } from '../../../policy/types.ts';
import { formatList } from '../../../text/format.ts';
import { describeReferenceFields } from '../../fleet/overlay.ts';
import { addAssumedVersionOption, type AssumedVersionOption } from '../../input/options.ts';
import { UsageError, type Io } from '../../io.ts';
import { buildPolicyPatch } from '../../output/policy-manifest.ts';
import { wrap } from '../../output/wrap.ts';
import { diffInputs, formatFleetDiff } from '../diff/fleet.ts';
import { confirm } from '../release/preflight.ts';
import { findGitOpsOwner } from './gitops.ts';
import { findPreviousRevisions, type History } from './previous.ts';
import {
  addSubject,
  createClient,
  formatCommand,
  parseHash,
  withSubject,
  type Subject,
  type SubjectOptions,
} from './subject.ts';

interface Options extends SubjectOptions, AssumedVersionOption {
  to?: string;
  dryRun?: boolean;
  yes?: boolean;
}

/** The prefix `kubectl` lets Flux take over these fields if the policy later moves to Git. */
const FIELD_MANAGER = 'kubectl-audit-policy';

const help = (name: string) => `
Examples:
  $ ${name} undo -n fleet baseline --dry-run
  $ ${name} undo -n fleet baseline --to da099788

Shows what changes, as "diff" does, and replaces spec.policy with a stored
revision. Asks for confirmation only in a terminal. The previous revision is the
last one, other than the current one, whose rollout finished on the policy's
clusters and that is not halted. If the clusters disagree, choose with --to.
"status CLUSTER" lists a cluster's revisions. Nothing is changed if Flux or
Argo CD manages the policy, if it is immutable, or if it is edited meanwhile.
Exit code: 0 success, 2 usage error, or the revision was not restored.`;

export function addUndo(program: Command, io: Io): void {
  addSubject(
    addAssumedVersionOption(
      program.command('undo').description('Restore the previous revision of a policy.'),
    ),
    'policy',
    'revert this ClusterAuditPolicy',
  )
    .option('--to <hash>', 'restore this stored revision (default: the previous revision)', parseHash)
    .option('--dry-run', 'only print the changes')
    .option('-y, --yes', 'do not ask for confirmation')
    .addHelpText('after', help(io.programName))
    .action((name: string, options: Options) =>
      withSubject(CLUSTER_AUDIT_POLICIES, name, options, io, (subject) => undo(subject, options, io)),
    );
}

async function undo(subject: Subject, options: Options, io: Io): Promise<void> {
  const { fleet, name, namespace, raw, title } = subject;
  requireEditable(subject);
  const policy = readClusterAuditPolicy(raw);
  const current = policy.content.accepted?.hash;
  const hash = options.to ?? choosePrevious(subject, current);
  if (hash === current) {
    io.out(wrap(`${title} already has hash ${hash}.`));
    return;
  }
  const { text, content } = await readRevision(subject, hash);
  const input = { name: 'stored revision', text, isNamed: true };
  io.out(
    formatFleetDiff(await diffInputs(fleet.session, [input], { ...options, namespace, names: [name] }, io)),
  );
  if (isHalted(subject, hash))
    io.err(wrap(`warning: hash ${hash} is halted, because it broke a cluster. The halt still applies.`));
  if (options.dryRun === true) {
    io.out(wrap(`${title} would be restored to hash ${hash} (dry run).`));
    return;
  }
  if (io.isInteractive === true && options.yes !== true) await confirm(`Restore hash ${hash}?`, io);
  await writePolicy(subject, content);
  const hold =
    getPropagation(policy) === 'Hold'
      ? `The policy is on hold. To roll out the revert, run ${formatCommand('resume', subject)}.`
      : undefined;
  io.out(wrap(joinSentences(`${title} is restored to hash ${hash}.`, hold)));
}

function requireEditable({ fleet, key, raw, title }: Subject): void {
  const owner = findGitOpsOwner(raw);
  if (fleet.cache.crd(CLUSTER_AUDIT_POLICIES)?.isSpecImmutable === true)
    throw new UsageError(
      `${title}: its spec is immutable. Reference the earlier policy in ${describeReferenceFields(fleet.cache, key)} of each ClusterDeployment${owner === undefined ? '' : ', in Git'}. If that policy was deleted, create it again first.`,
    );
  if (owner !== undefined)
    throw new UsageError(
      `${title}: ${owner} manages it, and would restore the edit. Revert the edit in Git. If that owner no longer exists, remove its tracking annotation or label from the policy first.`,
    );
  if (fleet.unreadable.includes(CONTROLLER_REVISIONS.plural))
    throw new UsageError(
      `${title}: you cannot read its stored revisions. Ask for permission to get and list ${CONTROLLER_REVISIONS.plural}.`,
    );
}

function choosePrevious(subject: Subject, current: string | undefined): string {
  const { generation, title } = subject;
  const previous = findPreviousRevisions(readHistories(subject), current, (hash) => isHalted(subject, hash));
  const [first, second] = previous.keys();
  if (first === undefined)
    throw new UsageError(
      `${title}: no previous revision. Its clusters have run no other revision, or only halted ones. Edit the policy, or choose a stored revision with --to.`,
    );
  const choices = formatList([...previous].map(([hash, clusters]) => `${hash} (${formatList(clusters)})`));
  // The history does not record from which policy a revision came.
  if (generation === 1)
    throw new UsageError(
      `${title}: it has not been edited since it was created. Before it, its clusters ran ${choices}. Reference their earlier policy, or choose a revision with --to.`,
    );
  if (second !== undefined)
    throw new UsageError(
      `${title}: the previous revision is ambiguous, because its clusters last ran ${choices}. Choose one with --to.`,
    );
  return first;
}

/** Leaves out the clusters that reference the policy but still run another policy. */
function readHistories({ fleet: { cache, session }, key, name }: Subject): History[] {
  return cache.deployments.byIndex('policy', key).flatMap((deployment) => {
    const observed = observe(cache, deployment.key, session.clock.now());
    const record = observed?.configMap?.policy === name ? readRolloutRecord(observed) : undefined;
    return record ? [{ cluster: deployment.name, entries: [record, ...record.earlier] }] : [];
  });
}

function isHalted({ fleet, namespace }: Subject, hash: string): boolean {
  return (
    findRevisionState(hash, fleet.cache.revisions.byIndex('annotatedInNamespace', namespace)).halt !==
    undefined
  );
}

async function readRevision(
  { fleet, namespace, title }: Subject,
  hash: string,
): Promise<{ text: string; content: AuditPolicy }> {
  const sha256 = fleet.cache.listStoredRevisions(namespace).find((stored) => stored.startsWith(hash));
  if (sha256 === undefined)
    throw new UsageError(
      `${title}: hash ${hash} is not stored in namespace "${namespace}". List the stored revisions with "kubectl get controllerrevisions -n ${namespace} -l ${LABEL_HASH} -L ${LABEL_HASH}".`,
    );
  const name = revisionName(sha256);
  const raw = await fleet.session.client.get(CONTROLLER_REVISIONS, { namespace, name });
  const text = getString(raw, 'data', POLICY_KEY) ?? '';
  const content = sha256Hex(text) === sha256 ? readPolicyFile(text).accepted?.policy : undefined;
  if (content === undefined)
    throw new UsageError(
      `ControllerRevision "${name}": its content is invalid or does not match its hash. Restore the policy from your own copy.`,
    );
  return { text, content };
}

/** The patch tests the generation instead of the resourceVersion, because the status changes all the time during a rollout. */
async function writePolicy(subject: Subject, content: AuditPolicy): Promise<void> {
  const { generation, title, uid } = subject;
  const client = createClient(subject, FIELD_MANAGER);
  try {
    await client.jsonPatch(CLUSTER_AUDIT_POLICIES, subject, [
      { op: 'test', path: '/metadata/uid', value: uid },
      { op: 'test', path: '/metadata/generation', value: generation },
      ...buildPolicyPatch(content),
    ]);
  } catch (error) {
    // The API server does not say that a test has failed.
    if (!isKubeError(error, 'Invalid')) throw error;
    const latest = readObjectMeta(await client.get(CLUSTER_AUDIT_POLICIES, subject));
    if (latest.uid === uid && latest.generation === generation) throw error;
    throw new UsageError(`${title}: it was edited meanwhile, so nothing was changed. Run the command again.`);
  }
}
