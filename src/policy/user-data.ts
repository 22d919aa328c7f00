import { formatCodePoint } from './characters.ts';
import { quote } from './decode/describe.ts';
import { formatPath } from './decode/path.ts';
import type { Locate } from './decode/value.ts';
import { describeField, withPosition, type Problem } from './problem.ts';
import type { AuditPolicy } from './types.ts';
import type { Path } from './yaml/tree.ts';

/**
 * Defines what a rendered policy may contain. The kubeadm, RKE2 and k0s providers copy the policy into cloud-init user data, which is
 * evaluated as a Jinja template, as root, and then parsed as YAML. test/long/cloud-init.ts checks these rules with the real cloud-init.
 * https://github.com/rancher/cluster-api-provider-rke2/blob/c8a3286ad22366f17faaab9c8fefb7eb80c52221/bootstrap/internal/cloudinit/cloudinit.go#L40
 */

/**
 * Allows the printable characters of YAML 1.1, with the line feed as the only line break. The providers indent only after a line feed, so
 * any other line break would end the file, and the remaining text would configure the node. The cluster charts repeat this expression.
 */
export const UNSAFE_CHARACTER = /[^\t\n\x20-\x7e\u{a0}-\u{2027}\u{202a}-\u{fffd}\u{10000}-\u{10ffff}]/u;

const RULES: readonly { code: Problem['code']; pattern: RegExp; describe: (text: string) => string }[] = [
  {
    code: 'TemplateSyntax',
    pattern: /\{[{%#]/,
    describe: (text) =>
      `contains ${quote(text)}, which cloud-init would run as Jinja template code on control-plane nodes`,
  },
  {
    code: 'CannotRender',
    pattern: UNSAFE_CHARACTER,
    describe: (text) =>
      `contains the invisible character ${formatCodePoint(text)}, which would break the user data of control-plane nodes`,
  },
  {
    code: 'CannotRender',
    pattern: /\n(?=\n$)/,
    describe: () => 'has a line break, and cloud-init would drop the empty line at the end of the policy',
  },
];

/** Reports the first text in the rendered policy that would not reach a node unchanged. */
export function findUserDataProblem(policy: AuditPolicy, yaml: string, locate?: Locate): Problem | undefined {
  for (const { code, describe, pattern } of RULES) {
    const [text] = pattern.exec(yaml) ?? [];
    if (text === undefined) continue;
    const path = findString(policy, text) ?? [];
    const description = describeField('a value', `${describe(text)}. Remove it`);
    return withPosition(
      { code, severity: 'error', path: formatPath('', path), ...description },
      locate?.([...path], 'value'),
    );
  }
  return undefined;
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
