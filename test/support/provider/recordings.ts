import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPO_ROOT } from '../../control-plane/paths.ts';

/** A line of a timeline in test/fixtures/recordings. */
export interface Line {
  seconds: number;
  cluster: string;
  /** The object or program that the line is about; empty in the timelines of Cluster API. */
  source: string;
  seen: string;
}

function readLines(file: string): string[] {
  return readFileSync(join(REPO_ROOT, 'test/fixtures/recordings', file), 'utf8')
    .trimEnd()
    .split('\n');
}

export function readK0smotronTimeline(name: string): Line[] {
  return readLines(`k0smotron/${name}.tsv`)
    .slice(1)
    .map((line) => {
      const [seconds, cluster = '', source = '', seen = ''] = line.split('\t');
      return { seconds: Number(seconds), cluster, source, seen };
    });
}

/** Returns each change of the `machines` or the etcd `members` of a real k0s cluster. */
export function readK0sMachinesTimeline(name: string, source: 'machines' | 'members'): string[][] {
  return readLines(`k0s-machines/${name}.tsv`)
    .map((line) => line.split('\t'))
    .flatMap(([, found, list = '']) => (found === source ? [list.split(' ')] : []));
}

export function readStaleK0sStatuses(): { kind: string; status: Record<string, unknown> }[] {
  return readLines('k0s-machines/stale-cluster.jsonl').map((line) => JSON.parse(line) as never);
}

/** Returns the lines of a timeline. Lines about a manual action have `#` as their cluster. */
export function readClusterApiTimeline(name: string): Line[] {
  return readLines(`cluster-api/${name}.txt`).flatMap((line) => {
    const [, seconds, cluster = '', seen = ''] = /^ *(\d+) (\S+) (.*)$/.exec(line) ?? [];
    return seconds === undefined ? [] : [{ seconds: Number(seconds), cluster, source: '', seen }];
  });
}

/** Returns the outcome of a scenario under the real Cluster API. */
export function readClusterApiResult(scenario: string): Record<string, unknown> {
  const prefix = `RESULT ${scenario} `;
  const line = readLines('cluster-api/results.txt').find((each) => each.startsWith(prefix));
  if (line === undefined) throw new Error(`no result of ${scenario} is recorded`);
  return JSON.parse(line.slice(prefix.length)) as Record<string, unknown>;
}

/** Returns the values that a field such as `ready=3` or `machines=[a b]` has in these lines. */
export function extractValues(lines: readonly Line[], field: string): string[] {
  const pattern = new RegExp(`(?:^| )${field}=(?:\\[([^\\]]*)\\]|(\\S+))`);
  return lines.flatMap(({ seen }) => {
    const [, list, word] = pattern.exec(seen) ?? [];
    return list ?? word ?? [];
  });
}

/** One state of an RKE2 cluster. Revisions have the names that the recordings use, such as `one` or `none`. */
export interface Rke2Row {
  seconds: number;
  cluster: string;
  values: string;
  flux: string;
  spec: string;
  generation: number | undefined;
  /** The status of the RKE2ControlPlane. */
  status: Record<string, unknown> & { conditions: RecordedCondition[] };
  machines: Rke2Machine[];
  /** The phase that the recorded operator had stored. */
  recordedPhase: string;
}

export interface Rke2Machine {
  name: string;
  revision: string;
  conditions: RecordedCondition[];
  isReady: boolean;
  hasNode: boolean;
  isDeleting: boolean;
}

interface RecordedCondition {
  type: string;
  status: string;
  observedGeneration?: number;
}

/** Returns the rows of a timeline, and how many real seconds a minute of the recorded operator lasted. */
export function readRke2Timeline(name: string): { rows: Rke2Row[]; minuteSeconds: number } {
  const [, clock = '', ...lines] = readLines(`rke2/${name}.tsv`);
  return {
    rows: lines.filter((line) => !/^\d+\t#/.test(line)).map(parseRke2Row),
    minuteSeconds: Number(/lasts (\d+) s$/.exec(clock)?.[1]),
  };
}

export function readRke2Object(name: 'machine' | 'rke2-control-plane'): Record<string, unknown> {
  return JSON.parse(readLines(`rke2/${name}.json`).join('\n')) as Record<string, unknown>;
}

function parseRke2Row(line: string): Rke2Row {
  const [seconds, cluster = '', values = '', flux = '', spec = '', generations = '', ...rest] =
    line.split('\t');
  const [counts = '', machines = '', note = ''] = rest.slice(4);
  const parseNumbers = (text: string) =>
    text.split('/').map((each) => (each === '-' ? undefined : Number(each)));
  const [generation, observedGeneration] = parseNumbers(generations);
  const [replicas, readyReplicas, upToDateReplicas] = parseNumbers(counts);
  const conditions = parseConditions(['Available', 'MachinesReady', 'MachinesUpToDate', 'RollingOut'], rest);
  return {
    seconds: Number(seconds),
    cluster,
    values,
    flux,
    spec,
    generation,
    status: { observedGeneration, replicas, readyReplicas, upToDateReplicas, conditions },
    machines: machines === '' ? [] : machines.split(' ').map((each) => parseRke2Machine(cluster, each)),
    recordedPhase: note.split(':')[1] ?? '',
  };
}

function parseRke2Machine(cluster: string, text: string): Rke2Machine {
  const [suffix = '', revision = '', state = ''] = text.split(':');
  return {
    name: `${cluster}-${suffix}`,
    revision,
    conditions: parseConditions(['Ready', 'UpToDate'], state.split('')),
    isReady: state.startsWith('T'),
    hasNode: !state.includes('!'),
    isDeleting: state.includes('x'),
  };
}

/** Parses cells such as `T`, `U2` or `-`. */
function parseConditions(types: readonly string[], cells: readonly string[]): RecordedCondition[] {
  return types.flatMap((type, index) => {
    const cell = cells[index] ?? '';
    const status = ['True', 'False', 'Unknown'].find((each) => each.startsWith(cell[0] ?? '-'));
    if (status === undefined) return [];
    return { type, status, ...(cell.length > 1 && { observedGeneration: Number(cell.slice(1)) }) };
  });
}
