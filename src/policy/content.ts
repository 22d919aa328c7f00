import { isDeepStrictEqual } from 'node:util';
import { at } from '../api/json.ts';
import { loadFieldLeniently, loadLeniently } from './decode/lenient.ts';
import { decodePolicyManifestSpec } from './decode/manifest.ts';
import { decodePolicyText, parseLeniently } from './decode/file.ts';
import { decodePolicyObject, type DecodedPolicy } from './decode/policy.ts';
import type { Locate } from './decode/value.ts';
import { fingerprint, sha256Hex } from './hash.ts';
import { NEWEST_TESTED, formatVersion, type KubernetesVersion } from './kubernetes-version.ts';
import { limitProblems, type Problem } from './problem.ts';
import { roundTripPolicy, renderPolicy } from './render/render.ts';
import { findUserDataProblem } from './user-data.ts';
import type { AuditPolicy } from './types.ts';
import {
  type ValidationError,
  aggregateErrors,
  checkGroups,
  checkNames,
  toProblems,
  checkUrls,
  validatePolicy,
} from './validate.ts';
import type { PositionMapper } from './yaml/text-location.ts';

/** The API server's size limit for ConfigMap data. */
export const MAX_RENDERED_BYTES = 1024 * 1024;

/**
 * The size limit for a stored revision. Revisions are stored as JSON, where quotes, backslashes and newlines take two bytes each. etcd
 * accepts 1.5 MiB per request (`--max-request-bytes`), including the rest of the object.
 */
export const MAX_STORED_BYTES = 1536 * 1024 - 16 * 1024;

/** A policy that has been decoded and rendered, and is valid for the newest Kubernetes version. */
export interface AcceptedPolicy {
  policy: AuditPolicy;
  /** The ConfigMap content, which is byte-for-byte identical to what KCM would write. */
  yaml: string;
  /** The hex-encoded SHA-256 of `yaml`. */
  sha256: string;
  /** The first 8 digits of `sha256`, as used in `policyRef.hash`. */
  hash: string;
  rules: number;
  /** Returns a digest that ignores formatting, and ignores the order of items in lists where order does not matter. */
  fingerprint(): string;
  /** Returns the errors that the given kube-apiserver version would report, if any. */
  checkVersion(version: KubernetesVersion): readonly Problem[];
}

/** The result of reading a policy. Either `accepted` is set or `problems` contains an error. There may be warnings in either case. */
export interface PolicyContent {
  accepted?: AcceptedPolicy;
  problems: readonly Problem[];
  /** The part of an invalid policy that could be decoded. Use it only to find more errors. */
  draft?: AuditPolicy;
  /**
   * The policy that kube-apiserver would load from a file that fails our stricter validation. kube-apiserver ignores unknown fields, and
   * older versions accept older apiVersions. Unset if the policy is valid, if no kube-apiserver would load it, or if there is no source
   * text.
   */
  running?: AuditPolicy;
  /** The ids in the annotation `auditpolicy.dev/accepted-gaps`, if the policy was read from a manifest. */
  acceptedGaps?: readonly string[];
  /** Finds positions in the source text. Paths are relative to the policy. */
  locate?: Locate;
}

/**
 * Decodes and validates the `spec` of a ClusterAuditPolicy.
 * @param locate maps a path within `spec` to its position in the source text, if the text is available
 */
export function readPolicySpec(spec: unknown, locate?: Locate): PolicyContent {
  const decoded = decodePolicyManifestSpec(spec, locate);
  const inPolicy =
    locate && ((path: (string | number)[], part: 'key' | 'value') => locate(['policy', ...path], part));
  const content = validateDecoded(decoded, inPolicy);
  // Skip computing `running`, because the operator has no source text and does not use that field.
  if (inPolicy === undefined) return content;
  return withRunningPolicy({ ...content, locate: inPolicy }, () => loadFieldLeniently(at(spec, 'policy')));
}

/** Returns the upstream validator's exact error, or "" for a valid policy. If decoding fails, reports only misspelled values. */
export function getUpstreamError(spec: unknown): string {
  const { policy, draft } = decodePolicyManifestSpec(spec);
  return aggregateErrors(policy ? validatePolicy(policy, NEWEST_TESTED) : findMisspellings(draft));
}

/**
 * Decodes and validates a file that contains an `audit.k8s.io/v1` Policy.
 * @param place maps positions to the enclosing file if the policy is embedded in one
 */
export function readPolicyFile(text: string, place?: PositionMapper): PolicyContent {
  const decoded = decodePolicyText(text, place);
  const content = { ...validateDecoded(decoded, decoded.findPosition), locate: decoded.findPosition };
  return withRunningPolicy(content, () => loadLeniently(parseLeniently(text)));
}

/** Decodes and validates a policy that is embedded in another object. The policy must set both apiVersion and kind, or neither. */
export function readPolicyField(value: unknown, locate: Locate): PolicyContent {
  const embedded = at(value, 'apiVersion') === undefined && at(value, 'kind') === undefined;
  const decoded = decodePolicyObject(value, { basePath: '', embedded, findPosition: locate });
  return withRunningPolicy({ ...validateDecoded(decoded, locate), locate }, () => loadFieldLeniently(value));
}

