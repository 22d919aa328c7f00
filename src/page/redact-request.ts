import { toEventRequest } from '../analysis/request-parsing/audit-event.ts';
import { predictRequests } from '../analysis/request-parsing/kubectl.ts';
import { withoutKubectl } from '../analysis/request-parsing/kubectl-line.ts';
import { UnclearRequest } from '../analysis/request-parsing/request-spec.ts';
import { getString } from '../api/json.ts';
import { toRequestPath } from '../policy/request-path.ts';
import { quoteShellWord } from '../text/escape.ts';
import { findFirstEvent, isEvent, splitCommand } from './asked-request.ts';

/** Splits a word such as `--raw=/healthz?token=a` or `-lapp=web` into its values and the separators between them. */
const SEPARATOR = /(^-\w|[=,?&:/])/;

/** Reduces a command or an audit event to what a rule can match, because the rest may be secret. Returns "" for any other text. */
export function redactRequest(request: string): string {
  return isEvent(request) ? redactEvent(request) : (unlessUnclear(() => redactCommand(request)) ?? '');
}

function redactEvent(text: string): string {
  const event = findFirstEvent(text);
  if (event === undefined) return '';
  const { request } = toEventRequest(event);
  const { user, groups, verb, name, isResourceRequest } = request;
  return JSON.stringify({
    kind: 'Event',
    level: event.level,
    stage: event.stage,
    verb,
    // The query can have secrets, such as the command of an exec request.
    requestURI: isResourceRequest ? toRequestPath(request) : getString(event, 'requestURI')?.split('?')[0],
    user: { username: user ?? undefined, groups },
    // The path of a list or a watch does not have the name that a field selector selects.
    ...(isResourceRequest && { objectRef: { name } }),
  });
}

/** Removes every word, and then every part of a word, without which kubectl sends the same requests. This needs no list of secret flags. */
function redactCommand(command: string): string {
  let words = withoutKubectl(splitCommand(command));
  const expected = describeRequests(words);
  const keepIfSame = (candidate: string[]): boolean => {
    const isSame = unlessUnclear(() => describeRequests(candidate)) === expected;
    if (isSame) words = candidate;
    return isSame;
  };
  const shortenWord = (at: number): void => {
    const parts = (words[at] ?? '').split(SEPARATOR);
    for (let part = parts.length - 1; part >= 0; part--) {
      const word = parts.toSpliced(part, 1).join('');
      // Only a flag's value may become empty. Another word that is needed but can be anything is a subcommand, as in `set env`.
      const isAllowed = word !== '' || words[at - 1]?.startsWith('-');
      if (isAllowed && keepIfSame(words.with(at, word))) parts.splice(part, 1);
    }
  };
  for (let at = words.length - 1; at >= 0; at--) {
    // A flag and its value can only be removed together.
    if (at > 0 && keepIfSame(words.toSpliced(at - 1, 2))) at--;
    else if (!keepIfSame(words.toSpliced(at, 1))) shortenWord(at);
  }
  return ['kubectl', ...words].map(quoteShellWord).join(' ');
}

/** Rules match the path only if a request is not for a resource. */
function describeRequests(words: readonly string[]): string {
  const targets = predictRequests(words).steps.map(({ target }) => target);
  return JSON.stringify(
    targets.map((target) => (target.isResourceRequest ? { ...target, path: '' } : target)),
  );
}

function unlessUnclear(compute: () => string): string | undefined {
  try {
    return compute();
  } catch (error) {
    if (error instanceof UnclearRequest) return undefined;
    throw error;
  }
}
