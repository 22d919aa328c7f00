import type { AuditPolicy } from '../../policy/types.ts';
import { renderDecision, quoteWith, renderCondition, type Language } from './language.ts';
import { BLANK_MESSAGE, JSON_MESSAGE, KNOWN_OPENING, VALIDATION_FAILURE } from '../redaction/errors.ts';
import { REDACTED, REDACTED_EVENT } from '../redaction/marks.ts';
import { omitsManagedFields, REDACTION, toFilterRules, type FilterRule } from './filter-rules.ts';
import * as patterns from './patterns.ts';

const OTTL: Language = {
  and: (conditions) => conditions.join(' and '),
  or: 'or',
  compare: {
    is: (field, text) => `log.cache["${field}"] == ${text}`,
    includes: (field, text) => `ContainsValue(log.cache["${field}"], ${text})`,
    startsWith: (field, text) => `HasPrefix(log.cache["${field}"], ${text})`,
    exists: (field) => `log.cache["${field}"] != nil`,
    isMissing: (field) => `log.cache["${field}"] == nil`,
  },
  // The collector expands ${NAME} in its configuration, so a literal $ must be written as $$.
  quote: (text) =>
    quoteWith((code) => String.raw`\U${code.padStart(8, '0')}`, /["\\]/g, text).replaceAll('$', '$$$$'),
};

/**
 * A client can send a body that ParseJSON rejects, such as `1e999`, and a long line can be cut. These statements then read the fields before
 * and after the bodies. The bodies follow a closing brace, unlike a key of the same name in `user.extra`. A cut line has lost its times, so
 * it gets the time of reading.
 */
const PARSE_WITHOUT_BODIES = String.raw`
merge_maps(log.cache, ExtractPatterns(log.body, "^(?P<head>.*?[}]),\"(?:request|response)Object\":"), "upsert") where log.cache["event"] == nil
merge_maps(log.cache, ExtractPatterns(log.body, "^(?P<head>.*?),\"responseStatus\":[{]"), "upsert") where log.cache["event"] == nil and log.cache["head"] == nil
merge_maps(log.cache, ExtractPatterns(log.body, "(?P<tail>,\"requestReceivedTimestamp\":\"[^\"]*\",\"stageTimestamp\":\"[^\"]*\"(?:,\"annotations\":[{](?:\"(?:[^\"\\\\]|\\\\.)*\"[:,]?)*[}])?)[}]\\z"), "upsert") where log.cache["head"] != nil
set(log.cache["cut"], true) where log.cache["head"] != nil and log.cache["tail"] == nil
set(log.cache["tail"], FormatTime(log.observed_time, ",\"requestReceivedTimestamp\":\"%Y-%m-%dT%H:%M:%S.%fZ\",\"stageTimestamp\":\"%Y-%m-%dT%H:%M:%S.%fZ\"")) where log.cache["head"] != nil and log.cache["tail"] == nil
set(log.cache["event"], ParseJSON(Concat([log.cache["head"], log.cache["tail"], "}"], ""))) where log.cache["head"] != nil
set(log.cache["event"]["annotations"]["audit.k8s.io/truncated"], "true") where log.cache["head"] != nil`;

/** OTTL functions fail on a missing field, and the collector skips a statement if its condition fails to evaluate. */
const PARSE_EVENT = `
set(log.body, String(log.body)) where IsMap(log.body)
set(log.cache, {"apiGroup": "", "namespace": "", "subresource": "", "name": "", "groups": [], "omitStages": []})
set(log.cache["event"], ParseJSON(log.body))${PARSE_WITHOUT_BODIES}
set(log.cache["level"], "no event") where log.cache["event"]["auditID"] == nil
set(log.cache["verb"], log.cache["event"]["verb"])
set(log.cache["message"], log.cache["event"]["responseStatus"]["message"]) where log.cache["event"]["responseStatus"]["message"] != nil
merge_maps(log.cache, log.cache["event"]["user"], "upsert") where log.cache["event"]["user"]["username"] != nil and log.cache["event"]["user"]["username"] != ""
merge_maps(log.cache, log.cache["event"]["objectRef"], "upsert") where log.cache["event"]["objectRef"] != nil
set(log.cache["name"], "") where log.cache["verb"] == "create" and log.cache["subresource"] == ""
set(log.cache["target"], log.cache["resource"])
set(log.cache["target"], Concat([log.cache["resource"], log.cache["subresource"]], "/")) where log.cache["subresource"] != ""
set(log.cache["path"], Split(log.cache["event"]["requestURI"], "?")[0]) where log.cache["resource"] == nil and log.cache["event"]["requestURI"] != nil
set(log.cache["path"], URL(log.cache["path"])["url.path"]) where IsMatch(log.cache["path"], "%")`;

const APPLY_DECISION = `
set(log.attributes["audit.drop"], true) where log.cache["level"] == nil or log.cache["level"] == "None" or ContainsValue(log.cache["omitStages"], log.cache["event"]["stage"])
set(log.cache["lower"], true) where log.cache["level"] == "Metadata" and log.cache["event"]["level"] != "Metadata"
set(log.cache["lower"], true) where log.cache["level"] == "Request" and log.cache["event"]["level"] == "RequestResponse"
set(log.cache["event"]["level"], log.cache["level"]) where log.cache["lower"] == true
delete_key(log.cache["event"], "responseObject") where log.cache["lower"] == true
delete_key(log.cache["event"], "requestObject") where log.cache["lower"] == true and log.cache["level"] == "Metadata"
delete_matching_keys(log.cache["event"]["annotations"], "^patch[.]webhook[.]admission[.]k8s[.]io/") where log.cache["lower"] == true and log.cache["level"] == "Metadata" and log.cache["event"]["annotations"] != nil
delete_key(log.cache["event"], "annotations") where log.cache["lower"] == true and log.cache["event"]["annotations"] != nil and Len(log.cache["event"]["annotations"]) == 0
set(log.cache["cut"], true) where log.cache["lower"] == true`;

const WRITE_EVENT = `
set(log.body, String(log.cache["event"])) where log.cache["cut"] == true and log.cache["event"]["auditID"] != nil`;

/** The receiver's `json_parser` may have copied the event's fields into the attributes. */
const WRITE_ATTRIBUTES = `
delete_matching_keys(log.attributes, "^(requestObject|responseObject|annotations)$") where log.cache["cut"] == true and log.attributes["auditID"] != nil
merge_maps(log.attributes, log.cache["event"], "upsert") where log.cache["cut"] == true and log.attributes["auditID"] != nil`;

/** The request body of a patch keeps its managed fields, because kube-apiserver records patches verbatim. */
const OMIT_MANAGED_FIELDS = [
  ['log.cache["event"]["responseObject"]["metadata"]', ''],
  ['log.cache["event"]["requestObject"]["metadata"]', ' and log.cache["verb"] != "patch"'],
].map(([metadata, more]) => {
  const when = `where log.cache["omitManagedFields"] == true and ${metadata}["managedFields"] != nil${more}`;
  return `\nset(log.cache["cut"], true) ${when}\ndelete_key(${metadata}, "managedFields") ${when}`;
});

const { quote } = OTTL;
const EVENT = 'log.cache["event"]';
const STATUS = `${EVENT}["responseStatus"]`;
const FAILURE = `${EVENT}["annotations"]["${VALIDATION_FAILURE}"]`;
const BLANK_MESSAGES = `${quote(JSON_MESSAGE.source)}, ${quote(BLANK_MESSAGE)}`;

const REDACT_ERROR = `
set(log.cache["failed"], true) where ${renderCondition(REDACTION.isFailedWrite, OTTL)}
merge_maps(log.cache, ExtractPatterns(log.cache["message"], ${quote(`(?P<known>${KNOWN_OPENING})`)}), "upsert") where log.cache["failed"] == true
set(log.cache["redacted"], true) where log.cache["failed"] == true and log.cache["known"] != log.cache["message"]
delete_key(${EVENT}, "responseObject") where log.cache["redacted"] == true
delete_key(${STATUS}, "message") where log.cache["redacted"] == true
set(${STATUS}["message"], Concat([TrimSuffix(log.cache["known"], ":"), "${REDACTED}"], ": ")) where log.cache["redacted"] == true and log.cache["known"] != nil
delete_key(${STATUS}, "reason") where log.cache["redacted"] == true and IsMatch(${STATUS}["reason"], "[^A-Za-z]")
set(log.cache["details"], String(${STATUS}["details"])) where log.cache["redacted"] == true and ${STATUS}["details"] != nil
replace_pattern(log.cache["details"], ${BLANK_MESSAGES}) where log.cache["details"] != nil
set(${STATUS}["details"], ParseJSON(log.cache["details"])) where log.cache["details"] != nil
replace_pattern(${FAILURE}, ${BLANK_MESSAGES}) where log.cache["redacted"] == true and ${FAILURE} != nil
set(log.cache["credential"], true) where log.cache["failed"] == true and ${EVENT}["level"] != "Metadata" and ${renderCondition(REDACTION.isCredential, OTTL)}
delete_key(${EVENT}, "requestObject") where log.cache["credential"] == true
set(log.cache["redacted"], true) where log.cache["credential"] == true`;

/** Applies patterns to the text in `before`, and leaves the result in `after` if it differs. */
function renderReplacements(
  before: string,
  after: string,
  replacements: readonly patterns.Replacement[],
): string {
  const when = `where log.cache["${before}"] != nil`;
  return [
    `\nset(log.cache["${after}"], log.cache["${before}"]) ${when}`,
    ...replacements.map(
      (each) => `replace_pattern(log.cache["${after}"], ${each.map(quote).join(', ')}) ${when}`,
    ),
    `set(log.cache["redacted"], true) ${when} and log.cache["${after}"] != log.cache["${before}"]`,
  ].join('\n');
}

/** A body that could not be parsed is not in the event, so writing the event removes it. */
const BLANK_SECRETS = `
merge_maps(log.cache, ExtractPatterns(${EVENT}["requestURI"], "^(?P<address>[^?]*)(?P<query>[?].*)"), "upsert") where ${renderCondition(REDACTION.isConnection, OTTL)} and not IsMatch(${EVENT}["requestURI"], ${quote(patterns.RUNS_PASSWORD)})${renderReplacements('query', 'blanked query', patterns.QUERY_REPLACEMENTS)}
set(${EVENT}["requestURI"], Concat([log.cache["address"], log.cache["blanked query"]], "")) where log.cache["query"] != nil
set(log.cache["workload"], ${EVENT}) where ${EVENT}["level"] != "Metadata" and ${renderCondition(REDACTION.isWorkload, OTTL)} and IsMatch(log.body, ${quote(patterns.MAY_HAVE_SECRET)})
set(log.cache["redacted"], true) where log.cache["workload"] != nil and log.cache["head"] != nil
keep_keys(log.cache["workload"], ["requestObject", "responseObject", "annotations"]) where log.cache["workload"] != nil
delete_key(log.cache["workload"], "requestObject") where log.cache["workload"] != nil and log.cache["verb"] == "patch" and IsMatch(${EVENT}["requestObject"], ${quote(patterns.MOVES_VALUE)})
set(log.cache["bodies"], String(log.cache["workload"])) where log.cache["workload"] != nil${renderReplacements('bodies', 'blanked', patterns.BODY_REPLACEMENTS)}
set(log.cache["unreadable"], true) where log.cache["bodies"] != nil
set(log.cache["parsed"], ParseJSON(log.cache["blanked"])) where log.cache["bodies"] != nil
merge_maps(${EVENT}, log.cache["parsed"], "upsert") where log.cache["parsed"] != nil
set(log.cache["unreadable"], false) where log.cache["parsed"] != nil
replace_pattern(log.cache["blanked"], ${quote(patterns.BLANKED_ENV)}, "") where log.cache["bodies"] != nil and log.cache["failed"] == true
set(log.cache["unreadable"], true) where log.cache["failed"] == true and IsMatch(log.cache["blanked"], ${quote(patterns.ANY_ENV)})
delete_matching_keys(${EVENT}, "^(request|response)Object") where log.cache["unreadable"] == true
set(log.cache["redacted"], true) where log.cache["unreadable"] == true`;

const MARK_REDACTED = `
set(${EVENT}["annotations"]["${REDACTED_EVENT}"], "true") where log.cache["redacted"] == true
set(log.cache["cut"], true) where log.cache["redacted"] == true`;

/** Renders the processors as a configuration file that the collector can load alongside its main configuration. */
export function renderOtelProcessors(policy: AuditPolicy, keepsEnv: boolean): string {
  const rules = toFilterRules(policy);
  const cleanup = omitsManagedFields(rules) ? OMIT_MANAGED_FIELDS : [];
  const statements = [
    PARSE_EVENT,
    ...rules.map(renderStatement),
    APPLY_DECISION,
    ...cleanup,
    REDACT_ERROR,
    keepsEnv ? '' : BLANK_SECRETS,
    MARK_REDACTED,
    WRITE_EVENT,
    WRITE_ATTRIBUTES,
  ];
  return `# An audit policy as processors for the OpenTelemetry Collector 0.146 or later: otelcol-k8s or otelcol-contrib.
# Parse events after the filter: a copy that is made before it can keep what the filter removes.
# The body of a record must be one event. A parsed one becomes text again. Other records pass unchanged.
# An event that is shortened gets sorted fields, and its numbers above 2^53 are rounded.
# From version 0.167 on, ParseJSON(log.body, parse_ints=true) keeps them.
${cleanup.length > 0 ? '# omitManagedFields cannot be expressed for lists: their items keep managed fields.\n' : ''}\
processors:
  transform/audit-policy:
    error_mode: ignore
    log_statements:
      - conditions: ['IsMatch(log.body, "\\"auditID\\"")']
        statements:${statements
          .join('')
          .replaceAll("'", "''")
          .replaceAll(/\n(.+)/g, "\n          - '$1'")}
  filter/audit-policy:
    error_mode: ignore
    log_conditions: ['log.attributes["audit.drop"] == true']
`;
}

function renderStatement(rule: FilterRule): string {
  const terms = rule.conditions.map((term) => renderCondition(term, OTTL));
  const when = ['log.cache["level"] == nil', ...terms].join(' and ');
  return `\nmerge_maps(log.cache, ${renderDecision(rule)}, "upsert") where ${when}`;
}
