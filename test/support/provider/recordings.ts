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

function linesOf(file: string): string[] {
  return readFileSync(join(REPO_ROOT, 'test/fixtures/recordings', file), 'utf8')
    .trimEnd()
    .split('\n');
}

export function k0smotronTimeline(name: string): Line[] {
  return linesOf(`k0smotron/${name}.tsv`)
    .slice(1)
    .map((line) => {
      const [seconds, cluster = '', source = '', seen = ''] = line.split('\t');
      return { seconds: Number(seconds), cluster, source, seen };
    });
}

/** Returns the lines of a timeline. Those about an action of a person have the cluster `#`. */
export function clusterApiTimeline(name: string): Line[] {
  return linesOf(`cluster-api/${name}.txt`).flatMap((line) => {
    const [, seconds, cluster = '', seen = ''] = /^ *(\d+) (\S+) (.*)$/.exec(line) ?? [];
    return seconds === undefined ? [] : [{ seconds: Number(seconds), cluster, source: '', seen }];
  });
}

/** Returns the outcome of a scenario under the real Cluster API. */
export function clusterApiResult(scenario: string): Record<string, unknown> {
  const prefix = `RESULT ${scenario} `;
  const line = linesOf('cluster-api/results.txt').find((each) => each.startsWith(prefix));
  if (line === undefined) throw new Error(`no result of ${scenario} is recorded`);
  return JSON.parse(line.slice(prefix.length)) as Record<string, unknown>;
}

/** Returns the values that a field such as `ready=3` or `machines=[a b]` has in these lines. */
export function valuesOf(lines: readonly Line[], field: string): string[] {
  const pattern = new RegExp(`(?:^| )${field}=(?:\\[([^\\]]*)\\]|(\\S+))`);
  return lines.flatMap(({ seen }) => {
    const [, list, word] = pattern.exec(seen) ?? [];
    return list ?? word ?? [];
  });
}
