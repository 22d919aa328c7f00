import { MEMORY_LIMIT_MIB } from './edit/limits.ts';
import { isRead, isWrite, sumRequests, type RequestCount } from './measure/api-metrics.ts';
import { mean } from './measure/percentile.ts';
import type { StartTimes } from './phases/start.ts';
import type { BenchResult, ColdRun, EditResult, Phase } from './result.ts';

type Row = [label: string, floor: string, operator: string, ratio: string];

/** Formats the result as a short table. bench/README.md explains how to read it. */
export function formatReport(result: BenchResult): string {
  const { machine, options, sizes } = result;
  const head = [
    `${machine.cores} cores (${machine.cpu}), Node.js ${machine.node}, Kubernetes ${machine.kubernetes}`,
    `${options.clusters} clusters: ClusterDeployments of ${formatKilobytes(sizes.clusterDeployment)}, HelmReleases of ` +
      `${formatKilobytes(sizes.helmRelease)}, ${options.policies} policies of ${formatKilobytes(sizes.smallestPolicy)} to ` +
      formatKilobytes(sizes.largestPolicy),
  ];
  const start = result.start === undefined ? [] : [formatStartTimes(result.start)];
  return [
    '',
    ...head,
    '',
    ...formatTable(buildRows(result)),
    '',
    ...formatRequests(result.operator.requests, options.clusters),
    ...start,
    '',
  ].join('\n');
}

/** The time limit for a command on a terminal, so that users notice no delay. */
const START_TARGET_MS = 150;

/** Formats the run times of the offline commands next to their target. */
export function formatStartTimes(times: readonly StartTimes[]): string {
  const lines = times.map(({ label, p50, p95, all }) => [
    label,
    formatNumber(Math.min(...all), 0, 'ms'),
    formatNumber(p50, 0, 'ms'),
    formatNumber(p95, 0, 'ms'),
    String(all.length),
  ]);
  const head = [`start and end, target ${START_TARGET_MS} ms`, 'fastest', 'median', 'p95', 'runs'];
  return ['', ...formatTable([head, ...lines]), ''].join('\n');
}

/** Formats the edit rollouts as a table with one column per fleet size, followed by the requests of the last rollout. */
export function formatEditResults(results: readonly EditResult[]): string {
  const row = (label: string, cell: (result: EditResult) => string) => [label, ...results.map(cell)];
  const phaseRows = (['edit', 'idle', 'restart'] as const).flatMap((name) => {
    const perCluster = (label: string, count: (phase: Phase) => number, unit = '') =>
      row(`${name}: ${label} per cluster`, ({ options, phases }) =>
        formatNumber(count(phases[name]) / options.clusters, 2, unit),
      );
    return [
      perCluster('reads', ({ requests }) => sumRequests(requests.filter(isRead))),
      perCluster('writes', ({ requests }) => sumRequests(requests.filter(isOwnWrite))),
      perCluster('Events', ({ requests }) => sumRequests(requests.filter(isEvent))),
      perCluster('operator CPU', ({ cpu }) => cpu.client * 1000, 'ms'),
      row(`${name}: peak memory of ${MEMORY_LIMIT_MIB} MiB`, ({ phases }) =>
        formatMebibytes(phases[name].memory.peakRss),
      ),
    ];
  });
  const cells = [
    row('one edit reaches the whole fleet', ({ options }) => `${options.clusters} ${options.target}`),
    row('elapsed time', ({ seconds }) => formatNumber(seconds, 1, 's')),
    ...phaseRows,
    row('CPU of others, cores', ({ phases: { edit } }) => formatNumber(edit.cpu.others / edit.seconds, 2)),
    row('changing at one time', ({ changing }) => `${changing.max} of ${changing.limit}`),
    row('lines logged (warn and worse)', ({ logLines }) => String(logLines)),
  ];
  const requests = results
    .slice(-1)
    .flatMap((last) => formatRequests(last.phases.edit.requests, last.options.clusters));
  return ['', ...formatTable(cells), '', ...requests, ''].join('\n');
}

