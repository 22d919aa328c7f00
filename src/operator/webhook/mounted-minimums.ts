import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { getString } from '../../api/json.ts';
import { MINIMUM_CONFIG_MAP } from '../../api/names.ts';
import { type Minimums, readMinimums } from './minimum.ts';

/**
 * Returns a function that reads the mounted ConfigMap on every call, so that an edit takes effect as soon as the kubelet syncs it. The
 * files are parsed again only if they have changed.
 */
export function createMinimumsReader(dir: string): () => Minimums | undefined {
  let last = { data: {}, minimums: readMinimums({}) };
  return () => {
    try {
      // The kubelet reserves names that start with "..", such as `..data`:
      // https://github.com/kubernetes/kubernetes/blob/73496c4aae40de07b19312731b011301e3181a3b/pkg/volume/util/atomic_writer.go
      const keys = readdirSync(dir).filter((name) => !name.startsWith('..'));
      if (keys.length === 0) return undefined;
      const data = Object.fromEntries(keys.map((key) => [key, readFileSync(join(dir, key), 'utf8')]));
      if (!isDeepStrictEqual(data, last.data)) last = { data, minimums: readMinimums(data) };
      return last.minimums;
    } catch (error) {
      return {
        problems: [`ConfigMap ${MINIMUM_CONFIG_MAP} is ignored: ${getString(error, 'message') ?? ''}`],
        isUnreadable: true,
      };
    }
  };
}
