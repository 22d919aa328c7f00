import { at, getList, getString } from '../../../../api/json.ts';
import { hasSameAuditFlags, LOG_FLAG, POLICY_FLAG, toArgs, type ApiServerConfig } from './config.ts';
import { findInlineFile, readConfigFiles } from './policy-file.ts';

const DROP_IN_DIRECTORY = '/etc/rancher/rke2/config.yaml.d';

/** The options of RKE2's config.yaml that affect auditing. */
interface Options {
  args: readonly string[];
  policyFile: string | undefined;
  profile: string | undefined;
}

/**
 * The provider writes config.yaml. It copies `auditPolicySecret` to a fixed path, so the Secret's name stands for the file, and must
 * contain the hash.
 * https://github.com/rancher/cluster-api-provider-rke2/blob/c8a3286ad22366f17faaab9c8fefb7eb80c52221/pkg/rke2/config.go#L186-L203
 */
export function readRke2ApiServer(spec: unknown): ApiServerConfig {
  const files = getList(spec, 'files');
  const secret = getString(spec, 'serverConfig', 'auditPolicySecret', 'name');
  let options: Options = {
    args: toArgs(at(spec, 'serverConfig', 'kubeAPIServer', 'extraArgs')),
    policyFile: secret,
    profile: getString(spec, 'agentConfig', 'cisProfile'),
  };
  let overriddenBy: string | undefined;
  for (const { documents, path } of readConfigFiles(files, DROP_IN_DIRECTORY, /\.ya?ml$/i)) {
    const merged = applyDropIn(options, documents[0]);
    if (!hasSameAuditFlags(listArgs(options), listArgs(merged))) overriddenBy = path;
    options = merged;
  }
  // RKE2 mounts every file that a flag refers to.
  return {
    args: listArgs(options),
    overriddenBy,
    findFile: (path) => (path === secret ? {} : findInlineFile(files, path)),
  };
}

/**
 * A drop-in replaces an option, unless its key ends with "+".
 * https://github.com/k3s-io/k3s/blob/2a1e2e8cf41b/pkg/configfilearg/parser.go
 */
function applyDropIn({ args, policyFile, profile }: Options, dropIn: unknown): Options {
  const replacement = at(dropIn, 'kube-apiserver-arg');
  return {
    args: [
      ...(replacement === undefined ? args : toArgs(replacement)),
      ...toArgs(at(dropIn, 'kube-apiserver-arg+')),
    ],
    policyFile: getString(dropIn, 'audit-policy-file') ?? policyFile,
    profile: getString(dropIn, 'profile') ?? profile,
  };
}

/**
 * With its own policy option or a CIS profile, RKE2 puts default flags before the user's. The profile's default policy records nothing.
 * https://github.com/rancher/rke2/blob/6ce1a8019e9d0b81eb7a715edbc2b8ac12d26da0/pkg/executor/staticpod/staticpod.go#L228-L250
 */
function listArgs({ args, policyFile, profile }: Options): readonly string[] {
  const log = `--${LOG_FLAG}=/var/lib/rancher/rke2/server/logs/audit.log`;
  if (policyFile) return [`--${POLICY_FLAG}=${policyFile}`, log, ...args];
  return profile?.startsWith('cis') ? [log, ...args] : args;
}
