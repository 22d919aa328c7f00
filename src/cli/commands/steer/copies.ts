import { CLUSTER_AUDIT_POLICIES } from '../../../api/kinds.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import { readClusterAuditPolicy } from '../../../operator/plan/objects/audit-policy.ts';
import { getPropagation } from '../../../operator/plan/status/policy-status.ts';
import type { Io } from '../../io.ts';
import { wrap } from '../../output/wrap.ts';
import type { Subject } from './subject.ts';

/** Returns undefined if the policy is invalid. */
export function getCurrentHash({ raw }: Subject): string | undefined {
  return readClusterAuditPolicy(raw).content.accepted?.hash;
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
    readClusterAuditPolicy(raw),
  ).catch((error: unknown) => {
    if (!isKubeError(error)) throw error;
    io.err(
      wrap('note: the policies of other namespaces could not be listed, and may deliver the same revision.'),
    );
    return cache.policies.list();
  });
  const own = new Set(subjects.map(({ key }) => key));
  const others = policies.filter(
    (policy) => !own.has(policy.key) && (verb === 'undo' || getPropagation(policy) !== 'Hold'),
  );
  for (const hash of new Set(subjects.flatMap((subject) => getCurrentHash(subject) ?? []))) {
    const keys = others.filter(({ content }) => content.accepted?.hash === hash).map(({ key }) => key);
    if (keys.length > 0)
      io.err(
        wrap(
          `warning: other policies still deliver hash ${hash}: ${keys.sort().join(', ')}. Run "${verb}" for them too, with -A for all policies of one name.`,
        ),
      );
  }
}
