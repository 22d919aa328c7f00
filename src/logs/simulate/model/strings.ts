import type { RequestAttributes } from '../../../policy/evaluate.ts';
import { copyString } from '../../../text/escape.ts';

/** Longer names are cut, because only people read them. */
const MAX_NAME_LENGTH = 200;
/** Longer parts of an example are cut. */
export const MAX_ATTRIBUTE_LENGTH = 500;
const MAX_GROUPS = 20;

export function clip(text: string, max = MAX_NAME_LENGTH): string {
  return text.length <= max ? text : `${text.slice(0, max - 1)}…`;
}

/** Shortens titles of policies to the name of the file or object, unless two would be the same. */
export function shortenTitles(titles: readonly string[]): string[] {
  const short = titles.map((title) => title.split(/[/ ]/).at(-1) ?? title);
  return short.map((name, index) =>
    short.indexOf(name) === short.lastIndexOf(name) ? name : (titles[index] ?? name),
  );
}

/** Copies a request that will be kept, and cuts long parts. */
export function copyRequest(request: RequestAttributes): RequestAttributes {
  const groups = request.groups.slice(0, MAX_GROUPS);
  return mapRequest({ ...request, groups }, (text) => copyString(clip(text, MAX_ATTRIBUTE_LENGTH)));
}

/** Changes every text of a request. */
export function mapRequest(
  request: RequestAttributes,
  transform: (text: string) => string,
): RequestAttributes {
  return {
    ...request,
    user: request.user === null ? null : transform(request.user),
    groups: request.groups.map(transform),
    verb: transform(request.verb),
    namespace: transform(request.namespace),
    apiGroup: transform(request.apiGroup),
    apiVersion: transform(request.apiVersion),
    resource: transform(request.resource),
    subresource: transform(request.subresource),
    name: transform(request.name),
    path: transform(request.path),
  };
}

/** Compares code units, so the order does not depend on the locale. */
export function compareCodeUnits(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
