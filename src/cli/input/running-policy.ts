import type { AuditPolicy } from '../../policy/types.ts';
import type { Io } from '../io.ts';
import { formatProblems } from '../output/problems.ts';
import { printableLine } from '../output/terminal.ts';
import type { CheckedPolicy } from './policies.ts';

/** Returns the policy that kube-apiserver would run, or undefined if it would fail to start. Prints any validation errors. */
export function resolveRunningPolicy(
  { accepted, running, source, title, problems, ...policy }: CheckedPolicy,
  io: Io,
): AuditPolicy | undefined {
  if (accepted !== undefined) return accepted.policy;
  io.err(formatProblems(source, problems, policy));
  if (running !== undefined)
    io.err(`note: ${printableLine(title)}: evaluated as a kube-apiserver would run it, with these errors\n`);
  return running;
}
