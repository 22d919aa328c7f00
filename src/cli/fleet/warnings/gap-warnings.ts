import { formatGapIds, selectUnaccepted } from '../../../analysis/lint/enforcement/acceptance.ts';
import { findContradiction } from '../../../analysis/lint/enforcement/contradiction.ts';
import { explainGaps, formatAcceptedRules } from '../../../analysis/lint/enforcement/describe.ts';
import { findGaps, type Gap } from '../../../analysis/lint/enforcement/search.ts';
import { ANNOTATION_ACCEPTED_GAPS } from '../../../api/names.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import type { KcmLocation } from '../../../operator/controllers/policy/copies.ts';
import type { AuditPolicy } from '../../../policy/types.ts';
import { count, formatList } from '../../../text/format.ts';
import { wrap } from '../../output/wrap.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { listStoredPolicies, type StoredPolicy } from '../read/stored-policies.ts';

const MAX_WARNINGS = 10;
const UNDECIDED = 'the policy is too large to rule out that it records credentials. Merge or remove rules';

/**
 * Formats the warnings about the policies that these clusters reference. An API error becomes a warning too, so that it cannot change an
 * exit code.
 * @param namespace undefined means all namespaces
 */
export async function formatGapWarnings(
  client: KubeClient,
  clusters: readonly ClusterState[],
  namespace: string | undefined,
  kcm: KcmLocation,
): Promise<string> {
  const keys = new Set(
    clusters.flatMap((each) => (each.policy ? `${each.namespace}/${each.policy.name}` : [])),
  );
  if (keys.size === 0) return '';
  const format = (warning: string) => wrap(`warning: ${warning}.`, '  ');
  try {
    const policies = await listStoredPolicies(client, namespace === undefined ? [] : [namespace], kcm);
    const warnings = warnAboutGaps(policies.filter(({ key }) => keys.has(key)));
    const more = warnings.splice(MAX_WARNINGS).length;
    if (more > 0)
      warnings.push(`${count(more, 'more problem')} with policies. Run "kubectl audit-policy check"`);
    return warnings.map(format).join('');
  } catch (error) {
    if (!isKubeError(error)) throw error;
    if (error.code === 'NotFound') return '';
    return format(`cannot check whether a policy records nothing or records credentials: ${error.message}`);
  }
}

/** Warns about policies that record nothing or record credentials, unless that is accepted. Equal problems share one warning. */
export function warnAboutGaps(policies: readonly StoredPolicy[]): string[] {
  const problems = [...Map.groupBy(policies, ({ content }) => content.accepted?.sha256).values()].flatMap(
    (same) => {
      const policy = same[0]?.content.accepted?.policy;
      if (policy === undefined) return [];
      const describe = analyzeContent(policy);
      return same.flatMap((stored) => describe(stored).map((message) => ({ key: stored.key, message })));
    },
  );
  return [...Map.groupBy(problems, ({ message }) => message)]
    .map(
      ([message, group]) =>
        `ClusterAuditPolicy ${formatList(group.map(({ key }) => key).sort())}: ${message}`,
    )
    .sort();
}

/** Searches once, and returns a function that describes the problems of each policy with this content. */
function analyzeContent(policy: AuditPolicy): (stored: StoredPolicy) => string[] {
  const contradiction = findContradiction(policy);
  if (contradiction !== undefined) return () => [`the policy records nothing: ${contradiction}`];
  const { gaps, isUndecided } = findGaps(policy);
  return ({ acceptedGaps, source }) => {
    const open = selectUnaccepted(gaps, acceptedGaps).filter(({ kind }) => kind !== 'dropped');
    if (open.length === 0) return isUndecided ? [UNDECIDED] : [];
    return [`${explainGaps(open)} ${explainAcceptance(open, source)}`];
  };
}

function explainAcceptance(gaps: readonly Gap[], source: StoredPolicy['source']): string {
  if (source?.state === 'forbidden')
    return `The source ${source.key} may accept this, but you have no permission to read it. Ask an administrator`;
  if (source?.state === 'missing')
    return `Only the source ${source.key} can accept this, and it does not exist`;
  return `If this is deliberate, add "${formatGapIds(gaps)}" to the annotation ${ANNOTATION_ACCEPTED_GAPS}${source ? ` of the source ${source.key}` : ''}${formatAcceptedRules(gaps)}`;
}
