import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PRESETS } from '../src/analysis/presets/all.ts';
import { KUBERNETES_APIS } from '../src/analysis/presets/preset.ts';
import { formatPreset } from '../src/cli/commands/generate.ts';
import { readPolicy } from '../src/page/read-policy.ts';

const SHOWN_PRESETS = ['baseline', 'minimal', 'cis'];

const read = (path: string): string => readFileSync(join(import.meta.dirname, '..', path), 'utf8');

/** Returns the policy file that the operator delivers for a ClusterAuditPolicy, below the comment that names its source. */
function readPolicyFile(path: string): string {
  const manifest = read(path);
  const { accepted } = readPolicy(manifest);
  if (accepted === undefined) throw new Error(`${path} has no valid policy`);
  return `${/^#.*\n/.exec(manifest)?.[0] ?? ''}${accepted.yaml}`;
}

/** Returns the page's examples by name. kube-apiserver starts with each of them. */
export function loadPageExamples(): Record<string, string> {
  const presets = PRESETS.filter(({ name }) => SHOWN_PRESETS.includes(name)).map(
    (preset): [string, string] => {
      const built = preset.build({ groups: [], knownApis: KUBERNETES_APIS });
      return [
        `Preset ${preset.name}`,
        formatPreset(preset, built, `audit-policy-operator generate ${preset.name}`),
      ];
    },
  );
  return {
    'Who read the secret?': read('src/page/secrets-missed.yaml'),
    'Three typos': read('src/page/typos.yaml'),
    ...Object.fromEntries(presets),
    'Kubernetes docs': readPolicyFile('examples/policies/kubernetes-docs-example.yaml'),
    GKE: readPolicyFile('examples/policies/gke-configure-helper.yaml'),
  };
}
