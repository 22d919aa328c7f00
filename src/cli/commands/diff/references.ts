import type { RequestChanges } from '../../../analysis/diff/changes.ts';
import { count } from '../../../text/format.ts';
import type { ChangedReference, ResolvedReference } from '../../fleet/forecast/overlay.ts';
import {
  changeToJson,
  compare,
  comparisonToJson,
  formatComparison,
  isLeak,
  formatLines,
  formatNewPolicy,
  listRecordedRequests,
  NO_RULES,
  toComparedPolicy,
  type PolicyComparison,
  type ComparedPolicy,
} from './comparison.ts';

/** A group of clusters in one namespace that have the same change to their policy reference. */
export interface ReferenceChange {
  namespace: string;
  clusters: readonly string[];
  field: string;
  from: ResolvedReference | undefined;
  to: ResolvedReference | undefined;
  /** Undefined unless both references resolve to a valid policy. */
  compared: PolicyComparison | undefined;
  after: ComparedPolicy | undefined;
  /** If the old policy is missing or invalid, every request that the new policy records counts as a change. */
  requests: RequestChanges;
}

/** Compares the old and new policy for each changed policy reference. Each distinct pair is compared only once. */
export function compareReferences(changes: readonly ChangedReference[]): ReferenceChange[] {
  const groups = Map.groupBy(changes, ({ namespace, field, from, to }) =>
    JSON.stringify([namespace, field, from?.name, to?.name]),
  );
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    const { namespace, field, from, to } = first;
    const [before, after] = [resolveComparedPolicy(namespace, from), resolveComparedPolicy(namespace, to)];
    const compared = before && after && compare(before, after);
    const requests = compared?.diff.requests ?? listRecordedRequests(after ?? NO_RULES);
    return { namespace, clusters: group.map(({ name }) => name), field, from, to, compared, after, requests };
  });
}

function resolveComparedPolicy(
  namespace: string,
  reference: ResolvedReference | undefined,
): ComparedPolicy | undefined {
  const accepted = reference?.policy?.content.accepted;
  if (reference === undefined || accepted === undefined) return undefined;
  if (reference.file) return toComparedPolicy(reference.file);
  return {
    ...NO_RULES,
    title: `${namespace}/${reference.name} as deployed`,
    policy: accepted.policy,
    accepted,
  };
}

const MAX_NAMES = 10;

export function formatNames(names: readonly string[]): string {
  return names.slice(0, MAX_NAMES).join(', ') + (names.length > MAX_NAMES ? ' …' : '');
}

/**
 * Prints each comparison once, below the namespaces whose references change in the same way.
 * @param kept the keys of the clusters that keep their policy without a reference
 */
export function formatReferenceChanges(
  changes: readonly ReferenceChange[],
  kept: ReadonlySet<string>,
): string[] {
  const groups = Map.groupBy(changes, ({ after, compared, from, to }, index) =>
    after && (compared ?? from === undefined)
      ? JSON.stringify([
          from?.name,
          to?.name,
          compared?.before.accepted?.sha256,
          after.accepted?.sha256,
          after.file,
        ])
      : index,
  );
  return [...groups.values()].map((group) => {
    const last = group.pop();
    return formatLines(group.map(formatHeading)) + (last ? formatReferenceChange(last, kept) : '');
  });
}

function formatHeading({ clusters, field, from, namespace, to }: ReferenceChange): string {
  return `${field} ${from?.name ?? '(none)'} → ${to?.name ?? '(none)'} in ${count(clusters.length, 'cluster')} of ${namespace}: ${formatNames(clusters)}`;
}

export function formatReferenceChange(change: ReferenceChange, kept?: ReadonlySet<string>): string {
  const { namespace, clusters, from, to, compared, after, requests } = change;
  const lines = [
    formatHeading(change),
    ...[from, to].flatMap(explainSkippedDiff),
    ...(to === undefined && !clusters.every((name) => kept?.has(`${namespace}/${name}`))
      ? ['no request is recorded any more']
      : []),
    ...(compared === undefined && after ? formatNewPolicy(after, requests) : []),
  ];
  const comparison = compared ? formatComparison(compared, { predictsRollout: false }) : '';
  return formatLines(lines) + comparison;
}

function explainSkippedDiff(reference: ResolvedReference | undefined): string[] {
  if (reference === undefined || reference.policy?.content.accepted) return [];
  const problem = reference.policy === undefined ? 'does not exist' : 'is invalid';
  return [`not compared, because ClusterAuditPolicy "${reference.name}" ${problem}`];
}

export function referenceToJson(change: ReferenceChange): object {
  const { namespace, clusters, from, to, compared, after = NO_RULES, requests } = change;
  return {
    namespace,
    clusters,
    from: from?.name ?? null,
    to: to?.name ?? null,
    diff: compared === undefined ? null : comparisonToJson(compared),
    leaks: requests.changes.filter(isLeak).map((leak) => changeToJson(leak, NO_RULES, after)),
  };
}
