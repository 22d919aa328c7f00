import { HERE_DOCUMENT, isPolicyText } from '../../analysis/embedded/policies.ts';
import type { PolicyContent } from '../../policy/content.ts';
import type { Problem } from '../../policy/problem.ts';
import { splitLines } from '../output/problems.ts';
import type { Input } from './files.ts';

const TERRAFORM = /\.(?:tf|tfvars|hcl)$/i;
const SHELL = /\.sh$/i;
/** By its ending, or as a file of a Helm chart. */
const TEMPLATE = /\.(?:j2|tpl|tftpl|tmpl)$|(?:^|[/\\])templates[/\\]/i;
/** A policy in the language of Terraform. */
const HCL_POLICY = /apiVersion"?\s*=\s*"audit\.k8s\.io/;
/** Begins a placeholder, a variable or a command substitution, outside of a comment. */
const SUBSTITUTION = /^[^#]*?(?:\{[{%#]|[$%]\{|<%|\$[\w(]|`)/;

/** Whether a file can hold a policy only in a here-document. */
export function isScript({ name }: Input): boolean {
  return TERRAFORM.test(name) || SHELL.test(name);
}

/** Whether a script builds a policy by other means than a here-document, such as `yamlencode` or `echo`. */
export function buildsPolicy({ name, text }: Input, hasHereDocument: boolean): boolean {
  if (TERRAFORM.test(name)) return HCL_POLICY.test(text);
  return SHELL.test(name) && !hasHereDocument && isPolicyText(text);
}

/** Whether a policy in a folder is refused only for the parts that a program fills in. A file that the user names gets the errors. */
export function isIncomplete(policy: PolicyContent & { source: Input; path?: string }): boolean {
  const { source, path = '', accepted, problems } = policy;
  if (source.isNamed) return false;
  // A variable without braces is valid YAML.
  if (accepted !== undefined) return path.includes(HERE_DOCUMENT) && /\$[\w(]/.test(accepted.yaml);
  if (!TEMPLATE.test(source.name) && !path.includes(HERE_DOCUMENT)) return false;
  const lines = splitLines(source);
  const isTemplated = ({ code, position }: Problem): boolean => {
    if (code === 'UnsubstitutedPlaceholder') return true;
    // A script may append the rules to the head.
    if (code === 'NoRules' && source.text.includes('>>')) return true;
    // The parser may notice a placeholder some lines after it.
    if (code === 'SyntaxError') return lines.some((line) => SUBSTITUTION.test(line));
    return SUBSTITUTION.test(lines[(position?.line ?? 0) - 1] ?? '');
  };
  return problems.every((problem) => problem.severity === 'warning' || isTemplated(problem));
}
