import assert from 'node:assert/strict';

/** Returns the line for `metadata.annotations` that a denial offers, as a user would copy it. */
export function extractAcceptance(denial: string): string {
  const [line] = /auditpolicy\.dev\/\S+: "[^"]+"/.exec(denial) ?? [];
  assert.ok(line, `the denial offers no annotation: ${denial}`);
  return line;
}
