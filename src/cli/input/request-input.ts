import { readObjects } from '../../analysis/embedded/objects.ts';
import { toEventRequest } from '../../analysis/request-parsing/audit-event.ts';
import { listManifestFiles, predictRequests } from '../../analysis/request-parsing/kubectl.ts';
import type { ManifestObject } from '../../analysis/request-parsing/kubectl-steps.ts';
import {
  formatNote,
  toRequest,
  UnclearRequest,
  toRequestUser,
  type RequestSpec,
} from '../../analysis/request-parsing/request-spec.ts';
import type { EventLine } from '../../logs/audit-log/event-line.ts';
import { getString } from '../../api/json.ts';
import type { RequestAttributes } from '../../policy/evaluate.ts';
import { LEVELS } from '../../policy/types.ts';
import { UsageError, type Io } from '../io.ts';
import { readInputs, type Input } from './files.ts';
import { readEvents } from './log-events.ts';
import { findLogs } from './log-files.ts';
import { createReadError } from './objects.ts';
import type { PolicyContent } from '../../policy/content.ts';

export interface RequestInput {
  request: RequestAttributes;
  /** False for auxiliary requests that kubectl sends before or after the main request. */
  isMain: boolean;
  /** The condition under which kubectl sends the request, if it is not always sent. */
  when?: string;
  /** The level and stage of the audit event that the request came from. Undefined if they are unknown or the request is ambiguous. */
  recorded?: { level: string; stage: string };
  /** The ID shared by all events of the same request. */
  auditID?: string;
}

export interface RequestInputs {
  requests: readonly RequestInput[];
  /** Notes that explain surprising results to the user. */
  notes: readonly string[];
  /** Whether part of the log with the requests is unreadable. */
  isDamaged?: boolean;
}

export function readSpecRequest(spec: RequestSpec): RequestInputs {
  const { request, notes } = toRequest(spec);
  return { requests: [{ request, isMain: true }], notes };
}

/**
 * Returns the requests that a kubectl command would send when run by the user in `spec`. Reads the command's `-f` files but does not run
 * kubectl.
 * @throws UnclearRequest, or UsageError if a file cannot be read
 */
export async function readKubectlRequests(
  line: readonly string[],
  spec: RequestSpec,
  policies: readonly PolicyContent[],
  io: Io,
  resolvePath: (path: string) => string = (path) => path,
): Promise<RequestInputs> {
  const files = listManifestFiles(line);
  const objects =
    files.length === 0 ? undefined : readManifestObjects(await readInputs(files.map(resolvePath), io));
  const { user, groups } = toRequestUser(spec);
  const loaded = policies.flatMap(({ accepted, running }) => accepted?.policy ?? running ?? []);
  const { steps, notes } = predictRequests(line, objects, spec.apiGroup, loaded);
  return {
    requests: steps.map(({ target, isMain, note }) => ({
      request: { user, groups, ...target },
      isMain,
      ...(note === undefined ? {} : { when: note }),
    })),
    notes: notes.map((note) => formatNote(note)),
  };
}

function readManifestObjects(inputs: readonly Input[]): ManifestObject[] {
  return inputs.flatMap((source) =>
    readObjects(source.text).map((object) => {
      if (object.value === undefined) throw createReadError(source, object);
      const text = (...path: string[]): string => getString(object.value, ...path) ?? '';
      const namespace = text('metadata', 'namespace');
      return {
        apiVersion: text('apiVersion'),
        kind: text('kind'),
        name: text('metadata', 'name'),
        ...(namespace === '' ? {} : { namespace }),
      };
    }),
  );
}

/** Logs with more events than this should be summarized with `simulate` instead. */
const MAX_EVENTS = 100;

/** Reads the requests from the audit events in a log. Throws a UsageError if the log contains no events. */
export async function readEventRequests(path: string, io: Io): Promise<RequestInputs> {
  const requests: RequestInput[] = [];
  const damaged: string[] = [];
  let events = 0;
  const reader = {
    event: ({ event }: EventLine) => {
      if (events++ >= MAX_EVENTS) return;
      const { request, isAmbiguous } = toEventRequest(event);
      const recorded = { level: getString(event, 'level') ?? '', stage: getString(event, 'stage') ?? '' };
      const isKnown = !isAmbiguous && LEVELS.some((level) => level === recorded.level);
      const auditID = getString(event, 'auditID');
      requests.push({
        request,
        isMain: true,
        ...(isKnown ? { recorded } : {}),
        ...(auditID ? { auditID } : {}),
      });
    },
    damaged: (problem: string) => {
      if (damaged.length < MAX_EVENTS) damaged.push(problem);
    },
  };
  await readEvents(await findLogs([path]), reader, io);
  const more = events - MAX_EVENTS;
  return {
    requests,
    isDamaged: damaged.length > 0,
    notes: [...damaged, ...(more > 0 ? [`skipped ${more} more events. Use simulate for a whole log`] : [])],
  };
}

export function toSentence({ message, commandHint }: UnclearRequest): string {
  return message.endsWith('?') ? message : `${message}${commandHint}.`;
}

/** Runs an action and converts an UnclearRequest into a UsageError. */
export async function withUsageErrors<T>(action: () => T | Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    if (!(error instanceof UnclearRequest)) throw error;
    throw new UsageError(toSentence(error));
  }
}
