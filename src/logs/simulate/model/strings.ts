import type { RequestAttributes } from '../../../policy/evaluate.ts';
import { copyString } from '../../../text/escape.ts';

/** The maximum length of a name that is used only for display. */
const MAX_NAME_LENGTH = 200;
/** The attributes of an example request are truncated to this length. */
export const MAX_VALUE_LENGTH = 500;
const MAX_GROUPS = 20;

export function clip(text: string, max = MAX_NAME_LENGTH): string {
  return text.length <= max ? text : `${text.slice(0, max - 1)}…`;
}

/** Shortens policy titles to the file or object name, unless two titles would become identical. */
export function shortenTitles(titles: readonly string[]): string[] {
  const short = titles.map((title) => title.split(/[/ ]/).at(-1) ?? title);
  return short.map((name, index) =>
    short.indexOf(name) === short.lastIndexOf(name) ? name : (titles[index] ?? name),
  );
}

/** Copies a request for long-term storage, truncating long attributes. */
export function copyRequest(request: RequestAttributes): RequestAttributes {
  const groups = request.groups.slice(0, MAX_GROUPS);
  return mapRequest({ ...request, groups }, (text) => copyString(clip(text, MAX_VALUE_LENGTH)));
}

export function mapRequest(request: RequestAttributes, convert: (text: string) => string): RequestAttributes {
  return {
    ...request,
    user: request.user === null ? null : convert(request.user),
    groups: request.groups.map(convert),
    verb: convert(request.verb),
    namespace: convert(request.namespace),
    apiGroup: convert(request.apiGroup),
    apiVersion: convert(request.apiVersion),
    resource: convert(request.resource),
    subresource: convert(request.subresource),
    name: convert(request.name),
    path: convert(request.path),
  };
}

/** Compares strings by code unit, so that the order does not depend on the locale. */
export function compareStrings(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
