/** A small minimum, and rules of policies that are compared with it. */

export const MINIMUM = `apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  # Shells in containers
  - level: Metadata
    resources: [{ resources: [pods/exec] }]
  # Access to secrets
  - level: Metadata
    resources: [{ resources: [secrets] }]
`;

export const EVERYTHING = { level: 'Metadata' };

export function formatMinimum(rules: readonly object[]): string {
  return JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules });
}

/** Returns a rule that drops the requests for a resource of the core group. */
export function drop(resource: string, more: object = {}): object {
  return { level: 'None', resources: [{ group: '', resources: [resource] }], ...more };
}

/**
 * Returns rules that meet `MINIMUM` but are expensive to check. Every other rule drops a user's requests, and only the preceding rule keeps
 * the required requests.
 */
export function exemptions(count: number): object[] {
  return Array.from({ length: count }, (_, index) => {
    const users = [`system:serviceaccount:apps:controller-${Math.floor(index / 2)}`];
    return index % 2 === 0
      ? { level: 'Metadata', users, resources: [{ group: '', resources: ['secrets', 'pods/exec'] }] }
      : { level: 'None', users };
  });
}
