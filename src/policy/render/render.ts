import { formatCodePoint } from '../characters.ts';
import type { AuditPolicy, GroupResources, PolicyRule } from '../types.ts';
import { YamlEmitter } from './emitter.ts';

type RenderResult = { ok: true; yaml: string } | { ok: false; error: string };

/** A value to be rendered as YAML. Keys are written in insertion order, and undefined values are omitted. */
type Node = string | boolean | null | Node[] | { [key: string]: Node | undefined };

/**
 * Renders a policy for kube-apiserver. The output is byte-for-byte identical to KCM's, which uses sigs.k8s.io/yaml v1.6.0 and
 * go.yaml.in/yaml/v2 v2.4.4. Like those libraries, this function returns an error for strings that contain raw control characters.
 *
 * Empty lists, an empty `group` and a top-level `omitManagedFields: false` are omitted. A rule's `omitManagedFields: false` and `level` are
 * always written. A missing `rules` field is written as `null`.
 */
export function renderPolicy(policy: AuditPolicy): RenderResult {
  const read = roundTripPolicy(policy);
  if (!read.ok) return read;
  const emitter = new YamlEmitter();
  writeMapping(emitter, toDocument(read.policy), 0);
  return { ok: true, yaml: emitter.finish() };
}

/** Returns the policy as kube-apiserver would read it back after rendering. Only strings with U+0085 or lone surrogates change. */
export function roundTripPolicy(
  policy: AuditPolicy,
): { ok: true; policy: AuditPolicy } | { ok: false; error: string } {
  const invalid: string[] = [];
  const read = mapStrings(policy, (text, path) => {
    const result = roundTripJson(text);
    if (result.ok) return result.text;
    invalid.push(`${path}: ${result.error}`);
    return text;
  });
  return invalid.length > 0 ? { ok: false, error: invalid.join('; ') } : { ok: true, policy: read };
}

function toDocument(policy: AuditPolicy): Record<string, Node | undefined> {
  return {
    apiVersion: 'audit.k8s.io/v1',
    kind: 'Policy',
    metadata: {},
    omitManagedFields: policy.omitManagedFields === true ? true : undefined,
    omitStages: omitEmpty(policy.omitStages),
    rules: policy.rules?.map(toRuleNode) ?? null,
  };
}

function toRuleNode(rule: PolicyRule): Node {
  return {
    level: rule.level,
    namespaces: omitEmpty(rule.namespaces),
    nonResourceURLs: omitEmpty(rule.nonResourceURLs),
    omitManagedFields: rule.omitManagedFields,
    omitStages: omitEmpty(rule.omitStages),
    resources: omitEmpty(rule.resources)?.map(toEntryNode),
    userGroups: omitEmpty(rule.userGroups),
    users: omitEmpty(rule.users),
    verbs: omitEmpty(rule.verbs),
  };
}

function toEntryNode({ group, resourceNames, resources }: GroupResources): Node {
  return {
    group: group === '' ? undefined : group,
    resourceNames: omitEmpty(resourceNames),
    resources: omitEmpty(resources),
  };
}

function omitEmpty<T>(list: T[] | undefined): T[] | undefined {
  return list?.length === 0 ? undefined : list;
}

function writeMapping(emitter: YamlEmitter, object: Record<string, Node | undefined>, indent: number): void {
  for (const [key, value] of Object.entries(object)) {
    if (value === undefined) continue;
    emitter.key(key, indent);
    writeValue(emitter, value, indent);
  }
}

/** A list is indented to the same column as its key. Any other nested value is indented by two more columns. */
function writeValue(emitter: YamlEmitter, value: Node, indent: number): void {
  if (typeof value === 'string') {
    emitter.string(value, indent + 2);
  } else if (value === null || typeof value === 'boolean') {
    emitter.word(String(value));
  } else if (Array.isArray(value)) {
    if (value.length === 0) emitter.word('[]');
    for (const item of value) {
      emitter.item(indent);
      writeValue(emitter, item, indent);
    }
  } else if (Object.values(value).every((field) => field === undefined)) {
    emitter.word('{}');
  } else {
    writeMapping(emitter, value, indent + 2);
  }
}

