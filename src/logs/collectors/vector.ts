import type { AuditPolicy } from '../../policy/types.ts';
import { renderDecision, quoteWith, renderCondition, type Language } from './language.ts';
import { ENV_PATTERNS, HAS_ENV, listGroups, QUOTING_FIELDS } from '../redaction/rules.ts';
import { omitsManagedFields, toFilterRules, toQuoteFilters, type FilterRule } from './filter-rules.ts';

const VRL: Language = {
  // Vector gives && and || the same precedence.
  and: (conditions) => (conditions.length > 1 ? `(${conditions.join(' && ')})` : conditions.join('')),
  or: '||',
  compare: {
    is: (field, text) => `request.${field} == ${text}`,
    includes: (field, text) => `includes(request.${field}, ${text})`,
    startsWith: (field, text) => `starts_with(request.${field}, ${text})`,
    contains: (field, text) => `contains(string(request.${field}) ?? "", ${text})`,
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
if event == {} {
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

function renderQuoteRemoval(keepsEnv: boolean): string {
  return toQuoteFilters(keepsEnv)
    .map(({ bodies, condition }) => {
      const fields = [...QUOTING_FIELDS.map((field) => `responseStatus.${field}`), ...bodies];
      return `  if ${renderCondition(condition, VRL)} { ${fields.map((field) => `del(event.${field})`).join('; ')} }\n`;
    })
    .join('');
}

/** Vector expands `$1` in its configuration, but not in a program's own file. */
const BLANK_ENV = `
  if match(message, r'${HAS_ENV}') {${ENV_PATTERNS.map(
    (pattern) => `
    message = replace(message, r'${pattern.source}', "${listGroups(pattern, (group) => `$${group}`)}")`,
  ).join('')}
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
${renderQuoteRemoval(keepsEnv)}\
  if is_cut || event != recorded { message = encode_json(event) }${keepsEnv ? '' : BLANK_ENV}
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
