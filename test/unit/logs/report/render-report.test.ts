import { createHash } from 'node:crypto';
import { renderReport, renderReportParts, type PolicyText } from '../../../../src/logs/report/report.ts';
import type { LogSummary, Simulation } from '../../../../src/logs/simulate/model/result.ts';
import { hostileSimulation, policyTexts, withNames, simulation } from '../../../support/simulation.ts';

const ABOUT = { program: 'audit-policy-operator 0.1.0', atMs: Date.UTC(2026, 10, 24, 9, 12) };
const NO_TEXT: PolicyText = { text: '', ruleLines: [], findings: [] };

function render(changed: Partial<Simulation> = {}, texts = policyTexts()): string {
  return renderReport({ ...simulation(), ...changed }, texts, ABOUT);
}

/** Returns the text that a reader sees, without markup. */
function stripMarkup(page: string): string {
  return page
    .replace(/<style>[\s\S]*?<\/style>/, '')
    .replaceAll('<wbr />', '')
    .replace(/<[^>]*>/g, ' ')
    .replace(/&#(\d+);/g, (_, code) => String.fromCharCode(Number(code)))
    .replace(/\s+/g, ' ');
}

/** Returns the report text for the first `policies` policies, without a comparison. */
function renderFirstPolicies(policies: number, log: Partial<LogSummary> = {}): string {
  const whole = simulation();
  const first = whole.policies.slice(0, policies);
  const texts = policyTexts().slice(0, policies);
  return stripMarkup(render({ log: { ...whole.log, ...log }, policies: first, comparisons: [] }, texts));
}

test("the HTML report does not contain any scripts, and its Content-Security-Policy allows only the report's stylesheet", () => {
  const page = render();
  const [, style = ''] = /<style>([\s\S]*?)<\/style>/.exec(page) ?? [];
  const hash = createHash('sha256').update(style).digest('base64');
  expect(page).toContain(`content="default-src &#39;none&#39;; style-src &#39;sha256-${hash}&#39;;`);
  expect(page).not.toMatch(/<script|\b(?:src|href)="(?!#)|url\(|@import|\bon[a-z]+="|\bstyle="/);
});

test('names that contain HTML cannot inject elements into the report', () => {
  // Long names contain `<wbr />` at the points where they may wrap.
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
  expect(stripMarkup(hostile)).toContain('<img src=x onerror="window.hurt=1">');
});

test('rendering the HTML report throws if the source text of a policy is missing', () => {
  expect(() => render({}, [NO_TEXT])).toThrow('2 policies were simulated, but there are 1 texts');
});

describe('the report header', () => {
  test('the header of a comparison report shows the difference in volume, the uncertainty, the cost and the lost requests', () => {
    expect(stripMarkup(render().split('<body>')[1] ?? '')).toMatch(
      /^ Audit policy comparison: now\.yaml and next\.yaml Audit log: [^≈]* Volume with next\.yaml ≈ \d+ MB per day .* next\.yaml writes ≈ 1\.16 GB less per day than now\.yaml \(73 %\), assuming typical sizes for 214 bodies Saves about 17\.\d\d per month at 0\.50 per GB Security-relevant requests lost ([\d,]+) An investigation would miss \1 requests, and 1 Falco rule would lose events\./,
    );
  });

  test('the header of an embedded report is a single sentence that includes the caveats', () => {
    expect(renderReportParts(simulation(), policyTexts()).header.toString()).toMatch(
      /<h1>next\.yaml writes <strong>[^<]*<\/strong>[^<]*assuming typical sizes[^<]*<\/h1>/,
    );
  });

  test('the report header warns if the policy that produced the log is unknown or if parts of the log are unreadable', () => {
    const changes = { recordedWith: undefined, problems: { count: 2, first: [] } };
    const log = { ...simulation().log, ...changes } as unknown as LogSummary;
    expect(stripMarkup(render({ log }).split('</header>')[0] ?? '')).toMatch(
      /All figures are lower bounds.* The figures exclude 2 unreadable parts of the log\./,
    );
  });

  test.each([
    [{ problems: { count: 1, first: [] } }, 'The log is damaged or incomplete.'],
    [{ clusters: ['a', 'b'] }, 'The log has events from several clusters (a and b)'],
  ])('the header of a report and of an embedded report warns about a log with %j', (change, warning) => {
    const doubtful = { ...simulation(), log: { ...simulation().log, ...change } };
    expect(stripMarkup(render(doubtful).split('</header>')[0] ?? '')).toContain(warning);
    expect(stripMarkup(renderReportParts(doubtful, policyTexts()).header.toString())).toContain(warning);
  });

  test('the report header shows the additional log volume when a policy records more', () => {
    const [comparison] = simulation().comparisons;
    if (comparison === undefined) throw new Error('nothing compared');
    const more = { bytes: -2e9, share: -0.5, perDayBytes: -1e9, isEstimated: false };
    const saving = { ...comparison.saving, ...more, usualBodies: { from: 0, to: 0 } };
    expect(stripMarkup(render({ comparisons: [{ ...comparison, saving }] }))).toContain(
      'next.yaml writes 1 GB more per day than now.yaml (50 %)',
    );
  });

  test('the report header shows a range and omits the cost if a policy could either increase or reduce the log volume', () => {
    const comparisons = simulation().comparisons.map((comparison) => ({
      ...comparison,
      saving: { ...comparison.saving, bytes: 2e8, perDayBytes: 2e8, lowBytes: -1e9, highBytes: 5e8 },
    }));
    const text = stripMarkup(render({ comparisons }));
    expect(text).toMatch(
      /next\.yaml writes between ≈ 1 GB more per day and ≈ 500 MB less per day than now\.yaml, depending on the size of 214 bodies Security-relevant/,
    );
  });

  test('the report header does not claim any savings for a policy that does not record anything', () => {
    const nothing = { events: 0, bytes: 0, lowBytes: 0, highBytes: 0 };
    const [now, next] = simulation().policies;
    if (now === undefined || next === undefined) throw new Error('nothing compared');
    const silent = { ...next, title: 'none.yaml', written: nothing, estimated: nothing };
    expect(stripMarkup(render({ policies: [now, silent] }))).toMatch(
      /none\.yaml writes nothing .* would miss/,
    );

    const [comparison] = simulation().comparisons;
    if (comparison === undefined) throw new Error('nothing compared');
    const all = { ...comparison, to: 2, saving: { ...comparison.saving, lowBytes: 1e12 } };
    const texts = [...policyTexts(), NO_TEXT];
    const page = render({ policies: [now, next, silent], comparisons: [comparison, all] }, texts);
    expect(page).toContain('<dt>next.yaml writes');
  });

  test('for a single policy, the report header shows the simulated volume next to the actual volume of the log', () => {
    expect(renderFirstPolicies(1)).toMatch(
      /Audit policy simulation: now\.yaml .* Volume 1\.59 GB per day .* the log as recorded 1\.59 GB per day/,
    );
  });

  test("if no policy is given, the report header shows the log's volume and does not describe it as a lower bound", () => {
    const unknown = { recordedWith: undefined } as unknown as Partial<LogSummary>;
    expect(renderFirstPolicies(1, unknown)).toContain('All figures are lower bounds');
    expect(renderFirstPolicies(0, unknown)).not.toContain('All figures are lower bounds');
    expect(renderFirstPolicies(0)).toMatch(
      /Volume 1\.59 GB per day .* Events [\d,]+ per day .* Largest account 44 % of the volume comes from system:kube-controller-manager .* carol@example\.org [^%]* < 0\.1 % 4 events/,
    );
  });
});

test('the report says that an investigation would not miss anything if a policy still records every request', () => {
  const comparisons = simulation().comparisons.map((comparison) => ({
    ...comparison,
    changes: [],
    detections: [],
  }));
  expect(stripMarkup(render({ comparisons }))).toContain('An investigation would miss nothing in this log.');
});

test("the report lists each account's requests and shows which policies do not record them", () => {
  expect(stripMarkup(render())).toMatch(
    /jane@example\.org [^%]* 0\.1 % 1,864 events .* get pods\/exec not recorded by next\.yaml 38 .* patch pods 14 /,
  );
});

test("the report sorts accounts by log volume and shows each account's share", () => {
  expect(renderFirstPolicies(0)).toMatch(
    / ServiceAccounts \d+ accounts, .* system:\S+:kustomize-controller .* 14 % 131,614 events .* system:\S+:replicaset-controller .* 9\.1 % /,
  );
});

test('the report lists the highest-volume request types under each chart, and the top request type for each rule', () => {
  const text = stripMarkup(render());
  expect(text).toContain(' Control plane 44 % 38 % system:kube-controller-manager update leases 23 % ');
  expect(text).toContain(' rule 5 (line 24) None warning ci:deployer get deployments drops 104 MB ');
});

test("the report's Falco table lists only the Falco rules that would lose events, and a note lists the others", () => {
  const text = stripMarkup(render());
  expect(text).not.toContain(' 0 → 0 ');
  expect(text).toContain(
    'lose no events in this log, but could in other traffic: EphemeralContainers Created.',
  );
});

test('the report notes when the list of accounts is incomplete', () => {
  const { activities } = simulation().log;
  expect(renderFirstPolicies(0)).not.toContain('This list is incomplete');
  expect(renderFirstPolicies(0, { activities: activities.slice(1) })).toContain(
    'This list is incomplete: it does not cover 300,221 events.',
  );
});

test('the report warns about a short log and about gaps in the log', () => {
  const { fromMs = 0 } = simulation().log;
  expect(renderFirstPolicies(0, { toMs: fromMs + 3000 })).toContain(
    'Daily figures are extrapolated from 3 s',
  );
  expect(renderFirstPolicies(0, { covered: 0.4 })).toContain(
    'The log has gaps: 60 % of its period has no events',
  );
});

test('the report omits daily figures for a log without timestamps', () => {
  const { log } = simulation();
  for (const key of ['fromMs', 'toMs', 'perDay']) Reflect.deleteProperty(log, key);
  const timeline = { ...log.timeline, bytes: [] };
  const text = stripMarkup(render({ log: { ...log, timeline }, policies: [], comparisons: [] }, []));
  expect(text).toContain('Volume 1.59 GB over the period of the log');
  expect(text).toContain('The events have no timestamps');
  expect(text).not.toContain('per day,');
});

test('the report does not show unknown numbers as NaN, undefined or null', () => {
  for (const text of [
    stripMarkup(render()),
    renderFirstPolicies(1),
    renderFirstPolicies(0, { activities: [] }),
  ])
    expect(text).not.toMatch(/NaN|undefined|Infinity|\[object|null/);
});
