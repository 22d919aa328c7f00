import { HERE_DOCUMENT, isPolicyText } from '../../analysis/embedded/policies.ts';
import type { PolicyContent } from '../../policy/content.ts';
import type { Problem } from '../../policy/problem.ts';
import { splitLines } from '../output/problems.ts';
import type { Input } from './files.ts';

const TERRAFORM = /\.(?:tf|tfvars|hcl)$/i;
const SHELL = /\.sh$/i;
/** Matches template file extensions and files in a Helm chart's `templates` folder. */
const TEMPLATE = /\.(?:j2|tpl|tftpl|tmpl)$|(?:^|[/\\])templates[/\\]/i;
/** Matches a policy written in Terraform's HCL. */
const HCL_POLICY = /apiVersion"?\s*=\s*"audit\.k8s\.io/;
/** Matches the start of a placeholder, variable or command substitution outside a comment. */
const SUBSTITUTION = /^[^#]*?(?:\{[{%#]|[$%]\{|<%|\$[\w(]|`)/;

/** Whether a file is a shell script or Terraform code. In these files, a literal policy can only appear in a here-document. */
export function isScript({ name }: Input): boolean {
  return TERRAFORM.test(name) || SHELL.test(name);
}

/** Whether a script builds a policy without a here-document, for example with `yamlencode` or `echo`. */
export function buildsPolicy({ name, text }: Input, hasHereDocument: boolean): boolean {
  if (TERRAFORM.test(name)) return HCL_POLICY.test(text);
  return SHELL.test(name) && !hasHereDocument && isPolicyText(text);
}

/** Whether a policy is invalid only because of unexpanded placeholders. Always false for files that were passed explicitly. */
export function isIncomplete(policy: PolicyContent & { source: Input; path?: string }): boolean {
  const { source, path = '', accepted, problems } = policy;
  if (source.isNamed) return false;
  // An unexpanded variable without braces is valid YAML, so even a valid policy can be incomplete.
  if (accepted !== undefined) return path.includes(HERE_DOCUMENT) && /\$[\w(]/.test(accepted.yaml);
  if (!TEMPLATE.test(source.name) && !path.includes(HERE_DOCUMENT)) return false;
  const lines = splitLines(source);
  const isTemplated = ({ code, position }: Problem): boolean => {
    if (code === 'UnsubstitutedPlaceholder') return true;
    // A script may write the header first and append the rules later.
    if (code === 'NoRules' && source.text.includes('>>')) return true;
    // The parser may report the error several lines after the placeholder that caused it.
    if (code === 'SyntaxError') return lines.some((line) => SUBSTITUTION.test(line));
    return SUBSTITUTION.test(lines[(position?.line ?? 0) - 1] ?? '');
  };
  return problems.every((problem) => problem.severity === 'warning' || isTemplated(problem));
}
