import { renderReport, type PolicyText } from '../../../src/logs/report/report.ts';
import type { Simulation } from '../../../src/logs/simulate/model/result.ts';
import { simulation } from '../../support/simulation.ts';

const ABOUT = { program: 'audit-policy-operator 0.1.0', atMs: Date.UTC(2026, 10, 24, 9, 12) };
const NO_TEXT: PolicyText = { text: '', ruleLines: [], findings: [] };

/** Returns a simulation of a policy with many rules, with the maximum number and length of names. */
function buildHugeSimulation(rules: number, name: string): Simulation {
  const { log, policies, comparisons } = simulation();
  const [policy] = policies;
  const [rule] = policy?.rules.slice(2) ?? [];
  const [cell] = policy?.cells ?? [];
  const [comparison] = comparisons;
  if (!policy || !rule || !cell || !comparison) throw new Error('the simulation has changed');
  const counts = Array.from({ length: 10 }, () => ({ name, events: 1, bytes: 1 }));
  const activities = Array.from({ length: 500 }, (_, index) => {
    const seen = { events: 1, bytes: index };
    const who = `${index}${name}`;
    return {
      who,
      requester: 'person' as const,
      verb: name,
      resource: name,
      seen,
      written: seen,
      evidence: 0,
      rules: [],
    };
  });
  const many = {
    ...policy,
    title: name,
    rules: Array.from({ length: rules }, (_, index) => ({
      ...rule,
      rule: index,
      topUsers: counts,
      topResources: counts,
      unknown: Array.from({ length: 6 }, () => ({ reason: 'bodies' as const, message: name })),
    })),
    activities,
    cells: Array.from({ length: 400 }, (_, index) => ({
      ...cell,
      verb: `${index % 50}${name}`,
      resource: `${index}${name}`,
    })),
  };
  return {
    log: { ...log, activities, files: Array.from({ length: 5000 }, () => name) },
    policies: Array.from({ length: 20 }, () => many),
    comparisons: Array.from({ length: 19 }, (_, index) => ({
      ...comparison,
      to: index + 1,
      changes: Array.from({ length: 1000 }, () => comparison.changes[0] ?? failOnChange()),
      detections: Array.from({ length: 1000 }, () => ({
        name,
        before: 'sees' as const,
        after: 'blind' as const,
        witness: name,
        requestsBefore: 1,
        requestsAfter: 0,
      })),
    })),
  };
}

function failOnChange(): never {
  throw new Error('the simulation has changed');
}

test('the report for twenty policies with ten thousand rules each stays below 10 million characters', () => {
  const quote = '"'.repeat(200);
  const text: PolicyText = {
    text: Array.from({ length: 10_000 }, () => `- level: None # ${quote}`).join('\n'),
    ruleLines: Array.from({ length: 10_000 }, (_, index) => index + 1),
    findings: [],
  };
  const page = renderReport(buildHugeSimulation(10_000, quote), Array<PolicyText>(20).fill(text), ABOUT);
  expect(page.length).toBeLessThan(10_000_000);
  expect(page).toContain('and 9,900 more rules');
  expect(page).toContain('and 14 more policies');
});

test('the report for one policy with ten thousand rules stays below 2 million characters', () => {
  const { policies, ...rest } = buildHugeSimulation(
    10_000,
    'system:serviceaccount:kube-system:generic-garbage-collector',
  );
  const page = renderReport({ ...rest, policies: policies.slice(0, 1), comparisons: [] }, [NO_TEXT], ABOUT);
  expect(page.length).toBeLessThan(2_000_000);
});