function buildRows(result: BenchResult): Row[] {
  const { floors, operator, changes, options } = result;
  const [a, b] = floors;
  const floor = (select: (run: ColdRun) => number): number => mean(floors.map(select));
  const buildComparisonRow = (
    label: string,
    select: (run: ColdRun) => number,
    unit: string,
    digits: number,
  ): Row => [
    label,
    formatNumber(floor(select), digits, unit),
    formatNumber(select(operator), digits, unit),
    formatNumber(select(operator) / floor(select), 2),
  ];
  const perCluster = (value: number): number => value / options.clusters;
  const milliseconds = (select: (run: ColdRun) => number) => (run: ColdRun) => perCluster(select(run)) * 1000;
  return [
    ['', 'floor', 'operator', 'ratio'],
    [
      'cold convergence',
      `${formatNumber(a.seconds, 1)} and ${formatNumber(b.seconds, 1)} s`,
      formatNumber(operator.seconds, 1, 's'),
      formatNumber(result.ratio, 2),
    ],
    buildComparisonRow('- until the first cluster', (run) => run.firstReadySeconds, 's', 2),
    buildComparisonRow(
      '- API server CPU per cluster',
      milliseconds((run) => run.cpu.apiserver),
      'ms',
      1,
    ),
    buildComparisonRow(
      '- etcd CPU per cluster',
      milliseconds((run) => run.cpu.etcd),
      'ms',
      1,
    ),
    buildComparisonRow(
      '- client CPU per cluster',
      milliseconds((run) => run.cpu.client),
      'ms',
      1,
    ),
    buildComparisonRow(
      '- all CPU per cluster',
      milliseconds(({ cpu }) => cpu.apiserver + cpu.etcd + cpu.client),
      'ms',
      1,
    ),
    buildComparisonRow('- CPU of others, cores', (run) => run.cpu.others / run.seconds, '', 2),
    buildComparisonRow(
      'writes per cluster, no Events',
      (run) => perCluster(sumRequests(run.requests.filter(isOwnWrite))),
      '',
      2,
    ),
    buildComparisonRow(
      '- without those per policy',
      (run) => perCluster(sumRequests(run.requests.filter((each) => isOwnWrite(each) && !isPerPolicy(each)))),
      '',
      2,
    ),
    [
      'Events per cluster',
      '',
      formatNumber(perCluster(sumRequests(operator.requests.filter(isEvent))), 2),
      '',
    ],
    [
      'one change, p50',
      formatNumber(changes.floor.p50, 1, 'ms'),
      formatNumber(changes.operator.p50, 1, 'ms'),
      formatNumber(changes.operator.p50 / changes.floor.p50, 2),
    ],
    [
      'one change, p99',
      formatNumber(changes.floor.p99, 1, 'ms'),
      formatNumber(changes.operator.p99, 1, 'ms'),
      formatNumber(changes.operator.p99 / changes.floor.p99, 2),
    ],
    ['writes after settling', '', String(sumRequests(operator.writesAfterSettling)), ''],
    [`writes in ${operator.quiet.seconds} quiet s`, '', String(sumRequests(operator.quiet.writes)), ''],
    ['memory: peak', '', formatMebibytes(operator.memory.end.peakRss), ''],
    [
      '- converged, end',
      '',
      `${formatMebibytes(operator.memory.converged.rss)}, ${formatMebibytes(operator.memory.end.rss)}`,
      '',
    ],
    ['lines logged (warn and worse)', '', String(operator.logLines), ''],
  ];
}

/** Formats the operator's requests by verb, as counted by the API server. */
function formatRequests(requests: readonly RequestCount[], clusters: number): string[] {
  const line = ({ verb, resource, subresource, code, count }: RequestCount): [string, string, string] => [
    `${verb} ${resource}${subresource === '' ? '' : `/${subresource}`}`,
    code,
    `${count} (${formatNumber(count / clusters, 2)} per cluster)`,
  ];
  return ['Requests of the operator until it was quiet:', ...formatTable(requests.map(line))];
}

function isEvent({ resource, verb }: RequestCount): boolean {
  return resource === 'events' && (verb === 'POST' || verb === 'PATCH');
}

function isOwnWrite(request: RequestCount): boolean {
  return isWrite(request) && request.resource !== 'events';
}

/** Whether a write is made per policy (its status) rather than per cluster. */
function isPerPolicy({ resource }: RequestCount): boolean {
  return resource === 'clusterauditpolicies';
}

function formatTable(cells: readonly (readonly string[])[]): string[] {
  const widths = (cells[0] ?? []).map((_, column) =>
    Math.max(...cells.map((row) => (row[column] ?? '').length)),
  );
  return cells.map((row) =>
    row
      .map((cell, column) => (column === 0 ? cell.padEnd(widths[0]!) : cell.padStart(widths[column]!)))
      .join('  '),
  );
}

function formatNumber(value: number, digits: number, unit = ''): string {
  if (!Number.isFinite(value)) return '-';
  return `${value.toFixed(digits)}${unit === '' ? '' : ` ${unit}`}`;
}

function formatKilobytes(bytes: number): string {
  return `${formatNumber(bytes / 1000, 1)} KB`;
}

function formatMebibytes(bytes: number): string {
  return `${formatNumber(bytes / 2 ** 20, 0)} MiB`;
}
