import { findClosest } from '../../policy/suggest.ts';
import { COMMANDS, COMMANDS_WITHOUT_REQUESTS } from './kubectl-commands.ts';
import { parseKubectl, type KubectlLine, withoutKubectl } from './kubectl-line.ts';
import type { ManifestObject, Step } from './kubectl-steps.ts';
import { type RequestNote, noteUnknownResource, UnclearRequest } from './request-spec.ts';
import { findResource } from '../../policy/resource-name.ts';
import type { AuditPolicy } from '../../policy/types.ts';

export interface KubectlRequests {
  steps: readonly Step[];
  notes: readonly RequestNote[];
}

const WRITES: readonly string[] = ['create', 'update', 'patch', 'delete'];

/**
 * Predicts the requests that kubectl 1.36 sends for a command line, without running it.
 * @param objects the objects in the `-f` files, or undefined if the files were not read
 * @param apiGroup the group of a resource that is not in the built-in table
 * @param policies show which plurals of custom resources need no guess
 * @throws UnclearRequest if the command is unknown or sends no requests
 */
export function predictRequests(
  line: readonly string[],
  objects?: readonly ManifestObject[],
  apiGroup?: string,
  policies: readonly AuditPolicy[] = [],
): KubectlRequests {
  const parsed = parse(line);
  const { command, flags } = parsed;
  const build = findCommand(command);
  if (build === undefined) throw toUnknownCommandError(command);
  const all = build({
    ...parsed,
    policies,
    ...(objects === undefined ? {} : { objects }),
    ...(apiGroup === undefined ? {} : { apiGroup }),
  });
  const isClientDryRun = flags.get('dry-run')?.at(-1) === 'client';
  const steps = all.filter(({ target }) => !isClientDryRun || !WRITES.includes(target.verb));
  if (steps.length === 0) throw new UnclearRequest(`kubectl ${command} sends no request with these flags`);
  return { steps, notes: [...noteImpersonation(parsed), ...noteUnknownResources(line, steps, apiGroup)] };
}

/** Checks the command before the flags, because "unknown command" is a more helpful error than "unknown flag". */
function parse(line: readonly string[]): KubectlLine {
  const [first = ''] = withoutKubectl(line);
  if (!first.startsWith('-') && findCommand(first) === undefined) throw toUnknownCommandError(first);
  return parseKubectl(line);
}

function findCommand(word: string): (typeof COMMANDS)[string] | undefined {
  return Object.hasOwn(COMMANDS, word) ? COMMANDS[word] : undefined;
}

/** Returns the files passed with `-f`, which the caller must read. The list is empty if `--raw` is set. */
export function listManifestFiles(line: readonly string[]): readonly string[] {
  const { flags } = parse(line);
  return flags.has('raw') ? [] : (flags.get('filename') ?? []);
}

function toUnknownCommandError(command: string): UnclearRequest {
  if (command === '')
    return new UnclearRequest('no kubectl command given. For example: kubectl get secrets -n prod');
  if (COMMANDS_WITHOUT_REQUESTS.includes(command))
    return new UnclearRequest(`kubectl ${command} sends no request to audit`);
  const intended = findClosest(command, Object.keys(COMMANDS));
  const message = `unknown command: kubectl ${command}`;
  return intended === undefined
    ? new UnclearRequest(
        message,
        '. For plugins and other programs, describe the request with --verb and --resource',
      )
    : new UnclearRequest(`${message}. Did you mean "${intended}"?`);
}

function noteImpersonation({ flags }: KubectlLine): RequestNote[] {
  return flags.has('as') || flags.has('as-group')
    ? [{ message: 'audit rules see the user who logs in, not the user of --as', missing: 'user' }]
    : [];
}

function noteUnknownResources(
  line: readonly string[],
  steps: readonly Step[],
  apiGroup: string | undefined,
): RequestNote[] {
  const words = line.flatMap((text) => text.split(/[,./?]/));
  const notes = steps.flatMap(({ target: { resource, apiGroup: group, isResourceRequest } }) =>
    isResourceRequest
      ? noteUnknownResource(
          findResource(resource, group).isKnown,
          resource,
          group,
          apiGroup !== undefined,
          !words.includes(resource),
        )
      : [],
  );
  return [...new Map(notes.map((note) => [note.message, note])).values()];
}
