import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { HERE_DOCUMENT, isPolicyText } from '../../analysis/embedded/policies.ts';
import type { PolicyContent } from '../../policy/content.ts';
import type { Problem } from '../../policy/problem.ts';
import { splitLines } from '../output/problems.ts';
import type { Input } from './files.ts';
import { isObject } from '../../api/json.ts';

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
  if (!isTemplate(source) && !path.includes(HERE_DOCUMENT)) return false;
  const lines = splitLines(source);
  const hasSubstitution = lines.some((line) => SUBSTITUTION.test(line));
  // Which documents a template has, and what the first one contains, shows only after rendering.
  if (hasSubstitution && problems.some(({ code }) => code === 'MultipleDocuments')) return true;
  const isTemplated = ({ code, position }: Problem): boolean => {
    if (code === 'UnsubstitutedPlaceholder') return true;
    // A script may write the header first and append the rules later.
    if (code === 'NoRules' && source.text.includes('>>')) return true;
    // The parser may report the error several lines after the placeholder that caused it.
    if (code === 'SyntaxError') return hasSubstitution;
    return SUBSTITUTION.test(lines[(position?.line ?? 0) - 1] ?? '');
  };
  return problems.every((problem) => problem.severity === 'warning' || isTemplated(problem));
}

/** A Helm chart can render any of its files as a template. */
function isTemplate({ file, name }: Input): boolean {
  return TEMPLATE.test(name) || (file !== undefined && isInChart(resolve(file)));
}

function isInChart(path: string): boolean {
  const folder = dirname(path);
  return folder !== path && (existsSync(join(folder, 'Chart.yaml')) || isInChart(folder));
}

/** Whether Flux or Helm replaces a value before the object is applied. An unquoted Helm expression is parsed as an object. */
export function isPlaceholder(value: unknown): boolean {
  return typeof value === 'string' ? /\$\{|\{\{/.test(value) : isObject(value);
}
