import { fromProblems } from '../from-problems.ts';
import { ALL_PROFILES, type LintRule } from '../rule.ts';

export const rule: LintRule = {
  id: 'AP001',
  severity: 'error',
  profiles: ALL_PROFILES,
  docs: {
    title: 'wrong apiVersion or kind',
    why: 'Since Kubernetes 1.24, kube-apiserver accepts only `audit.k8s.io/v1` with kind `Policy`, and fails to start with anything else.',
    fix: 'Write `apiVersion: audit.k8s.io/v1` and `kind: Policy`. `v1beta1` has the same fields.',
    bad: `apiVersion: audit.k8s.io/v1beta1
kind: Policy
rules:
- level: Metadata`,
    good: `apiVersion: audit.k8s.io/v1
kind: Policy
rules:
- level: Metadata`,
  },
  check: fromProblems(({ code }) => code === 'WrongApiVersion' || code === 'WrongKind'),
};
