import { readFile } from 'node:fs/promises';
import { relative } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { REPO_ROOT } from '../control-plane/paths.ts';
import { useCheckoutInExample } from './checkout-chart.ts';
import { asRecord } from './json.ts';

/** Returns the objects of a YAML file. An example that installs the operator gets the checkout's chart. */
export async function readDocuments(path: string): Promise<Record<string, unknown>[]> {
  const objects: Record<string, unknown>[] = [];
  const text = useCheckoutInExample(relative(REPO_ROOT, path), await readFile(path, 'utf8'));
  for (const document of parseAllDocuments(text)) {
    if (document.errors[0]) throw new Error(`${path}: ${document.errors[0].message}`);
    const value: unknown = document.toJS();
    if (value !== null) objects.push(asRecord(value, path));
  }
  return objects;
}
