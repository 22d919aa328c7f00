import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { ExecCredentialPluginPolicy } from '@kubernetes/client-node/dist/exec_credential_policy.js';
import { parseAllDocuments } from 'yaml';

const API_GROUP = 'kubectl.config.k8s.io/';
/** This version of the kuberc format does not support a credential plugin policy. */
const ALPHA_VERSION = `${API_GROUP}v1alpha1`;

/**
 * Locates the kuberc file in the same order as kubectl: the given path, KUBERC, `~/.kube/kuberc`. Returns undefined if there is no such
 * file or if kuberc is disabled.
 */
export function findKuberc(
  path: string | undefined,
  env: Readonly<Record<string, string | undefined>>,
): string | undefined {
  if (path !== undefined) return path;
  if (env.KUBERC === 'off') return undefined;
  if (env.KUBERC) return env.KUBERC;
  const defaultPath = env.HOME === undefined ? undefined : join(env.HOME, '.kube', 'kuberc');
  return defaultPath !== undefined && existsSync(defaultPath) ? defaultPath : undefined;
}

/**
 * Reads the credential plugin policy from a kuberc file, which may contain one document per kubectl version.
 * @throws Error if the file is unreadable or contains no Preference document
 */
export function readCredentialPolicy(file: string): ExecCredentialPluginPolicy {
  const documents = parseAllDocuments(readFileSync(file, 'utf8')).flatMap((document) => {
    const [error] = document.errors;
    if (error !== undefined) throw new Error(`invalid YAML: ${error.message.replace(/:?\n.*/s, '')}`);
    return (document.toJS() ?? []) as ExecCredentialPluginPolicy & { apiVersion?: unknown; kind?: unknown };
  });
  const preferences = documents.filter(
    ({ apiVersion, kind }) => kind === 'Preference' && String(apiVersion).startsWith(API_GROUP),
  );
  if (documents.length > 0 && preferences.length === 0)
    throw new Error(`no document has apiVersion ${API_GROUP}v1beta1 and kind Preference`);
  return preferences.find(({ apiVersion }) => apiVersion !== ALPHA_VERSION) ?? {};
}
