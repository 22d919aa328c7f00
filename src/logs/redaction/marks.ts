/** Replaces each removed value. `kubectl config view` uses the same word, and a URL needs no escape for it. */
export const REDACTED = 'REDACTED';

/** Every event that redaction has changed has this annotation, with the value `true`. */
export const REDACTED_EVENT = 'auditpolicy.dev/redacted';
