import { posix } from 'node:path';
import { gunzipSync } from 'fflate';
import { at, getShortString, getString } from '../../../../api/json.ts';
import { MAX_RENDERED_BYTES, readPolicyFile } from '../../../../policy/content.ts';
import { sha256Hex } from '../../../../policy/hash.ts';
import { parseDocuments } from '../../../../policy/yaml/documents.ts';

/** What a control-plane spec shows about the file at the policy's path. Both fields are unset for a Secret, which cannot be compared. */
export interface PolicyFile {
  /** True if the content is inline, and is not the policy whose hash is in the path. */
  hasOtherContent?: true;
  source?: { name: string; key: string; namespace?: string };
  /** True if the pods mount a folder of recent policies, so that a broken pod reads a fix at its next restart. */
  healsPods?: true;
}

/**
 * Finds a path among the `files` of a bootstrap configuration. The last entry overwrites earlier ones.
 * @param flag the path at which kube-apiserver sees the file
 */
export function findInlineFile(files: readonly unknown[], path: string, flag = path): PolicyFile | undefined {
  const file = files.findLast((entry) => getString(entry, 'path') === path);
  if (file === undefined) return undefined;
  const reference = at(file, 'contentFrom', 'configMapRef') ?? at(file, 'contentFrom', 'configMap');
  const name = getShortString(reference, 'name');
  const namespace = getShortString(reference, 'namespace');
  if (name)
    return { source: { name, key: getShortString(reference, 'key') ?? '', ...(namespace && { namespace }) } };
  if (at(file, 'contentFrom') !== undefined) return {};
  const content = decodeContent(file);
  return content !== undefined && hasHashIn(flag, content) ? {} : { hasOtherContent: true };
}

const MAX_CONFIG_FILES = 32;
const CONFIG_LIMITS = { maxBytes: 64 * 1024, expandsAliases: true };

/** Parses the inline files in a directory whose names match, in alphabetical order. */
export function readConfigFiles(
  files: readonly unknown[],
  directory: string,
  name: RegExp,
): { path: string; documents: unknown[] }[] {
  const byPath = new Map(files.map((file) => [getShortString(file, 'path') ?? '', file]));
  return [...byPath.keys()]
    .filter((path) => path === posix.join(directory, posix.basename(path)) && name.test(posix.basename(path)))
    .sort()
    .slice(0, MAX_CONFIG_FILES)
    .map((path) => ({
      path,
      documents: parseDocuments(decodeContent(byPath.get(path)) ?? '', CONFIG_LIMITS).map(
        ({ value }) => value,
      ),
    }));
}

/** A chart may reformat the policy, so different bytes are compared again as the operator would render them. */
function hasHashIn(path: string, content: string): boolean {
  if (path.includes(sha256Hex(content).slice(0, 8))) return true;
  const hash = readPolicyFile(content).accepted?.hash;
  return hash !== undefined && path.includes(hash);
}

/** Decodes `base64`, `gzip` and `gzip+base64`. Returns undefined for damaged data. */
function decodeContent(file: unknown): string | undefined {
  const [content, encoding] = [getString(file, 'content') ?? '', getString(file, 'encoding') ?? ''];
  if (encoding === '') return content;
  const bytes = Buffer.from(content, encoding.includes('base64') ? 'base64' : 'latin1');
  if (!encoding.includes('gzip')) return bytes.toString();
  try {
    // The fixed buffer bounds the memory. It truncates content that is too large to be a policy.
    const out = new Uint8Array(MAX_RENDERED_BYTES);
    return Buffer.from(gunzipSync(bytes, { out })).toString();
  } catch {
    return undefined;
  }
}
