/** Matches the `auditID` JSON key, even if the event is embedded in another JSON string and its quotes are escaped. */
const EVENT_IDS = /auditID\\*"\s*:/g;
const COMMENT_LINES = /^[ \t]*#.*/gm;
/** Matches a key of a policy in YAML. No log has such a line, because events are JSON. */
const YAML_POLICY_KEY = /^[ \t-]*(?:rules|level):/m;
const MANIFEST_HEADER = /^[ \t{]*["']?(?:apiVersion|kind)["']? *:/m;
const RULE_LEVEL = /\blevel["']? *:/;
/** Matches the fields in which a manifest can have an encoded policy. */
const MANIFEST_BODY = /\b(?:data|binaryData|spec)["']? *:/;

/** The number of bytes to read in order to distinguish a log from a policy. */
const HEAD_BYTES = 64 * 1024;
const MAX_POLICY_BYTES = 1024 * 1024;

export function countEvents(text: string): number {
  return YAML_POLICY_KEY.test(text) ? 0 : (text.replace(COMMENT_LINES, '').match(EVENT_IDS)?.length ?? 0);
}

export function hasRules(text: string): boolean {
  return RULE_LEVEL.test(text);
}

/** Reports whether a text has a header and a body, unlike a few lines that belong into another policy. */
export function isWholePolicy(text: string): boolean {
  return MANIFEST_HEADER.test(text) && (hasRules(text) || MANIFEST_BODY.test(text));
}

/** Reports whether a file is small, readable and has no audit events. Unless `isExpected` is set, it must also look like a policy. */
export async function isPolicyFile(file: File, isExpected: boolean): Promise<boolean> {
  const head = await file
    .slice(0, HEAD_BYTES)
    .text()
    .catch(() => '\0');
  // A NUL byte indicates a compressed file.
  if (file.size > MAX_POLICY_BYTES || head.includes('\0') || countEvents(head) > 0) return false;
  // A log that was exported as a table has auditID as the name of a column.
  return (
    MANIFEST_HEADER.test(head) || (isExpected && (YAML_POLICY_KEY.test(head) || !head.includes('auditID')))
  );
}