type JsonRoundTrip = { ok: true; text: string } | { ok: false; error: string };

const SPECIAL_CHARACTER = /[\x7f-\x9f\ufffe\uffff\ud800-\udfff]/;
const CONTROL_CHARACTER = /[\x7f-\x84\x86-\x9f\ufffe\uffff]/;
/** The lookbehind anchors a match at the first space. Without it, a long run of spaces would take quadratic time. */
const NEL_RUN = /(?<! ) *\x85[ \x85]*/g;
const INDICATOR_AFTER_NEL = /\x85(?:---|\.\.\.)[ \x85]/;

/**
 * Returns a string as it will appear in the rendered file. sigs.k8s.io/yaml marshals to JSON and parses the result as YAML 1.1, which
 * rejects raw control characters.
 *
 * The parser folds U+0085 like a line break: a single one becomes a space, a run of n becomes n-1 newlines, and surrounding spaces are
 * dropped. Lone surrogates become U+FFFD as in Go, because JSON cannot carry them to the API server.
 */
function roundTripJson(text: string): JsonRoundTrip {
  if (!SPECIAL_CHARACTER.test(text)) return { ok: true, text };
  const invalid = CONTROL_CHARACTER.exec(text);
  if (invalid) {
    return {
      ok: false,
      error: `${formatCodePoint(invalid[0])} is not allowed: yaml: control characters are not allowed`,
    };
  }
  if (INDICATOR_AFTER_NEL.test(text)) {
    return {
      ok: false,
      error: 'U+0085 before --- or ... is not allowed: yaml: found unexpected document indicator',
    };
  }
  return { ok: true, text: text.toWellFormed().replace(NEL_RUN, foldBreaks) };
}

function foldBreaks(run: string): string {
  const breaks = run.replaceAll(' ', '').length;
  return breaks === 1 ? ' ' : '\n'.repeat(breaks - 1);
}

/** A callback that transforms a string. It also receives the string's path, such as `rules[0].users[1]`. */
type StringMapper = (text: string, path: string) => string;

/** Maps every string in a policy, in field order. Missing fields remain missing. */
function mapStrings(policy: AuditPolicy, map: StringMapper): AuditPolicy {
  return {
    ...policy,
    ...mapLists('', policy, ['omitStages'], map),
    ...(policy.rules === undefined
      ? {}
      : { rules: policy.rules.map((rule, i) => mapRule(rule, `rules[${i}]`, map)) }),
  };
}

function mapRule(rule: PolicyRule, path: string, map: StringMapper): PolicyRule {
  const lists = ['users', 'userGroups', 'verbs', 'namespaces', 'nonResourceURLs', 'omitStages'] as const;
  return {
    ...rule,
    level: map(rule.level, `${path}.level`),
    ...mapLists(`${path}.`, rule, lists, map),
    ...(rule.resources === undefined
      ? {}
      : { resources: rule.resources.map((entry, i) => mapEntry(entry, `${path}.resources[${i}].`, map)) }),
  };
}

function mapEntry(entry: GroupResources, prefix: string, map: StringMapper): GroupResources {
  return {
    ...(entry.group === undefined ? {} : { group: map(entry.group, `${prefix}group`) }),
    ...mapLists(prefix, entry, ['resources', 'resourceNames'], map),
  };
}

function mapLists<K extends string>(
  prefix: string,
  holder: Partial<Record<K, string[]>>,
  keys: readonly K[],
  map: StringMapper,
): Partial<Record<K, string[]>> {
  const mapped: Partial<Record<K, string[]>> = {};
  for (const key of keys) {
    const list = holder[key];
    if (list !== undefined) mapped[key] = list.map((text, i) => map(text, `${prefix}${key}[${i}]`));
  }
  return mapped;
}
