import { generateAuditLog } from '../../../../../bench/simulate/cluster/audit-log.ts';
import { OTHER } from '../../../../../src/logs/simulate/model/actors.ts';
import { createActivityLabels } from '../../../../../src/logs/simulate/evaluate/groups.ts';
import { limitSimulation } from '../../../../../src/logs/simulate/evaluate/limits.ts';
import { sumVolumes } from '../../../../../src/logs/simulate/model/outcome.ts';
import { createRandom } from '../../../../support/random.ts';
import { event, policyWithRules, simulatePlan, simulate, readTestLog } from '../events.ts';

const at = (minutes: number) => ({ requestReceivedTimestamp: new Date(minutes * 60_000).toISOString() });

test('the line cache gives the same result as parsing when any single byte of a line is changed', () => {
  const draw = createRandom(1);
  const drawBelow = (limit: number): number => Math.floor(draw() * limit);
  const originals = [...generateAuditLog(0.5, true)]
    .filter((line) => line.length < 3000)
    .filter((_, index) => index % 150 === 0);
  const mutateLine = (line: string, place: number): string =>
    line.slice(0, place) + '0179af"\\x-:,'.charAt(drawBelow(12)) + line.slice(place + 1);
  const lines = originals.flatMap((line) => [
    // A line is cached the fourth time it is seen.
    ...Array<string>(4).fill(line),
    ...Array.from({ length: 40 }, () => mutateLine(line, drawBelow(line.length))),
  ]);
  const plan = { policies: [{ ...policyWithRules({ level: 'RequestResponse' }), omitManagedFields: true }] };
  const known = simulate(lines, plan);
  expect(known.log.recorded.events).toBeGreaterThan(originals.length);
  // A line padded with spaces parses to the same event, but is never cached.
  const parsed = simulate(
    lines.map((line) => `${line} `).map((line) => ` ${line}`),
    plan,
  );
  expect(known.policies).toEqual(parsed.policies);
  expect(known.log.duplicates).toBe(parsed.log.duplicates);
});

test.each([10, 700])(
  "with %d namespaces, the request table's totals match the log, and the table still includes a single delete request",
  (size) => {
    const lines = Array.from({ length: size }, (_, n) =>
      ['pods', 'services'].map((resource) =>
        event({
          user: { username: `system:serviceaccount:pr-${n}:app` },
          requestURI: `/api/v1/namespaces/pr-${n}/${resource}/app`,
          objectRef: undefined,
          ...at(n),
        }),
      ),
    ).flat();
    lines.splice(size, 0, event({ verb: 'delete', user: { username: 'system:serviceaccount:a:thief' } }));
    const plan = {
      policies: [policyWithRules({ level: 'None', namespaces: ['pr-7'] }, { level: 'Metadata' })],
    };
    const log = readTestLog(lines, plan, 1000);
    expect(log.table.rows.length).toBeLessThanOrEqual(1000);
    expect(log.table.isExact(policyWithRules({ level: 'None', namespaces: ['pr-8'] }))).toBe(
      lines.length < 1000,
    );
    const result = simulatePlan(log, plan);
    expect(sumVolumes(result.log.activities.map(({ seen }) => seen))).toEqual(result.log.recorded);
    expect(result.policies[0]?.rules.map(({ seen }) => seen.events)).toEqual([2, lines.length - 2, 0]);
    expect(limitSimulation(result).log.activities.map(({ who }) => who)).toContain(
      'system:serviceaccount:a:thief',
    );
  },
);

test('when some accounts are grouped as "other", the label shows the number of accounts as a lower bound and starts with a named account', () => {
  const { who } = createActivityLabels({ activities: [] });
  const named = (...names: string[]) =>
    who(names.map((name) => ({ who: name, verb: 'get', resource: 'pods' })));
  expect(named(OTHER, 'a', 'b')).toBe('a and at least 2 more');
  expect(named('a', 'b')).toBe('a and 1 more');
  expect(named(OTHER)).toBe(OTHER);
});

test("each API server's rate is measured over the period that its log covers, and the busiest server determines retention", () => {
  const over = (from: number) =>
    Array.from({ length: 100 }, (_, n) => event(at(from + (n * (1440 - from)) / 99)));
  const log = readTestLog({ 'cp-0/audit.log': over(1380), 'cp-1/audit.log': over(0) });
  const { perDay, retentionDays = 0 } = simulatePlan(
    log,
    { policies: [] },
    { limits: { maxSize: 1, maxBackup: 1 } },
  ).log;
  expect(perDay?.events).toBeCloseTo(2500);
  expect((retentionDays * (perDay?.bytes ?? 0) * 0.96) / 2 ** 21).toBeCloseTo(1, 1);
});

test.each([
  ['dora', { user: { username: 'admin', extra: { sessionName: ['dora'] } } }],
  ['dora', { user: { username: 'admin', extra: { arn: ['arn:aws:sts::1:assumed-role/ops/dora'] } } }],
  ['dora', { annotations: { 'authentication.openshift.io/username': 'dora' } }],
  [undefined, { user: { username: 'system:node:a', extra: { sessionName: ['i-0abc'] } } }],
])('simulate identifies %s as the human user in an event with %j', (person, fields) => {
  expect(simulate([event(fields)]).log.activities.map((activity) => activity.person)).toEqual([person]);
});
