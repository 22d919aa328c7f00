import { getList, getString, isObject, type JsonObject } from '../../api/json.ts';
import { REDACTED } from './marks.ts';

/** kube-apiserver logs the error of a request at every level, and an error can quote the request or the stored object. */

export const WRITE_VERBS = ['create', 'update', 'patch', 'delete', 'deletecollection'];
/** A connection can have the verb `get`, and its error can quote the command or the query. */
export const CONNECTIONS = ['exec', 'attach', 'portforward', 'proxy'];
/** A failed write of these resources also loses its request body. */
export const CREDENTIAL_RESOURCES = ['secrets', 'tokenreviews', 'oauthclients'];
/** A ValidatingAdmissionPolicy with the action `Audit` repeats its messages in this annotation. */
export const VALIDATION_FAILURE = 'validation.policy.admission.k8s.io/validation_failure';

/** The texts that an opening may contain. Each is one character class, so that Lua can match it too. */
export const PLACEHOLDERS = {
  WORD: '[A-Za-z0-9./-]*',
  NAME: `[^"'\\\\]*`,
  PATH: '[^ ]*',
  GROUPS: '[^)]*',
  REST: '.*',
};

const OBJECTS = ['WORD "NAME"', 'WORD'];
const DENIALS = [
  // The authorizer has not seen the body.
  'User REST',
  'user "NAME" (groups=GROUPS) is attempting to grant RBAC permissions not currently held',
  // This names only containers, volumes and their security settings.
  'violates PodSecurity REST',
  "ValidatingAdmissionPolicy 'NAME' with binding 'NAME' denied request",
  "ValidatingAdmissionPolicy 'NAME' denied request",
  "policy 'NAME' with binding 'NAME' denied request",
  'policy "NAME" denied request',
  'exceeded quota: WORD',
  'failed quota: WORD',
  'unable to create new content in namespace WORD because it is being terminated',
  'error looking up service account WORD: serviceaccount "NAME" not found',
];

/**
 * The openings of messages that are known to quote no value. A message keeps the first opening that matches, and loses its rest, so an
 * unknown or reworded error can only lose text.
 */
export const OPENINGS = [
  ...OBJECTS.flatMap((object) => DENIALS.map((denial) => `${object} is forbidden: ${denial}`)),
  'WORD "NAME" is forbidden',
  'forbidden: User REST',
  'Unauthorized',
  'admission webhook "NAME" denied the request',
  'Internal error occurred: failed calling webhook "NAME"',
  'WORD "NAME" is invalid: PATH:',
  'WORD "NAME" is invalid',
  'failed to create typed patch object (PATH PATH PATH .WORD:',
  'failed to create typed patch object',
  'WORD in version "NAME" cannot be handled as a WORD: strict decoding error: unknown field "NAME"',
  'WORD in version "NAME" cannot be handled as a WORD',
  'WORD "NAME" already exists',
  'WORD "NAME" not found',
  'Operation cannot be fulfilled on WORD "NAME": the object has been modified; please apply your changes to the latest version and try again',
  'Operation cannot be fulfilled on WORD "NAME"',
  'Apply failed with WORD conflictWORD',
  "Cannot evict pod as it would violate the pod's disruption budget.",
  'pod WORD does not have a host assigned',
  'container WORD is not valid for pod WORD',
  'Timeout: request did not complete within WORD timeout',
  'etcdserver: request timed out',
];

/** Converts an opening to a pattern. */
export function formatOpening(
  opening: string,
  escape: (text: string) => string,
  placeholders = PLACEHOLDERS,
): string {
  return opening
    .split(/(WORD|NAME|PATH|GROUPS|REST)/)
    .map((part, index) => (index % 2 === 0 ? escape(part) : placeholders[part as keyof typeof PLACEHOLDERS]))
    .join('');
}

/** Matches the known opening of a message, in JavaScript, Go and Rust. */
export const KNOWN_OPENING = `^(?:${OPENINGS.map((opening) =>
  formatOpening(opening, (text) => text.replaceAll(/[.()]/g, String.raw`\$&`)),
).join('|')})`;

// eslint-disable-next-line no-restricted-syntax -- it consists of constants, and a test lints it
const KNOWN = new RegExp(KNOWN_OPENING);

export function isFailedWrite({ objectRef, responseStatus, verb }: JsonObject): boolean {
  return (
    getString(responseStatus, 'message') !== undefined &&
    (WRITE_VERBS.includes(verb as string) || CONNECTIONS.includes(getString(objectRef, 'subresource') ?? ''))
  );
}

/** Returns undefined if the whole message is known to quote no value. */
export function redactStatus(status: JsonObject): JsonObject | undefined {
  const { code, details, message, metadata, reason } = status;
  const opening = KNOWN.exec(message as string)?.[0];
  if (opening === message) return undefined;
  return {
    metadata: metadata && {},
    status: keepWord(status.status),
    message: opening && `${opening.replace(/:$/, '')}: ${REDACTED}`,
    reason: keepWord(reason),
    details: isObject(details) ? redactDetails(details) : undefined,
    code: typeof code === 'number' ? code : undefined,
  };
}

function redactDetails(details: JsonObject): JsonObject {
  const names = ['name', 'group', 'kind', 'uid'].map((key) => [key, getString(details, key)] as const);
  const causes = getList(details, 'causes').map((cause) => ({
    reason: keepWord(getString(cause, 'reason')),
    field: getString(cause, 'field'),
  }));
  return { ...Object.fromEntries(names), causes: causes.length > 0 ? causes : undefined };
}

/** Older webhooks put their message into the reason. */
function keepWord(text: unknown): string | undefined {
  return typeof text === 'string' && /^[A-Za-z]*$/.test(text) ? text : undefined;
}

/** Matches each message in the JSON of `VALIDATION_FAILURE`, or of a Status's details. */
export const JSON_MESSAGE = /"message":"[^"\\]*(?:\\.[^"\\]*)*"/g;
export const BLANK_MESSAGE = `"message":"${REDACTED}"`;
