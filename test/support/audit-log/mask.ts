/**
 * Values that differ between API servers under any policy, with their replacements. They are replaced in the text of a
 * line, so that lengths can be compared, too. An event's audit ID and the time of its request stay, because the
 * simulator identifies the event by them. Their lengths are always the same.
 */
const DIFFERENT: readonly (readonly [why: string, what: RegExp, instead: string])[] = [
  ['UIDs are random', /(?<!"auditID":")\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g, 'UID'],
  [
    'timestamps differ between runs',
    /(?<!"requestReceivedTimestamp":")\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z/g,
    '2026-01-01T00:00:00Z',
  ],
  ["resource versions count all writes, including the API server's own", /("resourceVersion":")\d+/g, '$11'],
  ['URIs contain resource versions', /(resourceVersion=)[1-9]\d+/g, '$11'],
  ['continue tokens contain a resource version', /("continue":"|continue=)[\w-]+/g, '$1NEXT'],
  ['generated names have a random suffix', /\bgenerated-[a-z0-9]{5}\b/g, 'generated-xxxxx'],
  ["tokens are signed with the server's key", /\beyJ[\w-]+\.[\w-]+\.[\w-]+/g, 'TOKEN'],
  ['the stand-in kubelet listens on a random port', /("Port":|127\.0\.0\.1:)\d+/g, '$11'],
  ['tables show ages', /,"\d+s"(?=[,\]])/g, ',"0s"'],
  [
    'any of several matching bindings may be given as the reason',
    /(?<="authorization\.k8s\.io\/reason":"RBAC: allowed by )(?:[^"\\]|\\.)*/g,
    'SOME',
  ],
  [
    'requests slower than half a second get latency annotations',
    /"apiserver\.latency\.k8s\.io\/[\w-]+":"[^"]*",?/g,
    '',
  ],
];

/** Masks every value that does not depend on the policy. The result is still a valid event. */
export function maskLine(line: string): string {
  return DIFFERENT.reduce((text, [, what, instead]) => text.replace(what, instead), line);
}
