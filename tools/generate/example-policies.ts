import { PRESETS } from '../../src/analysis/presets/all.ts';
import { KUBERNETES_APIS } from '../../src/analysis/presets/preset.ts';
import { formatPreset } from '../../src/cli/commands/generate.ts';
import type { ManifestName } from '../../src/cli/output/policy-manifest.ts';

const PRESET = 'baseline';

/** The policies of `examples/hosts` and `examples/gitops`, by their path in the repository. */
export const examplePolicies: Readonly<Record<string, () => string>> = {
  'examples/gitops/policies/baseline.yaml': () => renderExamplePolicy({ name: PRESET, namespace: 'fleet' }),
  'examples/hosts/k0s/policy-1.yaml': () => renderExamplePolicy(),
  'examples/hosts/k3s/policy-1.yaml': () => renderExamplePolicy(),
  'examples/hosts/kubeadm/policy-1.yaml': () => renderExamplePolicy(),
  'examples/hosts/rke2/policy-1.yaml': () => renderExamplePolicy(),
};

function renderExamplePolicy(manifest?: ManifestName): string {
  const preset = PRESETS.find(({ name }) => name === PRESET);
  if (preset === undefined) throw new Error(`there is no preset ${PRESET}`);
  const built = preset.build({ knownApis: KUBERNETES_APIS, groups: [] });
  return formatPreset(preset, built, `kubectl audit-policy generate ${PRESET}`, manifest);
}
