import { at, getList } from '../../../../api/json.ts';
import { toArgs, type ApiServerConfig } from './config.ts';
import { findMountedFile, joinMounts } from './mounts.ts';

/**
 * Kamaji passes `extraArgs` after its own flags.
 * https://github.com/clastix/kamaji/blob/01f82d8de3a3899f08e0fe8b54f9d33fa2243a9b/internal/utilities/args.go#L43
 */
export function readKamajiApiServer(spec: unknown): ApiServerConfig {
  const mounts = joinMounts(
    getList(spec, 'apiServer', 'extraVolumeMounts'),
    getList(spec, 'deployment', 'extraVolumes'),
  );
  return {
    args: toArgs(at(spec, 'apiServer', 'extraArgs')),
    findFile: (path) => findMountedFile(mounts, path),
  };
}
