import { at, getList, getString } from '../../../../api/json.ts';
import { findFlag, hasSameAuditFlags, toArgs, type ApiServerConfig } from './config.ts';
import { findMountedFile } from './mounts.ts';
import { findInlineFile } from './policy-file.ts';

export function readK0sApiServer(spec: unknown): ApiServerConfig {
  return {
    ...readClusterConfig(at(spec, 'k0sConfigSpec', 'k0s')),
    findFile: (path) => findInlineFile(getList(spec, 'k0sConfigSpec', 'files'), path),
  };
}

const GENERATED_CONFIG = '/etc/k0s/k0s.yaml';

/**
 * k0smotron writes `k0sConfig` to a file, which k0s ignores if `controlPlaneFlags` selects another file.
 * https://github.com/k0sproject/k0smotron/blob/3897bbe645698acbe9974449bb771e949dedb77e/internal/controller/k0smotron.io/k0smotroncluster_entrypoint.go#L86
 */
export function readK0smotronApiServer(spec: unknown): ApiServerConfig {
  const mounts = getList(spec, 'mounts').map((volume) => ({
    directory: getString(volume, 'path') ?? '',
    volume,
  }));
  const findFile = (path: string) => findMountedFile(mounts, path);
  const config = findFlag(toArgs(at(spec, 'controlPlaneFlags')), 'config') ?? GENERATED_CONFIG;
  if (config !== GENERATED_CONFIG)
    return { args: [], findFile, overriddenBy: '--config in controlPlaneFlags' };
  return { ...readClusterConfig(at(spec, 'k0sConfig')), findFile };
}

/**
 * k0s appends `rawArgs` to `extraArgs`.
 * https://github.com/k0sproject/k0s/blob/dff90cee9a6e8e22c6d0f3efef0f9a77fc223be4/pkg/component/controller/apiserver.go#L222
 */
function readClusterConfig(config: unknown): Omit<ApiServerConfig, 'findFile'> {
  const extraArgs = toArgs(at(config, 'spec', 'api', 'extraArgs'));
  const args = [...extraArgs, ...toArgs(at(config, 'spec', 'api', 'rawArgs'))];
  return { args, overriddenBy: hasSameAuditFlags(extraArgs, args) ? undefined : 'rawArgs' };
}
