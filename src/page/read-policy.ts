import { gunzipSync } from 'fflate';
import { type Edit, computeLineEdit, editText } from '../analysis/edit/edit-text.ts';
import { listParseErrors, type ParsedObject, readObjects } from '../analysis/embedded/objects.ts';
import { findEmbeddedPolicies, isAuditPolicy, resemblesPolicy } from '../analysis/embedded/policies.ts';
import { at, getString } from '../api/json.ts';
import type { Change } from '../policy/change.ts';
import {
  markInvalid,
  readPolicyFile,
  readPolicySpec,
  locateRules,
  type PolicyContent,
} from '../policy/content.ts';
import { documentProblem, type Problem } from '../policy/problem.ts';
import { findLastRuleLine } from '../logs/report/rule-source.ts';

/** Guards against gzip bombs, where a few bytes expand to gigabytes. */
const MAX_UNPACKED_BYTES = 4 * 1024 * 1024;
/** Matches the kind of another object, even in a text with syntax errors. */
const OTHER_KIND = /^[^#\n\r\u2028\u2029]*\bkind["']? *: *["']?(?!\w*policy)\w/im;

interface FoundPolicy {
  line: number;
  /** Undefined for a policy file, which must be the whole text. */
  content?: PolicyContent;
  /** Whether the policy is part of an object of another kind. */
  isEmbedded?: boolean;
  /** The source of a policy that is embedded as a string. */
  text?: string | undefined;
}

/** Parses the editor's text as a policy file, or as manifests with one policy. Anything that could be a second policy is an error. */
export function readPolicy(text: string): PolicyContent {
  if (text.trim() === '')
    return { problems: [wrongKindProblem('there is no policy yet', 'paste one, or choose an example')] };
  const objects = readObjects(text);
  const [first, second] = listPolicies(objects, text);
  if (first?.content !== undefined)
    return withErrors(first.content, [
      ...objects.flatMap(listHidingErrors),
      ...(second === undefined ? [] : [secondPolicyProblem(second.line)]),
    ]);
  const other = objects.length === 1 ? readOtherKind(objects[0]?.value) : undefined;
  if (other === undefined) return readPolicyFile(text);
  return {
    problems: [
      wrongKindProblem(`this is a ${other}, and it contains no audit policy`, 'paste an audit policy'),
    ],
  };
}

/** Returns the policy without the objects around it, which may have secrets. Returns undefined if the two cannot be separated. */
export function extractPolicy(text: string): string | undefined {
  const objects = readObjects(text);
  const [first, second] = listPolicies(objects, text);
  if (second !== undefined) return undefined;
  if (first?.isEmbedded || objects.length > 1) return first?.text ?? first?.content?.accepted?.yaml;
  const isPolicy = first !== undefined || resemblesPolicy(objects[0]?.value);
  return isPolicy && !OTHER_KIND.test(text) ? text : undefined;
}

function listPolicies(objects: readonly ParsedObject[], text: string): FoundPolicy[] {
  const lines = text.split('\n');
  const gunzip = (bytes: Uint8Array) => gunzipSync(bytes, { out: new Uint8Array(MAX_UNPACKED_BYTES) });
  return objects.flatMap((parsed): FoundPolicy[] => {
    const object = parsed.unexpanded ?? parsed;
    const { value, startLine } = object;
    if (getString(value, 'kind') === 'ClusterAuditPolicy') {
      const content = readPolicySpec(at(value, 'spec'), (path, part) =>
        object.findPosition(['spec', ...path], part),
      );
      return [{ line: startLine, content }];
    }
    if (isAuditPolicy(value)) return [{ line: startLine }];
    return findEmbeddedPolicies(object, lines, { gunzip }).map(({ path, content, text: source }) => {
      const line = content.locate?.([], 'value')?.line ?? startLine;
      return path === '' ? { line } : { line, content, isEmbedded: true, text: source };
    });
  });
}

/** Returns the errors that can hide a policy: a document that cannot be parsed, and a repeated key, whose first value is ignored. */
function listHidingErrors(object: ParsedObject): Problem[] {
  return listParseErrors(object).filter(
    ({ code }) => object.value === undefined || code === 'DuplicateField',
  );
}

function withErrors(content: PolicyContent, errors: readonly Problem[]): PolicyContent {
  const isNew = ({ code, position }: Problem): boolean =>
    !content.problems.some((known) => known.code === code && known.position?.line === position?.line);
  return { ...markInvalid(errors, content), problems: [...errors.filter(isNew), ...content.problems] };
}

function secondPolicyProblem(line: number): Problem {
  return documentProblem(line, {
    code: 'MultipleDocuments',
    message: 'a second policy begins here, but this page checks one policy at a time',
    advice: 'paste each policy separately, or check all of them with kubectl audit-policy lint',
  });
}

/** Returns the object's kind, or undefined if the object is an audit policy. */
function readOtherKind(value: unknown): string | undefined {
  const isPolicy =
    (getString(value, 'apiVersion') ?? '').startsWith('audit.k8s.io') || at(value, 'rules') !== undefined;
  const kind = getString(value, 'kind');
  return isPolicy || kind === 'Policy' ? undefined : kind;
}

function wrongKindProblem(message: string, advice: string): Problem {
  return documentProblem(1, { code: 'WrongKind', message, advice });
}

/** Returns a rule's 1-based line range, excluding trailing comments, or undefined if the rule does not exist. */
export function findRuleLines(
  content: PolicyContent,
  text: string,
  rule: number,
): [first: number, last: number] | undefined {
  const starts = locateRules(content);
  const first = starts[rule];
  if (first === undefined) return undefined;
  return [first, findLastRuleLine(text.split('\n'), first, starts[rule + 1])];
}

/** Returns the text edit that applies the changes, or undefined if the policy's formatting does not allow it. */
export function computeEdit(
  text: string,
  content: PolicyContent,
  changes: readonly Change[],
): Edit | undefined {
  const after = editText(text, content, changes);
  return after === undefined ? undefined : computeLineEdit(text, after);
}
