import { K0RDENT_API_VERSION } from '../../api/names.ts';
import type { Locate } from '../../policy/decode/value.ts';
import type { AuditPolicy } from '../../policy/types.ts';
import { withExplicitCoreGroup } from './policy-yaml.ts';
import { toYaml } from './yaml.ts';

export interface ManifestName {
  name: string;
  namespace?: string;
  annotations?: Readonly<Record<string, string>>;
}

const LINE_BREAK = /\r\n|\r|\n/;
const BLANK_OR_COMMENT = /^\s*(?:#|$)/;
const DOCUMENT_MARKER = /^(?:---|\.\.\.|%YAML \S+)(?:\s+|$)/;
const FIELD = /^["']?(\w+)["']?\s*:/;
const COMMENT = /(?:^|\s)(#.*)/;
/** These fields are dropped from the policy, because the ClusterAuditPolicy provides them. */
const HEADER_FIELDS: ReadonlySet<string> = new Set(['apiVersion', 'kind', 'metadata']);

export function buildPolicyManifest(metadata: ManifestName, policy: object | null): object {
  return { apiVersion: K0RDENT_API_VERSION, kind: 'ClusterAuditPolicy', metadata, spec: { policy } };
}

/** Unlike `kubectl apply`, this JSON patch also removes fields owned by other field managers. Labels and annotations are preserved. */
export function buildPolicyPatch(policy: AuditPolicy): object[] {
  return [{ op: 'replace', path: '/spec/policy', value: withExplicitCoreGroup(policy) }];
}

/**
 * Wraps a policy's original lines in a ClusterAuditPolicy, preserving comments, order and quoting. This only works for block-style YAML, so
 * the caller must verify the result by parsing it.
 */
export function wrapInManifest(text: string, locate: Locate, metadata: ManifestName): string {
  const heading: string[] = [];
  const body: string[] = [];
  const inlineComments = new Map<string, string>();
  let comments: string[] = [];
  let field = '';
  for (const line of extractPolicyLines(text, locate)) {
    if (BLANK_OR_COMMENT.test(line)) {
      comments.push(line);
      continue;
    }
    const key = FIELD.exec(line)?.[1];
    field = key ?? field;
    if (HEADER_FIELDS.has(field)) {
      const comment = COMMENT.exec(line)?.[1];
      heading.push(...comments.map((text) => text.trim()));
      if (comment !== undefined && key !== undefined) inlineComments.set(key, ` ${comment}`);
      else if (comment !== undefined) heading.push(comment);
    } else body.push(...comments, line);
    comments = [];
  }
  const head = toYaml([buildPolicyManifest(metadata, null)])
    .replace(/ null\n$/, '')
    .split('\n')
    .map((line) => line + (inlineComments.get(FIELD.exec(line)?.[1] ?? '') ?? ''));
  const policy = [...body, ...comments].map((line) => (line.trim() === '' ? '' : `    ${line}`));
  return [heading.map(withManifestSchema), head, policy]
    .map((lines) => lines.join('\n').replace(/^\n+/, '').trimEnd())
    .filter((part) => part !== '')
    .map((part) => `${part}\n`)
    .join('');
}

/** Updates the comment that sets the YAML schema. Otherwise an editor would validate the manifest as a policy file. */
function withManifestSchema(comment: string): string {
  return comment.replace(
    'audit.k8s.io/policy_v1.json',
    'k0rdent.mirantis.com/clusterauditpolicy_v1beta1.json',
  );
}

/** Returns the dedented lines of the block that contains the rules. Adds the `rules:` key to a bare list of rules. */
function extractPolicyLines(text: string, locate: Locate): string[] {
  const lines = text.split(LINE_BREAK);
  const key = locate(['rules'], 'key') ?? { line: 1, column: 1 };
  const hasKey = FIELD.exec(lines[key.line - 1]?.slice(key.column - 1) ?? '')?.[1] === 'rules';
  const { line: start, column } = hasKey ? key : (locate(['rules'], 'value') ?? key);
  const indent = column - 1;
  const measureIndent = (line: string) => line.search(/\S|$/);
  const isOutside = (line: string) =>
    !BLANK_OR_COMMENT.test(line) &&
    !(indent === 0 && DOCUMENT_MARKER.test(line)) &&
    (measureIndent(line) < indent || (!hasKey && measureIndent(line) === indent && line[indent] !== '-'));
  const first = lines.slice(0, start - 1).findLastIndex(isOutside) + 1;
  const after = lines.findIndex((line, index) => index >= start && isOutside(line));
  const block = lines.slice(first, after < 0 ? undefined : after);
  // Trailing comments with less indentation belong to the next field of the enclosing object.
  const last = block.findLastIndex((line) => line.trim() !== '' && measureIndent(line) >= indent);
  const own = block
    .slice(0, last + 1)
    .filter((line) => !DOCUMENT_MARKER.test(line) || COMMENT.test(line))
    .map((line) => line.replace(DOCUMENT_MARKER, '').slice(Math.min(indent, measureIndent(line))));
  return hasKey ? own : ['rules:', ...own];
}
