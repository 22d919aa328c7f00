import { basename, dirname, relative } from 'node:path';
import { count } from '../../../text/format.ts';
import { FILE_NAMES, KustomizationReader } from '../../input/kustomizations.ts';
import { listIgnoredFiles, SOURCE_IGNORE } from '../../input/repository.ts';
import type { Io } from '../../io.ts';
import { traceBuild } from '../enrol/build.ts';

/** Warns if Flux would not receive a file that the folder builds. Other ignored files, such as a README, do not matter. */
export async function warnAboutIgnoredFiles(folder: string, io: Io): Promise<string[]> {
  const ignored = listIgnoredFiles(folder, io);
  if (ignored === undefined)
    return [
      `The forecast is incomplete, because Git cannot tell whether ${SOURCE_IGNORE} hides this folder from Flux. Run the command in a clone, with git on the PATH.`,
    ];
  if (ignored.length === 0) return [];
  const built = await traceBuild(new KustomizationReader([]), folder);
  const needed = ignored.filter((file) =>
    built.has(FILE_NAMES.includes(basename(file)) ? dirname(file) : file),
  );
  if (needed[0] === undefined) return [];
  return [
    `The forecast is incomplete, because ${SOURCE_IGNORE} hides ${count(needed.length, 'file')} of this folder from Flux, such as ${relative(folder, needed[0])}. Flux would apply nothing from the folder. Include the folder in ${SOURCE_IGNORE}, with a line like "!/audit/".`,
  ];
}
