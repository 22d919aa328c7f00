import type { AuditPolicy, PolicyRule } from '../../../../src/policy/types.ts';
import { toRecordedEvent } from '../../../../src/logs/simulate/count/read-event.ts';
import type { RecordedEvent } from '../../../../src/logs/simulate/model/recorded-event.ts';
import { find } from '../audit-log/collect.ts';
import { LogReader, type RecordedLog } from '../../../../src/logs/simulate/count/log-reader.ts';
import {
  computeSimulation,
  type ResultContext,
} from '../../../../src/logs/simulate/evaluate/compute-result.ts';
import type { Simulation } from '../../../../src/logs/simulate/model/result.ts';

export type Json = Record<string, unknown>;

let number = 0;

/** Returns a realistic kube-apiserver event with a unique audit ID. */
export function event(fields: Json = {}): Json {
  const { requestReceivedTimestamp = '2026-01-01T00:00:00.000000Z' } = fields;
  return {
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: 'Metadata',
    // The ids have one length, so that no size depends on the earlier test files.
    auditID: `id-${(number++).toString(36).padStart(4, '0')}`,
    stage: 'ResponseComplete',
    requestURI: '/api/v1/namespaces/day/configmaps/web',
    verb: 'get',
    user: { username: 'jane', groups: ['dev'] },
    objectRef: { resource: 'configmaps', namespace: 'day', name: 'web', apiVersion: 'v1' },
    responseStatus: { metadata: {}, code: 200 },
    requestReceivedTimestamp,
    stageTimestamp:
      'requestReceivedTimestamp' in fields ? fields.requestReceivedTimestamp : requestReceivedTimestamp,
    annotations: { 'authorization.k8s.io/decision': 'allow' },
    ...fields,
  };
}

/** Returns an event for a non-resource URL, which has no objectRef. */
export function urlEvent(requestURI: string, fields: Json = {}): Json {
  return without(event({ requestURI, ...fields }), 'objectRef');
}

export function without(object: Json, ...fields: string[]): Json {
  return Object.fromEntries(Object.entries(object).filter(([field]) => !fields.includes(field)));
}

export function policyWithRules(...rules: PolicyRule[]): AuditPolicy {
  return { apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules } as AuditPolicy;
}

export const CATCH_ALL = policyWithRules({ level: 'Metadata' });

export type Plan = Pick<ResultContext, 'policies' | 'recordedWith'>;
type Lines = readonly (Json | string)[];

/** Reads a log from events or raw lines, given either as a single file or as a map of file names to lines. */
export function readTestLog(
  files: Lines | Record<string, Lines>,
  { policies, recordedWith = {} }: Plan = { policies: [CATCH_ALL] },
  maxRows?: number,
): RecordedLog {
  const reader = new LogReader([...policies, recordedWith], maxRows);
  for (const [name, lines] of Object.entries<Lines>(
    Array.isArray(files) ? { log: files } : (files as Record<string, Lines>),
  )) {
    const file = reader.open(name);
    file.lines(Buffer.from(toJsonLines(lines)));
    file.end();
  }
  return reader.log;
}

export function toJsonLines(lines: readonly (Json | string)[]): string {
  return lines.map((line) => `${typeof line === 'string' ? line : JSON.stringify(line)}\n`).join('');
}

export function simulatePlan(log: RecordedLog, plan: Plan, context: Partial<ResultContext> = {}): Simulation {
  return computeSimulation(log, {
    ...plan,
    titles: plan.policies.map((_, index) => `policy ${index}`),
    ruleLines: plan.policies.map(() => []),
    ...(plan.recordedWith ? { recordedWithTitle: 'recorder' } : {}),
    ...context,
  });
}

export function simulate(
  lines: Parameters<typeof readTestLog>[0],
  plan: Plan = { policies: [CATCH_ALL] },
): Simulation {
  return simulatePlan(readTestLog(lines, plan), plan);
}

/** Parses the first event in the text, or returns undefined if there is none. */
export function read(text: string): RecordedEvent | undefined {
  const [event] = find(text).events;
  return event && toRecordedEvent(event);
}
