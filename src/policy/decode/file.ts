import { decodePolicyObject, toDecodedPolicy, type DecodedPolicy } from './policy.ts';
import { parseAllDocuments, type DocumentLimits, type ParsedDocument } from '../yaml/documents.ts';
import type { Locate } from './value.ts';
import { looksLikeJson } from '../yaml/read-json.ts';
import { documentProblem, type Problem } from '../problem.ts';
import type { PositionMapper } from '../yaml/text-location.ts';

/** The depth limit is generous, since a valid policy is only six levels deep. */
export const POLICY_FILE_LIMITS: DocumentLimits = { maxDepth: 32, maxBytes: 1024 * 1024 };

/** A policy that was decoded from text, with the source positions of its fields. */
export interface DecodedPolicyText extends DecodedPolicy {
  findPosition: Locate;
}

/**
 * Decodes an `--audit-policy-file`, which is one audit.k8s.io/v1 Policy in YAML or JSON. Never throws. This is stricter than upstream: it
 * also rejects an empty document, a missing apiVersion or kind, aliases, and extra documents, which kube-apiserver would ignore.
 */
export function decodePolicyText(text: string, place?: PositionMapper): DecodedPolicyText {
  const documents = parseAllDocuments(text, POLICY_FILE_LIMITS, place);
  const [first, ...others] = documents;
  if (!first || documents.every(({ isEmpty }) => isEmpty))
    return { problems: [reportEmptyFile()], findPosition: () => undefined };
  const findPosition: Locate = (path, part) => first.findPosition(path, part);
  const problems = [
    ...first.problems,
    ...checkJsonSyntax(text, first),
    ...(first.isEmpty ? [reportEmptyDocument(first)] : []),
    ...checkExtraDocuments(first, others),
  ];
  if (first.value === undefined || first.isEmpty)
    return { ...toDecodedPolicy(undefined, problems), findPosition };
  const decoded = decodePolicyObject(first.value, { basePath: '', embedded: false, findPosition });
  return {
    ...toDecodedPolicy(decoded.policy ?? decoded.draft, [...problems, ...decoded.problems]),
    findPosition,
  };
}

/** Returns the file's first document as kube-apiserver would parse it, or undefined if parsing fails or the result is uncertain. */
export function parseLeniently(text: string): unknown {
  const [first] = parseAllDocuments(text, { ...POLICY_FILE_LIMITS, expandsAliases: true });
  if (first === undefined || checkJsonSyntax(text, first).length > 0) return undefined;
  return first.problems.every((problem) => preservesValue(problem, first, text)) ? first.value : undefined;
}

/**
 * Reports whether kube-apiserver would parse the same value as this parser despite the given problem. For a duplicate JSON key, Go decodes
 * the second value into the first, so list items are merged and null leaves the first value unchanged.
 */
function preservesValue(
  { code, severity, path }: Problem,
  { format }: ParsedDocument,
  text: string,
): boolean {
  if (code !== 'DuplicateField') return severity === 'warning';
  return format === 'yaml' || !(/^rules(?:\[\d+\]\.resources)?$/.test(path) || /\bnull\b/.test(text));
}

/** kube-apiserver parses any file that starts with `{` as JSON, so it rejects flow-style YAML. */
function checkJsonSyntax(text: string, first: ParsedDocument): Problem[] {
  if (first.format === 'json' || first.value === undefined || !looksLikeJson(text)) return [];
  const message =
    'the file begins with "{", so kube-apiserver reads it as JSON, but it is not valid JSON: put keys and strings in double quotes, remove comments and commas before a closing bracket, or write it as YAML without the outer braces';
  return [documentProblem(first.startLine, { code: 'SyntaxError', message })];
}

function reportEmptyFile(): Problem {
  const message = 'expected an audit.k8s.io/v1 Policy, found nothing: the file is empty';
  return documentProblem(1, { code: 'WrongType', message });
}

function reportEmptyDocument(first: ParsedDocument): Problem {
  const message =
    'the first document of the file is empty, and kube-apiserver reads only the first: remove the "---" or "..." after it';
  return documentProblem(first.startLine, { code: 'WrongType', message });
}

function checkExtraDocuments(first: ParsedDocument, others: readonly ParsedDocument[]): Problem[] {
  const second = first.isEmpty ? undefined : others.find(({ isEmpty }) => !isEmpty);
  const message =
    'a second document begins here, and kube-apiserver reads only the first: put all rules into one policy';
  return second ? [documentProblem(second.startLine, { code: 'MultipleDocuments', message })] : [];
}
