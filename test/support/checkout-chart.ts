// After `npm run prepare-release`, the guides and examples install the published chart. Tests install the checkout's chart instead.
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { EXAMPLE_PASSAGES } from '../../tools/release/passages.ts';
import { toPassagePattern } from '../../tools/release/switch-guides.ts';
import { REPO_ROOT } from '../control-plane/paths.ts';

const CHART = 'charts/audit-policy-operator';

/** Replaces the published chart and values files in a guide's commands with those of the checkout. */
export function useCheckoutInCommands(text: string): string {
  return text
    .replace(/oci:\/\/\S+\/charts\/audit-policy-operator --version \S+/g, CHART)
    .replace(/https:\/\/\S+\/releases\/download\/\S+(?=\/values-[\w-]+\.yaml)/g, CHART);
}

/**
 * Makes an example install the chart from Git. Returns the text of any other file unchanged.
 * @param file path from the repository's root
 */
export function useCheckoutInExample(file: string, text: string): string {
  return (EXAMPLE_PASSAGES[file] ?? []).reduce(
    (all, { before, after }) => (all.includes(before) ? all : all.replace(toPassagePattern(after), before)),
    text,
  );
}

/** Reads a file, and applies `useCheckoutInExample`. */
export function readExample(path: string): string {
  return useCheckoutInExample(relative(REPO_ROOT, path), readFileSync(path, 'utf8'));
}