/** Records what kube-apiserver would load from an invalid policy in `running`, unless the policy is too large to analyse. */
function withRunningPolicy(content: PolicyContent, load: () => AuditPolicy | undefined): PolicyContent {
  if (content.accepted !== undefined || content.problems.some(({ code }) => code === 'TooLarge'))
    return content;
  const running = load();
  return running === undefined ? content : { ...content, running };
}

/** Marks a policy as invalid because the enclosing document has errors. If they are all duplicate keys, `running` is still set. */
export function markInvalid(errors: readonly Problem[], content: PolicyContent): PolicyContent {
  if (errors.length === 0) return content;
  const { accepted, running = accepted?.policy, ...rest } = content;
  const canRun = running !== undefined && errors.every(({ code }) => code === 'DuplicateField');
  return { ...rest, ...(accepted && { draft: accepted.policy }), ...(canRun && { running }) };
}

/** Returns the line on which each rule starts, if known. This also works for an invalid policy that kube-apiserver would load. */
export function locateRules({
  accepted,
  running,
  locate,
}: Pick<PolicyContent, 'locate' | 'running'> & { accepted?: Pick<AcceptedPolicy, 'policy'> }): (
  number | undefined
)[] {
  return ((accepted?.policy ?? running)?.rules ?? []).map(
    (_, rule) => locate?.(['rules', rule], 'value')?.line,
  );
}

function validateDecoded(
  { policy, draft, problems: decoding }: DecodedPolicy,
  locate: Locate | undefined,
): PolicyContent {
  if (policy === undefined)
    return {
      problems: limitProblems([
        ...decoding,
        ...reportMisspellings(draft, locate),
        ...findWarnings(draft ?? {}, locate),
      ]),
      ...(draft && { draft }),
    };
  const invalid = toProblems(validatePolicy(policy, NEWEST_TESTED), policy, locate);
  const warnings = findWarnings(policy, locate).filter(
    ({ path }) => !invalid.some((problem) => problem.path === path),
  );
  if (invalid.length > 0) return { problems: limitProblems([...decoding, ...invalid, ...warnings]) };
  const rendered = renderPolicy(policy);
  if (!rendered.ok) {
    const message = `the policy cannot be written as YAML: ${rendered.error}`;
    return { problems: [...decoding, { code: 'CannotRender', severity: 'error', path: '', message }] };
  }
  const read = roundTripPolicy(policy);
  if (!read.ok || !isDeepStrictEqual(read.policy, policy)) {
    const message =
      'a string holds U+0085 or half of a surrogate pair, which kube-apiserver reads differently: remove it.';
    return { problems: [...decoding, { code: 'CannotRender', severity: 'error', path: '', message }] };
  }
  const unsafe = findUserDataProblem(policy, rendered.yaml, locate);
  if (unsafe) return { problems: [...decoding, unsafe] };
  const bytes = Buffer.byteLength(rendered.yaml);
  if (bytes > MAX_RENDERED_BYTES) {
    const message = `the rendered policy has ${bytes} bytes; a ConfigMap holds at most ${MAX_RENDERED_BYTES}: shorten it.`;
    return { problems: [...decoding, { code: 'TooLarge', severity: 'error', path: '', message }] };
  }
  const storedBytes = bytes * 2 <= MAX_STORED_BYTES ? 0 : Buffer.byteLength(JSON.stringify(rendered.yaml));
  if (storedBytes > MAX_STORED_BYTES) {
    const message = `the rendered policy has ${storedBytes} bytes as JSON; its ControllerRevision can hold at most ${MAX_STORED_BYTES}: shorten it, or use fewer quotation marks, backslashes and lines.`;
    return { problems: [...decoding, { code: 'TooLarge', severity: 'error', path: '', message }] };
  }
  return { accepted: accept(policy, rendered.yaml, locate), problems: [...decoding, ...warnings] };
}

/** Warns about values that can never match. Invalid policies are checked too, so that users can fix everything in one pass. */
function findWarnings(policy: AuditPolicy, locate: Locate | undefined): Problem[] {
  return [checkGroups, checkUrls, checkNames].flatMap((find) => find(policy, locate));
}

function accept(policy: AuditPolicy, yaml: string, locate: Locate | undefined): AcceptedPolicy {
  const sha256 = sha256Hex(yaml);
  const byVersion = new Map<string, readonly Problem[]>();
  return {
    policy,
    yaml,
    sha256,
    hash: sha256.slice(0, 8),
    rules: policy.rules?.length ?? 0,
    fingerprint: () => fingerprint(policy),
    checkVersion(version) {
      const key = formatVersion(version);
      const known = byVersion.get(key) ?? toProblems(validatePolicy(policy, version), policy, locate);
      byVersion.set(key, known);
      return known;
    },
  };
}

/** Reports misspelled levels and stages in a policy that failed to decode, so that users can fix everything in one pass. */
function reportMisspellings(draft: AuditPolicy | undefined, locate: Locate | undefined): readonly Problem[] {
  if (draft?.rules === undefined || draft.rules.length === 0) return [];
  return toProblems(findMisspellings(draft), draft, locate);
}

function findMisspellings(draft: AuditPolicy | undefined): ValidationError[] {
  return validatePolicy(draft ?? {}, NEWEST_TESTED).filter(
    ({ type, path }) => type === 'FieldValueNotSupported' || path.includes('omitStages'),
  );
}
