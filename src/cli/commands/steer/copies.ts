import { CLUSTER_AUDIT_POLICIES } from '../../../api/kinds.ts';
import { LABEL_KCM_MANAGED } from '../../../api/names.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import { getSourceKey } from '../../../operator/controllers/policy/copies.ts';
import { getPropagation, type ClusterAuditPolicy } from '../../../operator/plan/objects/audit-policy.ts';
import { inheritDelays } from '../../../operator/plan/objects/distribution.ts';
import { describeHold } from '../../../operator/plan/reports/cluster/messages.ts';
import { listNames } from '../../fleet/names.ts';
import { readPolicySources } from '../../fleet/read/policy-sources.ts';
import { UsageError, type Io } from '../../io.ts';
import { wrap } from '../../output/wrap.ts';
import type { Subject } from './subject.ts';

/** Reuses the content that the fleet has already validated. */
export function readPolicy({ fleet, raw }: Subject): ClusterAuditPolicy {
  return fleet.cache.readPolicy(raw);
}

/** Returns undefined if the policy is invalid. */
export function getCurrentHash(subject: Subject): string | undefined {
  return readPolicy(subject).content.accepted?.hash;
}

/** Names the other policies that have the same revision as one of the subjects. */
export async function warnAboutCopies(
  subjects: readonly Subject[],
  verb: 'hold' | 'undo',
  io: Io,
): Promise<void> {
  const [first] = subjects;
  if (first === undefined) return;
  const { cache, session } = first.fleet;
  const policies = await listAll(session.client, CLUSTER_AUDIT_POLICIES, {}, (raw) =>
    cache.readPolicy(raw),
  ).catch((error: unknown) => {
    if (!isKubeError(error)) throw error;
    io.err(
      wrap('note: the policies of other namespaces could not be listed, and may deliver the same revision.'),
    );
    return cache.policies.list();
  });
  const own = new Set(subjects.map(({ key }) => key));
  const held = new Set(policies.filter((policy) => getPropagation(policy) === 'Hold').map(({ key }) => key));
  const others = policies.filter(
    (policy) =>
      !own.has(policy.key) &&
      (verb === 'undo' || !(held.has(policy.key) || held.has(getSourceKey(cache, policy) ?? ''))),
  );
  for (const hash of new Set(subjects.flatMap((subject) => getCurrentHash(subject) ?? []))) {
    const keys = others.filter(({ content }) => content.accepted?.hash === hash).map(({ key }) => key);
    if (keys.length > 0)
      io.err(
        wrap(
          `warning: other policies still deliver revision ${hash}: ${keys.sort().join(', ')}. Run "${verb}" for them too, with -A for all policies of one name.`,
        ),
      );
  }
}

/** Policies of one name can have different owners, each with its own reason for a hold. */
export function requireSameRules(held: readonly Subject[]): void {
  const groups = [...Map.groupBy(held, getCurrentHash)].map(
    ([hash, policies]) => `${listNames(policies, true)} (${hash ? `revision ${hash}` : 'invalid'})`,
  );
  if (groups.length < 2) return;
  throw new UsageError(
    `no hold was ended, because -A matches by name, and these held policies have different rules: ${groups.sort().join('; ')}. If a revert is on its way, wait for it. Otherwise run "resume" with each namespace.`,
  );
}

/** Reports whether KCM has copied the policy into other namespaces. If the user cannot list those, it may have. */
export async function mayBeDistributed({
  fleet: { cache, session },
  name,
  namespace,
}: Subject): Promise<boolean> {
  if (!cache.kcmPresent || namespace !== cache.kcmNamespace) return false;
  const scope = { fieldSelector: `metadata.name=${name}`, labelSelector: `${LABEL_KCM_MANAGED}=true` };
  try {
    return (await listAll(session.client, CLUSTER_AUDIT_POLICIES, scope, () => true)).length > 0;
  } catch (error) {
    if (isKubeError(error, 'Forbidden')) return true;
    throw error;
  }
}

/**
 * Returns a check that throws a UsageError if KCM has copied a subject from a policy that is on hold. The sources are read once, for the
 * first copy, so they must be resumed before it.
 */
export function createSourceCheck(): (subject: Subject, io: Io) => Promise<void> {
  let reading: ReturnType<typeof readPolicySources> | undefined;
  return async (subject, io) => {
    const { cache, session } = subject.fleet;
    const copy = readPolicy(subject);
    const key = getSourceKey(cache, copy);
    if (key === undefined) return;
    const sources = await (reading ??= readPolicySources(session.client, cache.kcmNamespace).catch(
      (error: unknown) => {
        reading = undefined;
        throw error;
      },
    ));
    if (sources === undefined)
      io.err(wrap(`note: a hold of its source "${key}", which you cannot read, still applies.`));
    const policy = inheritDelays(copy, cache.kcmNamespace, sources?.get(key));
    if (policy.copiedFrom?.isHeld)
      throw new UsageError(`${subject.title}: still on hold. ${describeHold(policy)}`);
  };
}
