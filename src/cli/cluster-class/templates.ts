import { parseDocument } from 'yaml';
import { ANNOTATION_CONTENT, ANNOTATION_REQUIRED } from '../../api/names.ts';
import { GUARD_ERROR } from '../../operator/plan/objects/cluster-target.ts';

/** The Go templates in patches. Ours use no variables, because envsubst would empty them. */

const readAnnotation = (name: string) => `dig "metadata" "annotations" "${name}" "" .builtin.cluster`;

const IF_POLICY = `{{- if ${readAnnotation(ANNOTATION_CONTENT)} }}`;
const END = '{{ end }}';
const GUARDED = `${IF_POLICY}true
{{- else if eq (${readAnnotation(ANNOTATION_REQUIRED)}) "true" }}{{ fail "${GUARD_ERROR}" }}
{{- end }}
`;

/** Returns the `enabledIf` of an entry that applies if the Cluster has a policy, and meets another patch's condition if there is one. */
export function formatEnabledIf(condition: string): string {
  return condition === '' ? GUARDED : `${IF_POLICY}${condition}${END}`;
}

export function readInnerCondition(enabledIf: string): string {
  return enabledIf.startsWith(IF_POLICY) && !enabledIf.includes(GUARD_ERROR)
    ? enabledIf.trim().slice(IF_POLICY.length, -END.length)
    : '';
}

/** A class that already audits has often mounted the usual folder, so the operator's policy gets another one. */
export const SWITCH_DIR = '/etc/kubernetes/audit-policy-operator';

/** With this text before its own path, a class switches `audit-policy-file` to the operator's policy (docs/reference/migrate.md). */
export const POLICY_SWITCH = `{{ with ${readAnnotation(ANNOTATION_CONTENT)} }}${SWITCH_DIR}/policy-{{ sha256sum . | trunc 8 }}.yaml{{ else }}`;

/** Replaces the variable `$policy` with its value. Version 0.5.0 declared that variable in the first line. */
export function inlinePolicy(template: string): string {
  return template
    .replace(/^\{\{- \$policy := .*\n/, '')
    .replaceAll('$policy', `(index .builtin.cluster.metadata.annotations "${ANNOTATION_CONTENT}")`);
}

/** Stands in for the output of an action. */
export const COMPUTED = 'computed';

/** Reports whether the keys or items that a template produces depend on a variable. Actions inside a text block change only that text. */
export function hasComputedStructure(template: string): boolean {
  return /\{\{-?\s*(?:if|range|with)\b|^ *\{\{/m.test(dropTextBlocks(template));
}

/** Returns the value that a template produces if all of its branches are taken, or COMPUTED if that is not YAML. */
export function outline(template: string): unknown {
  const text = dropTextBlocks(template)
    .replaceAll(/^ *\{\{[^{}]*\}\} *$/gm, '')
    .replaceAll(/\{\{[^{}]*\}\}/g, COMPUTED);
  const document = parseDocument(text, { uniqueKeys: false });
  return document.errors.length > 0 ? COMPUTED : document.toJS();
}

function dropTextBlocks(template: string): string {
  let blockIndent = Infinity;
  const isOutside = (line: string): boolean => {
    if (line.trim() === '' || line.search(/\S/) > blockIndent) return false;
    const isBlock = /[:-] [|>][-+\d]*$/.test(line.trimEnd());
    blockIndent = isBlock ? line.search(line.includes(':') ? /[^ -]/ : /\S/) : Infinity;
    return true;
  };
  return template.split('\n').filter(isOutside).join('\n');
}
