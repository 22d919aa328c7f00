import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { SeriesFile } from '../../../bench/series.ts';
import type { BenchResult, ColdRun, EditResult } from '../../../bench/result.ts';

function coldRun(seconds: number): ColdRun {
  const cpu = { apiserver: seconds, etcd: seconds / 10, client: seconds / 5, others: 0 };
  return { seconds, firstReadySeconds: 0.2, cpu, requests: [] };
}

/** Returns a run whose operator takes 1.1 times as long as the floor, which takes 10 ms for a cluster. */
function result(clusters: number, peakMib = 100): BenchResult {
  const floor = coldRun(clusters / 100);
  const memory = { rss: peakMib * 2 ** 20, peakRss: peakMib * 2 ** 20 };
  const changes = { p50: 10, p99: 20, all: [10, 20] };
  return {
    measuredAt: '2026-01-01T00:00:00.000Z',
    machine: { cores: 2, cpu: 'some', memoryBytes: 2 ** 34, node: 'v24.0.0', kubernetes: 'v1.36.3' },
    options: { clusters, policies: 40, changes: 2, quietSeconds: 1, waitMinutes: 0, startRuns: 1 },
    sizes: { clusterDeployment: 8800, helmRelease: 5600, smallestPolicy: 2400, largestPolicy: 8100 },
    floors: [floor, floor],
    operator: {
      ...coldRun((clusters / 100) * 1.1),
      trailingSeconds: 1,
      memory: { converged: memory, end: memory },
      writesAfterSettling: [],
      quiet: { seconds: 1, writes: [] },
      logLines: 0,
    },
    changes: { floor: changes, operator: changes },
    ratio: 1.1,
  };
}

function editResult(clusters: number, seconds: number): EditResult {
  const { measuredAt, machine, operator } = result(clusters);
  const phase = { seconds, cpu: operator.cpu, requests: [], memory: operator.memory.end };
  return {
    part: 'edit',
    measuredAt,
    machine,
    options: { clusters, target: 'HelmRelease', heapFlags: [] },
    seconds,
    sizes: {},
    phases: { edit: phase, idle: phase, restart: phase },
    changing: { max: 10, limit: 10 },
    logLines: 0,
  };
}

describe('a series of runs', () => {
  let dir: string;
  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), 'bench-series-'));
  });
  afterEach(() => rm(dir, { recursive: true }));

  test('runs are sorted by size, and a later run replaces an earlier run of the same size', async () => {
    const json = join(dir, 'series.json');
    for (const each of [result(1000), result(10), result(1000, 150)]) await new SeriesFile(json).put(each);
    const kept = JSON.parse(await readFile(json, 'utf8')) as BenchResult[];
    expect(kept).toEqual([result(10), result(1000, 150)]);
  });

  test("rerunning the edit benchmark replaces its result for that fleet size, and keeps the delivery benchmark's result", async () => {
    const json = join(dir, 'series.json');
    for (const each of [editResult(10, 1), result(1000), result(10), editResult(10, 2)])
      await new SeriesFile(json).put(each);
    expect(JSON.parse(await readFile(json, 'utf8'))).toEqual([result(10), result(1000), editResult(10, 2)]);
  });

  test('an unreadable path is an error', async () => {
    await expect(new SeriesFile(dir).put(result(10))).rejects.toThrow('EISDIR');
  });
});
