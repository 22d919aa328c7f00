import type { AuditPolicy } from '../../policy/types.ts';
import { renderDecision, quoteWith, renderCondition, type Language } from './language.ts';
import { BLANK_MESSAGE, JSON_MESSAGE, KNOWN_OPENING, VALIDATION_FAILURE } from '../redaction/errors.ts';
import { REDACTED, REDACTED_EVENT } from '../redaction/marks.ts';
import { omitsManagedFields, REDACTION, toFilterRules, type FilterRule } from './filter-rules.ts';
import * as patterns from './patterns.ts';

const VRL: Language = {
  // Vector gives && and || the same precedence.
  and: (conditions) => (conditions.length > 1 ? `(${conditions.join(' && ')})` : conditions.join('')),
  or: '||',
  compare: {
    is: (field, text) => `request.${field} == ${text}`,
    includes: (field, text) => `includes(request.${field}, ${text})`,
    startsWith: (field, text) => `starts_with(request.${field}, ${text})`,
    exists: (field) => `request.${field} != null`,
    isMissing: (field) => `request.${field} == null`,
  },
  quote: (text) => quoteWith((code) => `\\u{${code}}`, /["\\{}]/g, text),
};

/**
 * A client can send a body that parse_json rejects, such as `1e999`. These statements then read the fields before and after the bodies. The
 * bodies follow a closing brace, unlike a key of the same name in `user.extra`.
 */
const PARSE_WITHOUT_BODIES = String.raw`
is_cut = false
is_parsed = event != {}
if !is_parsed {
  head = parse_regex(message, r'^(?P<text>.*?[}]),"(?:request|response)Object":').text ?? parse_regex(message, r'^(?P<text>.*?),"responseStatus":[{]').text ?? ""
  tail = parse_regex(message, r'(?P<text>,"requestReceivedTimestamp":"[^"]*","stageTimestamp":"[^"]*"(?:,"annotations":[{](?:"(?:[^"\\]|\\.)*"[:,]?)*[}])?)[}]\z').text ?? ""
  is_cut = tail == ""
  event = object(parse_json(head + tail + "}") ?? null) ?? {}
  event.annotations."audit.k8s.io/truncated" = "true"
}`;

/** Removes managed fields from objects, lists and tables. Patches are skipped, because kube-apiserver records them verbatim. */
const OMIT_MANAGED_FIELDS = `
  if decision.omitManagedFields {
    if request.verb != "patch" { del(event.requestObject.metadata.managedFields) }
    del(event.responseObject.metadata.managedFields)
    if is_array(event.responseObject.items) {
      event.responseObject.items = map_values(array(event.responseObject.items) ?? []) -> |item| {
        del(item.metadata.managedFields)
        item
      }
    }
    if is_array(event.responseObject.rows) {
      event.responseObject.rows = map_values(array(event.responseObject.rows) ?? []) -> |row| {
        del(row.object.metadata.managedFields)
        row
      }
    }
  }`;

const toRegex = (pattern: string): string => `r'${pattern.replaceAll("'", String.raw`\x27`)}'`;
const FAILURE = `event.annotations."${VALIDATION_FAILURE}"`;
const BLANK_MESSAGES = `${toRegex(JSON_MESSAGE.source)}, ${VRL.quote(BLANK_MESSAGE)}`;

/** A body that could not be parsed is not in the event, so writing the event removes it. */
const REDACT_ERROR = `
  unredacted = event
  is_redacted = false
  is_failed = ${renderCondition(REDACTION.isFailedWrite, VRL)}
  if is_failed {
    known = parse_regex(string(request.message) ?? "", ${toRegex(`(?P<text>${KNOWN_OPENING})`)}).text ?? null
    if known != request.message {
      del(event.responseObject)
      del(event.responseStatus.message)
      if known != null { event.responseStatus.message = replace(string(known) ?? "", r':$', "") + ": ${REDACTED}" }
      if match(string(event.responseStatus.reason) ?? "", r'[^A-Za-z]') { del(event.responseStatus.reason) }
      if exists(event.responseStatus.details) {
        event.responseStatus.details = parse_json(replace(encode_json(event.responseStatus.details), ${BLANK_MESSAGES})) ?? {}
      }
      if exists(${FAILURE}) { ${FAILURE} = replace(string(${FAILURE}) ?? "", ${BLANK_MESSAGES}) }
    }
    if ${renderCondition(REDACTION.isCredential, VRL)} {
      del(event.requestObject)
      is_redacted = !is_parsed
    }
  }`;

/** Vector expands `$1` in its configuration, but not in a program's own file. */
const renderReplacements = (name: string, replacements: readonly patterns.Replacement[]): string =>
  replacements
    .map(([pattern, groups]) => `\n    ${name} = replace(${name}, ${toRegex(pattern)}, s'${groups}')`)
    .join('');

const BLANK_SECRETS = `
  uri = parse_regex(string(event.requestURI) ?? "", r'^(?P<address>[^?]*)(?P<query>[?].*)') ?? {}
  query = string(uri.query) ?? ""
  if ${renderCondition(REDACTION.isConnection, VRL)} && query != "" && !match(query, ${toRegex(patterns.RUNS_PASSWORD)}) {${renderReplacements('query', patterns.QUERY_REPLACEMENTS)}
    event.requestURI = (string(uri.address) ?? "") + query
  }
  if ${renderCondition(REDACTION.isWorkload, VRL)} && match(message, ${toRegex(patterns.MAY_HAVE_SECRET)}) {
    names = ["requestObject", "responseObject", "annotations"]
    if request.verb == "patch" && match(encode_json(event.requestObject), ${toRegex(patterns.MOVES_VALUE)}) { names = ["responseObject", "annotations"] }
    bodies = encode_json(filter(event) -> |key, _value| { includes(names, key) })${renderReplacements('bodies', patterns.BODY_REPLACEMENTS)}
    blanked = object(parse_json(bodies) ?? null) ?? {}
    event = merge(event, blanked)
    is_redacted = is_redacted || !is_parsed
    if blanked == {} || (is_failed && match(replace(bodies, ${toRegex(patterns.BLANKED_ENV)}, ""), ${toRegex(patterns.ANY_ENV)})) {
      del(event.requestObject)
      del(event.responseObject)
    }
  }`;

/** Renders a program for Vector's `remap` transform. */
export function renderVectorProgram(policy: AuditPolicy, keepsEnv: boolean): string {
  const rules = toFilterRules(policy);
  return `# An audit policy as a program for Vector's transform "remap".
# The message must be the text of one event. Other messages pass unchanged.
message = string(get(., ["message"]) ?? null) ?? ""
event = object(parse_json(message) ?? null) ?? {}${PARSE_WITHOUT_BODIES}
if exists(event.auditID) {
  request = { "apiGroup": "", "namespace": "", "subresource": "", "name": "" }
  request = merge(request, object(event.objectRef) ?? {})
  request.verb = event.verb
  request.message = event.responseStatus.message
  subresource = string(event.objectRef.subresource) ?? ""
  if event.verb == "create" && subresource == "" { request.name = "" }
  request.target = event.objectRef.resource
  if subresource != "" { request.target = (string(event.objectRef.resource) ?? "") + "/" + subresource }
  request.path = decode_percent(string(split(string(event.requestURI) ?? "", "?", limit: 2)[0]) ?? "")
  request.groups = []
  if (string(event.user.username) ?? "") != "" {
    request.username = event.user.username
    request.groups = array(event.user.groups) ?? []
  }

  decision = {"level":null,"omitStages":[],"omitManagedFields":false}
${rules.map(renderStatement).join('')}\
  if decision.level == null || decision.level == "None" || includes(decision.omitStages, event.stage) { abort }

  recorded = event
  if decision.level == "Metadata" && event.level != "Metadata" {
    event.level = decision.level
    del(event.requestObject)
    del(event.responseObject)
    event.annotations = filter(object(event.annotations) ?? {}) -> |key, _value| {
      !starts_with(key, "patch.webhook.admission.k8s.io/")
    }
    if event.annotations == {} { del(event.annotations) }
  } else if decision.level == "Request" && event.level == "RequestResponse" {
    event.level = decision.level
    del(event.responseObject)
  }${omitsManagedFields(rules) ? OMIT_MANAGED_FIELDS : ''}
${REDACT_ERROR}${keepsEnv ? '' : BLANK_SECRETS}
  if is_redacted || event != unredacted { event.annotations."${REDACTED_EVENT}" = "true" }
  if is_cut || event != recorded { message = encode_json(event) }
  .message = message
}
`;
}

/** Uses separate `if` statements, because Vector takes seconds to compile an `else if` chain of 100 rules. */
function renderStatement(rule: FilterRule): string {
  const terms = rule.conditions.map((term) => renderCondition(term, VRL));
  const when = ['decision.level == null', ...terms].join(' && ');
  return `  if ${when} { decision = ${renderDecision(rule)} }\n`;
}
