import { quote } from './decode/describe.ts';
import { formatPath } from './decode/path.ts';
import type { Locate } from './decode/value.ts';
import { describeField, withPosition, type Problem } from './problem.ts';
import type { AuditPolicy } from './types.ts';
import type { Path } from './yaml/tree.ts';

/** Matches the opening delimiter of a Jinja expression, statement or comment. */
const JINJA_DELIMITER = /\{[{%#]/;

/**
 * Reports any Jinja delimiter in the rendered policy.
 *
 * The kubeadm, RKE2 and k0s providers copy the policy into cloud-init user data that starts with `## template: jinja`. cloud-init evaluates
 * a complete expression as root, and fails to configure the node at all if an expression is incomplete. See for example
 * https://github.com/rancher/cluster-api-provider-rke2/blob/c8a3286ad22366f17faaab9c8fefb7eb80c52221/bootstrap/internal/cloudinit/cloudinit.go#L49
 */
export function findTemplateSyntax(policy: AuditPolicy, yaml: string, locate?: Locate): Problem | undefined {
  const [delimiter] = JINJA_DELIMITER.exec(yaml) ?? [];
  if (delimiter === undefined) return undefined;
  const path = findString(policy, delimiter) ?? [];
  const predicate = `contains ${quote(delimiter)}, which cloud-init would run as Jinja template code on control-plane nodes. Remove it`;
  return withPosition(
    {
      code: 'TemplateSyntax',
      severity: 'error',
      path: formatPath('', path),
      ...describeField('a value', predicate),
    },
    locate?.([...path], 'value'),
  );
}

/** Returns the path of the first string that contains `text`. */
function findString(value: unknown, text: string): Path | undefined {
  if (typeof value === 'string') return value.includes(text) ? [] : undefined;
  const children = Array.isArray(value) ? value.entries() : Object.entries(value ?? {});
  for (const [key, child] of children) {
    const path = findString(child, text);
    if (path !== undefined) return [key, ...path];
  }
  return undefined;
}
