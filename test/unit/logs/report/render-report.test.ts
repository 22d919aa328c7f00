import { createHash } from 'node:crypto';
import { renderReport, type PolicyText } from '../../../../src/logs/report/report.ts';
import type { LogSummary, Simulation } from '../../../../src/logs/simulate/model/result.ts';
import { hostileSimulation, policyTexts, withNames, simulation } from '../../../support/simulation.ts';

const ABOUT = { program: 'audit-policy-operator 0.1.0', atMs: Date.UTC(2026, 10, 24, 9, 12) };
const NO_TEXT: PolicyText = { text: '', ruleLines: [], findings: [] };

function render(changed: Partial<Simulation> = {}, texts = policyTexts()): string {
  return renderReport({ ...simulation(), ...changed }, texts, ABOUT);
}

/** Returns the text that a reader sees, without markup. */
function extractText(page: string): string {
  return page
    .replace(/<style>[\s\S]*?<\/style>/, '')
    .replaceAll('<wbr />', '')
    .replace(/<[^>]*>/g, ' ')
    .replace(/&#(\d+);/g, (_, code) => String.fromCharCode(Number(code)))
    .replace(/\s+/g, ' ');
}

/** Returns the page for the first policies, without a comparison. */
function renderFirstPolicies(policies: number, log: Partial<LogSummary> = {}): string {
  const whole = simulation();
  const first = whole.policies.slice(0, policies);
  const texts = policyTexts().slice(0, policies);
  return extractText(render({ log: { ...whole.log, ...log }, policies: first, comparisons: [] }, texts));
}

test('the page has no script, and its policy allows only its own style', () => {
  const page = render();
  const [, style = ''] = /<style>([\s\S]*?)<\/style>/.exec(page) ?? [];
  const hash = createHash('sha256').update(style).digest('base64');
  expect(page).toContain(`content="default-src &#39;none&#39;; style-src &#39;sha256-${hash}&#39;;`);
  expect(page).not.toMatch(/<script|\b(?:src|href)="(?!#)|url\(|@import|\bon[a-z]+="|\bstyle="/);
});

test('names that contain HTML add no element to the page', () => {
  // Long names have `<wbr />` where a line may break.
  const listTags = (page: string): string[] =>
    page.replaceAll('<wbr />', '').match(/<\/?[a-z][a-z0-9]*/g) ?? [];
  const honest = renderReport(
    withNames((count) => `name-${count}`),
    policyTexts(),
    ABOUT,
  );
  const hostile = renderReport(hostileSimulation(), policyTexts(), ABOUT);
  expect(listTags(hostile)).toEqual(listTags(honest));
  expect(hostile).not.toMatch(/[\u2028\u2029\u202e\0\r]/);
  expect(extractText(hostile)).toContain('<img src=x onerror="window.hurt=1">');
});

test('a missing policy text is an error', () => {
  expect(() => render({}, [NO_TEXT])).toThrow('2 policies were simulated, but there are 1 texts');
});

describe('the headline', () => {
  test('for a comparison: the difference, its uncertainty, its price and the lost requests', () => {
    expect(extractText(render())).toMatch(
      /next\.yaml writes ≈ 1\.16 GB per day less than now\.yaml, 73 %, if 214 bodies of unknown size are as large as usual Saves about 17\.\d\d a month at 0\.50 per GB An investigation would miss [\d,]+ requests, and 1 of Falco's rules sees less\./,
    );
    expect(render()).toMatch(/<h1>next\.yaml writes <strong>[^<]*<\/strong>[^<]*unknown size[^<]*<\/h1>/);
  });

  test('for a larger policy: the added size', () => {
    const [comparison] = simulation().comparisons;
    if (comparison === undefined) throw new Error('nothing compared');
    const more = { bytes: -2e9, share: -0.5, perDayBytes: -1e9, isEstimated: false };
    const saving = { ...comparison.saving, ...more, usualBodies: { from: 0, to: 0 } };
    expect(extractText(render({ comparisons: [{ ...comparison, saving }] }))).toContain(
      'next.yaml writes 1 GB per day more than now.yaml, 50 %',
    );
  });

  test('for a policy that may write more or less: the range, without a price', () => {
    const comparisons = simulation().comparisons.map((one) => ({
      ...one,
      saving: { ...one.saving, bytes: 2e8, perDayBytes: 2e8, lowBytes: -1e9, highBytes: 5e8 },
    }));
    const text = extractText(render({ comparisons }));
    expect(text).toMatch(
      /next\.yaml writes between ≈ 1 GB per day more and ≈ 500 MB per day less than now\.yaml, depending on the size of 214 bodies An investigation/,
    );
  });

  test('for a policy that writes nothing: that, and not that it saves all', () => {
    const nothing = { events: 0, bytes: 0, lowBytes: 0, highBytes: 0 };
    const [now, next] = simulation().policies;
    if (now === undefined || next === undefined) throw new Error('nothing compared');
    const silent = { ...next, title: 'none.yaml', written: nothing, estimated: nothing };
    expect(extractText(render({ policies: [now, silent] }))).toMatch(
      /none\.yaml writes nothing .* would miss/,
    );

    const [comparison] = simulation().comparisons;
    if (comparison === undefined) throw new Error('nothing compared');
    const all = { ...comparison, to: 2, saving: { ...comparison.saving, lowBytes: 1e12 } };
    const texts = [...policyTexts(), NO_TEXT];
    const page = render({ policies: [now, next, silent], comparisons: [comparison, all] }, texts);
    expect(page).toContain('<h1>next.yaml writes');
  });

  test('for one policy: its size and the size of the log', () => {
    expect(renderFirstPolicies(1)).toMatch(
      /now\.yaml writes 1\.59 GB per day .* the log as recorded 1\.59 GB per day/,
    );
  });

  test('without a policy: the growth of the log, which is no lower bound', () => {
    const unknown = { recordedWith: undefined } as unknown as Partial<LogSummary>;
    expect(renderFirstPolicies(1, unknown)).toContain('All figures are lower bounds');
    expect(renderFirstPolicies(0, unknown)).not.toContain('All figures are lower bounds');
    expect(renderFirstPolicies(0)).toMatch(
      /The log grows by 1\.59 GB per day .* carol@example\.org < 0\.1 % 4 events/,
    );
  });
});

test('a policy that loses nothing: the page reports that an investigation would miss nothing', () => {
  const comparisons = simulation().comparisons.map((one) => ({ ...one, changes: [], detections: [] }));
  expect(extractText(render({ comparisons }))).toContain(
    'An investigation would miss nothing that is in this log.',
  );
});

test('each name is listed with its requests, and the policies that do not record them', () => {
  expect(extractText(render())).toMatch(
    /jane@example\.org 0\.1 % 1,864 events .* get pods\/exec not recorded by next\.yaml 38 .* patch pods 14 /,
  );
});

test('accounts are sorted by their total, and have their share', () => {
  expect(renderFirstPolicies(0)).toMatch(
    / ServiceAccounts system:\S+:kustomize-controller .* 14 % 131,614 events .* system:\S+:replicaset-controller .* 9\.1 % /,
  );
});

test('each diagram has the largest activities, and each rule its main activity', () => {
  const text = extractText(render());
  expect(text).toContain(' Control plane 44 % 38 % system:kube-controller-manager update leases 23 % ');
  expect(text).toContain(' rule 5 (line 24) None warning ci:deployer get deployments drops 104 MB ');
});

test("the table of Falco's rules has only rules that lose events; a note names the other rules", () => {
  const text = extractText(render());
  expect(text).not.toContain(' 0 → 0 ');
  expect(text).toContain('lose none of this log, but could on another day: EphemeralContainers Created.');
});

test('an incomplete list of names is marked as incomplete', () => {
  const { activities } = simulation().log;
  expect(renderFirstPolicies(0)).not.toContain('The list is not complete');
  expect(renderFirstPolicies(0, { activities: activities.slice(1) })).toContain(
    'The list is not complete: it has no names for 300,221 events.',
  );
});

test('the page warns of a short log and of gaps in the log', () => {
  const { fromMs = 0 } = simulation().log;
  expect(renderFirstPolicies(0, { toMs: fromMs + 3000 })).toContain(
    'Daily figures are extrapolated from 3 s',
  );
  expect(renderFirstPolicies(0, { covered: 0.4 })).toContain(
    'The log has gaps: no event in 60 % of its time',
  );
});

test('a log without timestamps has no figures per day', () => {
  const { log } = simulation();
  for (const key of ['fromMs', 'toMs', 'perDay']) Reflect.deleteProperty(log, key);
  const timeline = { ...log.timeline, bytes: [] };
  const text = extractText(render({ log: { ...log, timeline }, policies: [], comparisons: [] }, []));
  expect(text).toContain('The log has 1.59 GB');
  expect(text).toContain('The events have no timestamps');
  expect(text).not.toContain('per day,');
});

test('unknown numbers are not shown as NaN, undefined or null', () => {
  for (const text of [
    extractText(render()),
    renderFirstPolicies(1),
    renderFirstPolicies(0, { activities: [] }),
  ])
    expect(text).not.toMatch(/NaN|undefined|Infinity|\[object|null/);
});
