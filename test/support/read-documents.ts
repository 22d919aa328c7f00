import { readFile } from 'node:fs/promises';
import { relative } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { REPO_ROOT } from '../control-plane/paths.ts';
import { useCheckoutInExample } from './checkout-chart.ts';
import { asRecord } from './json.ts';

/** Each new API server gets the same CRDs, which take seconds to parse. */
const objectsByText = new Map<string, Record<string, unknown>[]>();

/** Returns the objects of a YAML file. An example that installs the operator gets the checkout's chart. */
export async function readDocuments(path: string): Promise<Record<string, unknown>[]> {
  const text = useCheckoutInExample(relative(REPO_ROOT, path), await readFile(path, 'utf8'));
  return structuredClone(objectsByText.getOrInsertComputed(text, () => parseObjects(path, text)));
}

function parseObjects(path: string, text: string): Record<string, unknown>[] {
  return parseAllDocuments(text).flatMap((document) => {
    if (document.errors[0]) throw new Error(`${path}: ${document.errors[0].message}`);
    const value: unknown = document.toJS();
    return value === null ? [] : [asRecord(value, path)];
  });
}
