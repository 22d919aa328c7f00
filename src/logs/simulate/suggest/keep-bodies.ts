import { listCredentialKinds } from '../../../analysis/lint/sensitive.ts';
import { compileRule } from '../../../policy/evaluate.ts';
import { READS, WRITES } from '../../../policy/kubernetes-api.ts';
import { type AuditPolicy, type GroupResources, LEVELS, type PolicyRule } from '../../../policy/types.ts';
import { NODE_PREFIX, OTHER } from '../model/actors.ts';
import type { Row } from '../model/row.ts';

const hasBody = ({ isTruncated, sums }: Row): boolean =>
  isTruncated || sums.requestBody + sums.responseBody > 0;
const omitFirstEvent = (rule: PolicyRule): PolicyRule => ({ ...rule, omitStages: ['RequestReceived'] });
const listUnique = (names: readonly string[]): string[] => [...new Set(names)].sort();

/**
 * Returns a policy that records every request, and the kinds of bodies that these rows have, except credentials. Returns undefined if the
 * rows have no other bodies.
 */
export function inferBodyPolicy(all: readonly Row[]): AuditPolicy | undefined {
  const groups = listUnique(all.map(({ request }) => request.apiGroup)).map((group) => ({ group }));
  const kinds = listCredentialKinds({ rules: [{ level: 'None', resources: groups }] });
  const credentials = { level: 'Metadata', resources: kinds.flatMap(({ resources }) => resources) };
  const isCredential = compileRule(credentials);
  const rows = all.filter(({ request }) => request.isResourceRequest && !isCredential(request));
  const bodyRules = (['RequestResponse', 'Request'] as const).flatMap((level) =>
    [WRITES, READS].flatMap((names) => {
      const verbs: string[] = [...names];
      const resources = listResources(
        rows.filter(({ verb }) => verbs.includes(verb)),
        LEVELS.indexOf(level),
      );
      // The first event can be the only trace of a change (AP049), so it stays where the log has it.
      const byStage = Map.groupBy(resources, (entry) =>
        selectRows(rows, [{ level, verbs, resources: [entry] }]).some(
          ({ stage }) => stage === 'RequestReceived',
        ),
      );
      return [...byStage].map(([hasFirstEvent, entries]) => {
        const rule = { level, verbs, resources: entries };
        return hasFirstEvent ? rule : omitFirstEvent(rule);
      });
    }),
  );
  if (bodyRules.length === 0) return undefined;
  return {
    ...(rows.every(({ sums }) => sums.managedInRequest + sums.managedInResponse === 0) && {
      omitManagedFields: true,
    }),
    rules: [
      ...[credentials, ...exemptMachines(selectRows(rows, bodyRules))].map(omitFirstEvent),
      ...bodyRules,
      omitFirstEvent({ level: 'Metadata' }),
    ],
  };
}

function selectRows(rows: readonly Row[], rules: readonly PolicyRule[]): Row[] {
  const matchers = rules.map(compileRule);
  return rows.filter(({ request }) => matchers.some((matches) => matches(request)));
}

/** Lists the resources that have bodies at this level. A log shows few of a group's resources, so a uniform group is listed whole. */
function listResources(rows: readonly Row[], level: number): GroupResources[] {
  return [...Map.groupBy(rows, ({ request }) => request.apiGroup)].flatMap(([group, members]) => {
    const recorded = members.filter((row) => row.level === level && hasBody(row));
    if (recorded.length === 0 || group === OTHER) return [];
    if (group !== '' && members.every((row) => row.level >= level)) return [{ group }];
    return [{ group, resources: listNames(recorded) }];
  });
}

function listNames(rows: readonly Row[]): string[] {
  return listUnique(
    rows.map(({ request }) => [request.resource, request.subresource].filter(Boolean).join('/')),
  );
}

/** Keeps machines at Metadata if the log has only that level for them, so that the policy does not add their bodies. */
function exemptMachines(rows: readonly Row[]): PolicyRule[] {
  const accounts = Map.groupBy(rows, ({ request: { user } }) =>
    user?.startsWith(NODE_PREFIX) ? NODE_PREFIX : (user ?? OTHER),
  );
  const isPlain = ({ level, requester }: Row) => LEVELS[level] === 'Metadata' && requester !== 'person';
  const plain = [...accounts].filter(([name, own]) => !name.includes(OTHER) && own.every(isPlain));
  return [...Map.groupBy(plain, ([name]) => name === NODE_PREFIX)].map(([areNodes, members]) => {
    const byGroup = Map.groupBy(
      members.flatMap(([, own]) => own),
      ({ request }) => request.apiGroup,
    );
    return {
      level: 'Metadata',
      ...(areNodes ? { userGroups: ['system:nodes'] } : { users: members.map(([name]) => name).sort() }),
      resources: [...byGroup].map(([group, own]) => ({ group, resources: listNames(own) })),
    };
  });
}
