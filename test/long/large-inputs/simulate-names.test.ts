import { serialize } from 'node:v8';
import type { PolicyRule } from '../../../src/policy/types.ts';
import { limitSimulation } from '../../../src/logs/simulate/evaluate/limits.ts';
import {
  CATCH_ALL,
  event,
  policyWithRules,
  simulatePlan,
  readTestLog,
  urlEvent,
  type Json,
} from '../../unit/logs/simulate/events.ts';

const MB = 1e6;
const LONG = 'x'.repeat(300_000);
const DISTINCT = 100_000;

const PLAN = {
  policies: [CATCH_ALL, policyWithRules({ level: 'None', verbs: ['get'] }, { level: 'RequestResponse' })],
};

/** Returns an event with its own user, verb, resource, URL and stage. */
function buildHostileEvent(index: number): Json {
  const user = { username: `user-${index}`, groups: [`group-${index}`] };
  const time = new Date(Date.UTC(1970 + (index % 9000), index % 12, 1 + (index % 28))).toISOString();
  const fields = { user, verb: index % 2 === 0 ? 'get' : `verb-${index}`, requestReceivedTimestamp: time };
  if (index % 3 === 0) return urlEvent(`/url-${index}/a`, fields);
  return event({
    ...fields,
    stage: index % 3 === 1 ? 'ResponseComplete' : `stage-${index}`,
    requestURI: `/apis/group-${index}/v1/resource-${index}`,
  });
}

test('for a log with 100,000 users, the result size stays bounded and the totals stay exact', () => {
  const log = readTestLog(
    Array.from({ length: DISTINCT }, (_, index) => buildHostileEvent(index)),
    PLAN,
  );
  expect(log.table.rows.length).toBeLessThanOrEqual(20_000);
  const result = simulatePlan(log, PLAN);
  expect(JSON.stringify(limitSimulation(result)).length).toBeLessThan(3 * MB);
  expect(result.policies[0]?.rules[0]?.written.events).toBe(DISTINCT);
  expect(result.log.activities.reduce((sum, { seen }) => sum + seen.events, 0)).toBe(DISTINCT);
  expect(result.policies[0]?.timeline.bytes.length).toBeLessThanOrEqual(240);
}, 60_000);

test('300 KB names are truncated in the table and in the result', () => {
  const lines = Array.from({ length: 6 }, (_, index) => {
    const name = `${index}${LONG}`;
    const user = { username: name, groups: [name, ...Array.from({ length: 30 }, () => 'group')] };
    return [
      event({ user, verb: name }),
      urlEvent(`/${name}`, { user }),
      event({
        user,
        verb: `verb-${index}`,
        requestURI: `/apis/${name}/${name}/namespaces/${name}/${name}/${name}/${name}`,
      }),
      event({ user, stage: name, requestReceivedTimestamp: name }),
    ];
  }).flat();
  const log = readTestLog(lines, PLAN);
  const result = simulatePlan(log, PLAN);
  expect(result.log).toMatchObject({ recorded: { events: 24 }, problems: { count: 0 } });
  expect(result.comparisons[0]?.changes).toHaveLength(6);
  expect(serialize(log.table.rows).length).toBeLessThan(2 * MB);
  expect(JSON.stringify(limitSimulation(result)).length).toBeLessThan(2 * MB);
});

test('the table and the result stay bounded for a policy with ten thousand rules', () => {
  const rules = Array.from(
    { length: 10_000 },
    (_, index) => ({ level: 'Request' as const, users: [`user-${index}`] }) satisfies PolicyRule,
  );
  const plan = { policies: [policyWithRules(...rules)] };
  const log = readTestLog(
    Array.from({ length: 3000 }, (_, index) => buildHostileEvent(index)),
    plan,
  );
  expect(serialize(log.table.rows).length).toBeLessThan(20 * MB);
  const result = simulatePlan(log, plan);
  expect(JSON.stringify(limitSimulation(result)).length).toBeLessThan(10 * MB);
  expect(result.policies[0]?.rules.filter(({ isDead }) => !isDead)).toHaveLength(3000);
}, 60_000);
