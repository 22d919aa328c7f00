import { gzipSync } from 'node:zlib';
import { renderPolicy } from '../../../src/policy/render/render.ts';
import type { AuditPolicy } from '../../../src/policy/types.ts';
import type { RuleResult, Simulation, Volume } from '../../../src/logs/simulate/model/result.ts';
import { run, TestFolder } from '../../unit/cli/run.ts';
import type { WrittenEvent } from './written.ts';

/** The volume of each rule, counted from 1; 0 stands for events that match no rule. Rules without events are left out. */
export type Volumes = Record<number, Volume>;

/**
 * Runs the program's `simulate` with a policy on the lines of a log, and returns its result.
 * @param recordedWith the policy that recorded the log; undefined to run without it
 */
export async function simulate(
  policy: AuditPolicy,
  lines: readonly string[],
  recordedWith?: AuditPolicy,
): Promise<Simulation> {
  const folder = new TestFolder();
  try {
    const args = ['simulate', '-f', folder.write('policy.yaml', renderOrThrow(policy)), '-o', 'json'];
    if (recordedWith !== undefined)
      args.push('--recorded-with', folder.write('recorder.yaml', renderOrThrow(recordedWith)));
    const log = lines.map((line) => `${line}\n`).join('');
    const { code, out, err } = await run([...args, folder.write('audit.log.gz', gzipSync(log))]);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    const simulation = JSON.parse(out) as Simulation;
    expect(simulation.log.recorded).toEqual({ events: lines.length, bytes: Buffer.byteLength(log) });
    return simulation;
  } finally {
    folder.remove();
  }
}

function renderOrThrow(policy: AuditPolicy): string {
  const rendered = renderPolicy(policy);
  if (!rendered.ok) throw new Error(rendered.error);
  return rendered.yaml;
}

/** Returns the rules of a simulation's only policy, by their number. */
export function indexRules({ policies }: Simulation): Map<number, RuleResult> {
  return new Map(policies[0]?.rules.map((rule) => [getRuleNumber(rule), rule]));
}

/** Returns the number of a rule. In JSON, it is null if no rule matches. */
function getRuleNumber({ rule }: { rule: number | null }): number {
  return rule ?? 0;
}

/** Returns the volume that each rule writes, according to a simulation. */
export function sumSimulatedVolumes(simulation: Simulation): Volumes {
  const rules = [...indexRules(simulation)].filter(([, { written }]) => written.events > 0);
  return Object.fromEntries(rules.map(([number, { written }]) => [number, written]));
}

/** Returns the volume that each rule has written, according to the events. */
export function sumVolumes(events: readonly WrittenEvent[]): Volumes {
  const volumes: Volumes = {};
  for (const { decision, bytes } of events) {
    const volume = (volumes[decision.rule + 1] ??= { events: 0, bytes: 0 });
    volume.events++;
    volume.bytes += bytes;
  }
  return volumes;
}
