import { UsageError } from '../../io.ts';
import { MANIFEST_NAME } from './build.ts';
import type { Folder } from './folder.ts';
import { KUSTOMIZATION, SHIPPERS_FOLDER, SHIPPING_FOLDER } from './layout.ts';

const MIB = 1024 * 1024;
/** Editing a file with its comments needs some hundred times the file's size in memory. */
const MAX_FILE_BYTES = MIB;
/** This is enough for more than 20,000 clusters, each in its own namespace. */
const MAX_FOLDER_BYTES = 8 * MIB;

/** Measures the files that `enrol` reads, before any of them is parsed. @throws UsageError */
export function requireSmallFolder(folder: Folder): void {
  const namespaces = ['namespaces', SHIPPERS_FOLDER].flatMap((parent) =>
    folder.listFolders(parent).map((name) => `${parent}/${name}`),
  );
  const files = ['base', SHIPPING_FOLDER, SHIPPERS_FOLDER, ...namespaces]
    .flatMap((path) => folder.listStored(path).map((name) => `${path}/${name}`))
    .filter((path) => MANIFEST_NAME.test(path));
  let totalBytes = 0;
  for (const path of [KUSTOMIZATION, ...files]) {
    const bytes = folder.measure(path);
    if (bytes > MAX_FILE_BYTES)
      throw new UsageError(
        `${folder.locate(path)} is larger than ${MAX_FILE_BYTES / MIB} MiB, so nothing was written. Split it, or use a new folder.`,
      );
    totalBytes += bytes;
  }
  if (totalBytes > MAX_FOLDER_BYTES)
    throw new UsageError(
      `${folder.locate('.')} has more than ${MAX_FOLDER_BYTES / MIB} MiB of manifests, so nothing was written. Use a new folder.`,
    );
}
