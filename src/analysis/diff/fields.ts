import { isDeepStrictEqual } from 'node:util';
import { quote } from '../../policy/decode/describe.ts';
import { normalizePolicy, normalizeRule } from '../../policy/render/normalize.ts';
import type { AuditPolicy, GroupResources, PolicyRule } from '../../policy/types.ts';

/** The values removed from and added to a field. A scalar field has at most one of each. */
export interface FieldChange {
  field: string;
  removed: readonly string[];
  added: readonly string[];
}

export const MATCH_FIELDS = [
  'users',
  'userGroups',
  'verbs',
  'resources',
  'namespaces',
  'nonResourceURLs',
] as const satisfies (keyof PolicyRule)[];

const FIELDS = [
  'level',
  ...MATCH_FIELDS,
  'omitStages',
  'omitManagedFields',
] as const satisfies (keyof PolicyRule)[];
type RuleField = (typeof FIELDS)[number];
type FieldValue = PolicyRule[RuleField];

/** Compares two rules field by field, after normalizing both. */
export function diffRuleFields(before: PolicyRule, after: PolicyRule): FieldChange[] {
  const [a, b] = [normalizeRule(before), normalizeRule(after)];
  return FIELDS.flatMap((field) => diffField(field, a[field], b[field]));
}

export function diffPolicyFields(before: AuditPolicy, after: AuditPolicy): FieldChange[] {
  const [a, b] = [normalizePolicy(before), normalizePolicy(after)];
  return [
    ...diffField('omitStages', a.omitStages, b.omitStages),
    ...diffField('omitManagedFields', a.omitManagedFields, b.omitManagedFields),
  ];
}

/** The maximum number of values shown per field, so that a rule fits on one line. */
export const MAX_LISTED = 6;

/** Formats a rule on one line: `Metadata verbs=get,list resources=secrets,deployments.apps`. */
export function describeRule(rule: PolicyRule): string {
  const normal = normalizeRule(rule);
  return FIELDS.flatMap((field) => {
    const values = listValues(normal[field]);
    if (values.length === 0) return [];
    const text = values.slice(0, MAX_LISTED).join(',');
    const more = values.length > MAX_LISTED ? `,… (${values.length})` : '';
    return [`${field === 'level' ? '' : `${field}=`}${text}${more}`];
  }).join(' ');
}

/** Returns the distinct values of a field as strings, or an empty list if the field is not set. */
export function listValues(value: FieldValue): string[] {
  if (value === undefined) return [];
  if (!Array.isArray(value)) return [quoteIfNeeded(String(value))];
  return [
    ...new Set(
      value.flatMap((item) => (typeof item === 'string' ? quoteIfNeeded(item) : formatResources(item))),
    ),
  ];
}

function diffField(field: string, before: FieldValue, after: FieldValue): FieldChange[] {
  if (isDeepStrictEqual(before, after)) return [];
  const [a, b] = [listValues(before), listValues(after)];
  const removed = a.filter((value) => !b.includes(value));
  const added = b.filter((value) => !a.includes(value));
  // If the resources are the same and only their grouping changed, print the entries in full.
  return removed.length + added.length > 0
    ? [{ field, removed, added }]
    : [{ field, removed: formatEntries(before), added: formatEntries(after) }];
}

function formatEntries(value: FieldValue): string[] {
  return Array.isArray(value) ? value.map((item) => JSON.stringify(item)) : [];
}

/** Formats each resource of an entry, such as `secrets`, `deployments.apps/scale`, `secrets[db]` or `all of apps`. */
function formatResources({ group = '', resources = [], resourceNames = [] }: GroupResources): string[] {
  const names = resourceNames.length === 0 ? '' : `[${resourceNames.map(quoteIfNeeded).join(',')}]`;
  if (resources.length === 0) return [`all of ${group === '' ? 'core' : quoteIfNeeded(group)}${names}`];
  return resources.map((text) => {
    const [resource = '', ...rest] = text.split('/');
    const qualified = group === '' ? resource : `${resource}.${group}`;
    return `${quoteIfNeeded([qualified, ...rest].join('/'))}${names}`;
  });
}

function quoteIfNeeded(text: string): string {
  return /^[\w:./@*-]+$/.test(text) && text.length <= 80 ? text : quote(text);
}
