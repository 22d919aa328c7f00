import { realpath } from 'node:fs/promises';
import { describeExcess, type Minimum, toMinimum, readMinimum } from '../../analysis/minimum/minimum.ts';
import { formatErrors } from '../../policy/problem.ts';
import { type Io, UsageError } from '../io.ts';
import { printableLine } from '../output/terminal.ts';
import type { CheckedPolicy } from './policies.ts';
import { readPolicies } from './read-policies.ts';

/**
 * Reads minimum policies from a policy file or from each key of the `audit-policy-minimum` ConfigMap. Throws if any is invalid.
 * @param isForWebhook also throws if the webhook would ignore a policy file because of its size
 */
export async function readMinimums(path: string, io: Io, { isForWebhook = false } = {}): Promise<Minimum[]> {
  const found = await readPolicies([path], undefined, io);
  const policies = found.some(({ isMinimum }) => isMinimum)
    ? found.filter(({ isMinimum }) => isMinimum)
    : found;
  return policies.map((policy) => {
    const { text, source, title, problems } = policy;
    const minimum =
      policy.minimum ?? (text === undefined ? toMinimum(policy, source.text) : readMinimum(text).minimum);
    if (minimum === undefined || policy.accepted === undefined)
      throw new UsageError(`--minimum ${title}: ${printableLine(formatErrors(problems))}`);
    // The rest of a manifest does not count towards the size of its policy.
    const ownText = text ?? (policy.name === undefined ? source.text : policy.accepted.yaml);
    const excess = isForWebhook ? describeExcess(ownText, minimum) : undefined;
    if (excess !== undefined)
      throw new UsageError(
        `--minimum ${title}: the webhook would ignore this minimum, because ${excess}. Merge or remove requirements.`,
      );
    return minimum;
  });
}

/** Marks the policies that come from the `--minimum` file, because that file may also be among the files being linted. */
export async function markMinimum(
  policies: readonly CheckedPolicy[],
  path: string | undefined,
): Promise<readonly CheckedPolicy[]> {
  if (path === undefined) return policies;
  const resolveLinks = async (file = '') => realpath(file).catch(() => file);
  const minimumPath = await resolveLinks(path);
  return Promise.all(
    policies.map(async (policy) =>
      (await resolveLinks(policy.source.file)) === minimumPath ? { ...policy, isMinimum: true } : policy,
    ),
  );
}
