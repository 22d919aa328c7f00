import { type Minimum, minimumOf, readMinimum } from '../../analysis/minimum/minimum.ts';
import { refusalText } from '../../policy/problem.ts';
import { type Io, UsageError } from '../io.ts';
import { printableLine } from '../output/terminal.ts';
import { readPolicies } from './policies.ts';

/**
 * Reads a policy file as a minimum, or each key of the ConfigMap `audit-policy-minimum`.
 * @throws UsageError if one is invalid
 */
export async function readMinimums(path: string, io: Io): Promise<Minimum[]> {
  const policies = await readPolicies([path], undefined, io);
  return policies.map((policy) => {
    const { text, source, title, problems } = policy;
    const minimum = text === undefined ? minimumOf(policy, source.text) : readMinimum(text).minimum;
    if (minimum === undefined || policy.accepted === undefined)
      throw new UsageError(`--minimum ${title}: ${printableLine(refusalText(problems))}`);
    return { ...minimum, isWarning: policy.isMinimum === true && policy.path === 'data.warn' };
  });
}
