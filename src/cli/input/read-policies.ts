import { NEWEST_TESTED, type KubernetesVersion } from '../../policy/kubernetes-version.ts';
import type { Problem } from '../../policy/problem.ts';
import { count } from '../../text/format.ts';
import { UsageError, type Io } from '../io.ts';
import { splitLines } from '../output/problems.ts';
import { printableLine } from '../output/terminal.ts';
import { hasEncryptedValue, mayBeEncryptedPolicy } from './encryption.ts';
import { readInputs, type FileKind, type Input } from './files.ts';
import { readOverlays, type Overlays, type PatchedPolicy } from './overlays.ts';
import { buildsPolicy, isIncomplete } from './templates.ts';
import { postpone, type UnreadableFiles } from './unreadable.ts';
import { checkContent, checkInput, type CheckedPolicy, type VersionToCheck } from './policies.ts';

/** Matches the start of an audit log: a single Event or an EventList. */
const AUDIT_LOG = /^\s*\{"kind": ?"Event(?:List)?", ?"apiVersion": ?"audit\.k8s\.io/;
const POLICY_FILES: FileKind = {
  pattern: /(?:\.(?:ya?ml|json|tf|tfvars|hcl|sh|bu|ign)|(?<!\.md)\.(?:j2|tpl|tftpl|tmpl))$/i,
  needsOnlyPolicies: true,
  name: 'YAML, JSON, Terraform, shell or template file',
};

export function readPolicyInputs(
  paths: readonly string[],
  io: Io,
  unreadable?: UnreadableFiles,
): Promise<Input[]> {
  return readInputs(paths, io, POLICY_FILES, unreadable);
}

/**
 * Reads and validates the policies in files, folders and standard input.
 * @param version the Kubernetes version to validate against. Defaults to the newest version, with warnings for anything that the oldest
 * version rejects.
 * @param allowsOnlyPatches return an empty list instead of throwing if the inputs only contain patches or templates that cannot be checked
 * @param allowsNone never throw because no policy is found
 * @param inputs the contents of `paths`, if they have already been read
 * @param unreadable collects the errors of single files, which are otherwise thrown
 * @throws UsageError if an input is unreadable or no policy is found
 */
export async function readPolicies(
  paths: readonly string[],
  version: KubernetesVersion | undefined,
  io: Io,
  {
    allowsOnlyPatches = false,
    allowsNone = false,
    inputs: given,
    unreadable,
  }: {
    allowsOnlyPatches?: boolean;
    allowsNone?: boolean;
    inputs?: readonly Input[];
    unreadable?: UnreadableFiles;
  } = {},
): Promise<CheckedPolicy[]> {
  const inputs = given ?? (await readPolicyInputs(paths, io));
  const log = inputs.find(({ isNamed, text }) => isNamed && AUDIT_LOG.test(text));
  if (log !== undefined)
    throw new UsageError(
      `${log.name}: an audit log, not a policy. Use simulate or filter, and pass it without -f.`,
    );
  const checkVersion = { version: version ?? NEWEST_TESTED, isChosen: version !== undefined };
  const overlays = await readOverlays(inputs);
  for (const input of overlays.files) input.hasPatches = true;
  const results = inputs.map((input) => ({
    input,
    ...checkReadableParts(input, checkVersion, io, unreadable),
  }));
  const found = [
    ...results.flatMap(({ policies }) => policies).filter((policy) => !isPatch(policy, overlays)),
    ...overlays.policies
      .map((patched) => checkPatchedPolicy(patched, checkVersion))
      .filter((policy) => !isEncrypted(policy)),
  ];
  const checked = found.filter((policy) => !isIncomplete(policy));
  const sources = new Set([...found, ...overlays.patches].map(({ source }) => source));
  const generated = inputs.filter((input) => buildsPolicy(input, sources.has(input)));
  for (const title of [
    ...generated.map(({ name }) => name),
    ...found.filter(isIncomplete).map((policy) => policy.title),
  ])
    io.err(`skipped ${title}: a program generates part of this audit policy. Check the generated policy\n`);
  for (const message of overlays.skipped)
    if (unreadable) unreadable.add(new UsageError(message));
    else io.err(`skipped ${message}\n`);
  if (checked.length === 0 && !allowsNone) {
    unreadable?.throwIfAny();
    if (!allowsOnlyPatches || overlays.patches.length + found.length === 0)
      throw new UsageError(`${paths.join(', ')}: no audit policy found (kind Policy or ClusterAuditPolicy).`);
  }
  const skipped = results.filter(
    ({ input, isReported }) => !isReported && !sources.has(input) && !generated.includes(input),
  ).length;
  if (skipped > 0) io.err(`skipped ${count(skipped, 'file')} without an audit policy\n`);
  return checked.map((policy) => ({ ...policy, problems: policy.problems.toSorted(byLine) }));
}

/** Names a file with encrypted parts that cannot be checked. That is an error only for a possible policy that was given by name. */
function checkReadableParts(
  input: Input,
  version: VersionToCheck,
  io: Io,
  unreadable: UnreadableFiles | undefined,
): { policies: CheckedPolicy[]; isReported: boolean } {
  let all: CheckedPolicy[] = [];
  try {
    all = checkInput(input, version);
  } catch (error) {
    // An encrypted name is not a mistake.
    if (!(error instanceof UsageError && hasEncryptedValue(error.message)))
      return { policies: postpone(error, unreadable), isReported: true };
  }
  if (!hasEncryptedValue(input.text)) return { policies: all, isReported: false };
  const policies = all.filter((policy) => !isEncrypted(policy));
  const hidesPolicy =
    policies.length < all.length || (policies.length === 0 && mayBeEncryptedPolicy(input.text));
  if (input.isNamed && hidesPolicy)
    postpone(
      new UsageError(`${input.name}: encrypted. Decrypt it, and pass the text on standard input.`),
      unreadable,
    );
  else if (hidesPolicy || policies.length === 0)
    io.err(`skipped ${input.name}: encrypted. If it holds an audit policy, check the decrypted text\n`);
  return { policies, isReported: true };
}

function isEncrypted({ problems, source }: CheckedPolicy): boolean {
  return problems.some(
    ({ message, position, severity }) =>
      severity === 'error' &&
      hasEncryptedValue(position ? `${message} ${splitLines(source)[position.line - 1] ?? ''}` : source.text),
  );
}

export async function readSinglePolicy(
  paths: readonly string[],
  version: KubernetesVersion | undefined,
  io: Io,
): Promise<CheckedPolicy> {
  const [policy, ...others] = await readPolicies(paths, version, io);
  if (policy !== undefined && others.length === 0) return policy;
  throw new UsageError(
    `${paths.join(', ')}: has ${others.length + 1} policies. Specify a file with one policy.`,
  );
}

/** Orders problems by line. Problems without a position come last. */
function byLine(a: Problem, b: Problem): number {
  return (a.position?.line ?? Number.MAX_SAFE_INTEGER) - (b.position?.line ?? Number.MAX_SAFE_INTEGER);
}

/** Whether a policy is just a list of rules inside an inline patch or a JSON patch. If so, the patched result is checked instead. */
function isPatch({ source, path }: CheckedPolicy, { patches }: Overlays): boolean {
  return patches.some(
    (patch) => patch.source === source && path?.startsWith(patch.path === '' ? '[' : patch.path) === true,
  );
}

function checkPatchedPolicy(patched: PatchedPolicy, version: VersionToCheck): CheckedPolicy {
  const { source, content, name, namespace, kustomization } = patched;
  const title = `${source.name}: ClusterAuditPolicy ${printableLine(name)}, patched by ${kustomization.name}`;
  const origin = { name, ...(namespace ? { namespace } : {}), patchedBy: kustomization.name };
  return { ...checkContent(source, title, content, version), ...origin, isDerived: true };
}
