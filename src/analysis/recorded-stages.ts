import type { Decision, RequestAttributes } from '../policy/evaluate.ts';
import type { RequestPattern } from './request-space/request-condition.ts';
import { STAGES, type Stage } from '../policy/types.ts';

/**
 * Classifies requests by the stages at which they produce events:
 * - `plain`: RequestReceived and ResponseComplete
 * - `long`: also ResponseStarted, because the request streams or waits
 * - `unauthenticated`: only ResponseStarted, because authentication failed (401) and there is no user
 */
export const REQUEST_KINDS = ['plain', 'long', 'unauthenticated'] as const;
export type RequestKind = (typeof REQUEST_KINDS)[number];

/** A request that fails authentication produces an event only at this stage. */
export const STAGE_WITHOUT_USER = 'ResponseStarted' satisfies Stage;

const STREAMED_SUBRESOURCES: readonly string[] = ['attach', 'exec', 'log', 'portforward', 'proxy'];
const STREAMED_VERBS: readonly string[] = ['watch', 'proxy'];
const PPROF_PREFIX = '/debug/pprof/';

export function getRequestKind(request: RequestAttributes): RequestKind {
  if (request.user === null) return 'unauthenticated';
  return isLongRunning(request) ? 'long' : 'plain';
}

/** Mirrors kube-apiserver's `BasicLongRunningRequestCheck`. */
export function isLongRunning({ verb, subresource, isResourceRequest, path }: RequestAttributes): boolean {
  if (!isResourceRequest) return path.startsWith(PPROF_PREFIX);
  return STREAMED_VERBS.includes(verb) || STREAMED_SUBRESOURCES.includes(subresource);
}

/** The patterns that match the same requests as `isLongRunning`. */
export const LONG_RUNNING: readonly RequestPattern[] = [
  { verbs: [...STREAMED_VERBS], resources: [{ group: '*' }] },
  { resources: [{ group: '*', resources: STREAMED_SUBRESOURCES.map((name) => `*/${name}`) }] },
  { nonResourceURLs: [`${PPROF_PREFIX}*`] },
];

/** Returns the recorded stages, including Panic. The list is empty for level None. */
export function listRecordedStages({ level, omitStages }: Decision, kind: RequestKind): string[] {
  if (level === 'None') return [];
  return STAGES.filter((stage) => !omitStages.includes(stage) && hasStage(kind, stage));
}

/** Whether a request leaves no event, unless the API server panics. */
export function hasNoEvent(decision: Decision, kind: RequestKind): boolean {
  return listRecordedStages(decision, kind).every((stage) => stage === 'Panic');
}

function hasStage(kind: RequestKind, stage: string): boolean {
  if (kind === 'unauthenticated') return stage === STAGE_WITHOUT_USER;
  return kind === 'long' || stage !== 'ResponseStarted';
}
