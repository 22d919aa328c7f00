import { realpath } from 'node:fs/promises';
import { type Minimum, toMinimum, readMinimum } from '../../analysis/minimum/minimum.ts';
import { formatErrors } from '../../policy/problem.ts';
import { type Io, UsageError } from '../io.ts';
import { printableLine } from '../output/terminal.ts';
import type { CheckedPolicy } from './policies.ts';
import { readPolicies } from './read-policies.ts';

/** Reads minimum policies from a policy file or from each key of the `audit-policy-minimum` ConfigMap. Throws if any is invalid. */
export async function readMinimums(path: string, io: Io): Promise<Minimum[]> {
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
