import { createRandom } from '../../../test/support/random.ts';
import { deriveUuid } from './clients.ts';
import { buildLogLines, type Line, type Request } from './event.ts';
import { PODS, ROUTINES, type Routine } from './routines.ts';

const START_MS = Date.UTC(2026, 10, 24, 10);
const MINUTE_MS = 60_000;
/** The longest duration of a watch. Requests start this long before the log, so that some watches are open at its beginning. */
const WARM_UP_MINUTES = 10;

/**
 * Yields a deterministic audit log for a cluster, starting at 10:00 on a working day.
 * @param hasBodies whether the log is recorded with `examples/recording/bodies.yaml` rather than `metadata.yaml`
 * @param seed a different seed gives a different log for the same cluster
 */
export function* generateAuditLog(minutes: number, hasBodies = false, seed = 20261124): Generator<string> {
  const random = createRandom(seed);
  const timers = ROUTINES.map((routine) => ({
    routine,
    nextMs: START_MS - WARM_UP_MINUTES * MINUTE_MS + random() * routine.everySeconds * 1000,
  }));
  let waiting: Line[] = [];
  for (let minute = -WARM_UP_MINUTES; minute < minutes; minute++) {
    const endMs = START_MS + (minute + 1) * MINUTE_MS;
    for (const timer of timers)
      while (timer.nextMs < endMs) {
        const { everySeconds, method, when } = timer.routine;
        const request = buildRequest(timer.routine, timer.nextMs, random);
        if (random() < when(new Date(timer.nextMs))) waiting.push(...buildLogLines(request, hasBodies));
        timer.nextMs = method === 'WATCH' ? request.endMs : timer.nextMs + everySeconds * 1000;
      }
    waiting.sort((a, b) => a.atMs - b.atMs);
    for (const { atMs, text } of waiting) if (atMs >= START_MS && atMs < endMs) yield text;
    waiting = waiting.filter(({ atMs }) => atMs >= endMs);
  }
}

function buildRequest(routine: Routine, startMs: number, random: () => number): Request {
  const { client, method, uri, status, name } = routine;
  const id = deriveUuid(`${client.user.username} ${method} ${uri} ${startMs}`);
  const resourceVersion = String(48_000_000 + Math.floor((startMs - START_MS) / 40));
  const request = { id, client, status, resourceVersion, startMs };
  if (method === 'WATCH') {
    const seconds = 300 + Math.floor(random() * 300);
    const watched = watchUri(uri, resourceVersion, seconds);
    return { ...request, method: 'GET', uri: watched, name, endMs: startMs + seconds * 1000 };
  }
  const chosen = PODS[Math.floor(random() * PODS.length)]!;
  const fillPlaceholders = (text: string): string =>
    text
      .replace(/\{(namespace|app|pod)\}/g, (_, key: 'namespace' | 'app' | 'pod') => chosen[key])
      .replace('{id}', id.slice(-12));
  // A shell stays open for three minutes. Every other request completes within milliseconds.
  const tookMs = status === 101 ? 3 * MINUTE_MS : 1 + 12 * random() * random();
  return {
    ...request,
    method,
    uri: fillPlaceholders(uri),
    name: fillPlaceholders(name),
    endMs: startMs + tookMs,
  };
}

function watchUri(uri: string, resourceVersion: string, seconds: number): string {
  const [path, selector] = uri.split('?');
  const parameters = [
    'allowWatchBookmarks=true',
    ...(selector === undefined ? [] : [selector]),
    `resourceVersion=${resourceVersion}`,
    `timeout=${Math.floor(seconds / 60)}m${seconds % 60}s`,
    `timeoutSeconds=${seconds}`,
    'watch=true',
  ];
  return `${path}?${parameters.join('&')}`;
}
