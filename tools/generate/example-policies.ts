import { PRESETS } from '../../src/analysis/presets/all.ts';
import { dropK0sLeaseRenewals } from '../../src/analysis/presets/parts.ts';
import { type CommentedRule, KUBERNETES_APIS } from '../../src/analysis/presets/preset.ts';
import { formatPreset } from '../../src/cli/commands/generate.ts';
import type { ManifestName } from '../../src/cli/output/policy-manifest.ts';

const PRESET = 'baseline';
const MANIFEST = { name: PRESET, namespace: 'fleet' };

/** The examples' copies of the preset, by their path in the repository. */
export const examplePolicies: Readonly<Record<string, () => string>> = {
  'examples/gitops/policies/baseline.yaml': () => renderExamplePolicy(MANIFEST),
  'examples/injection/policy.yaml': () => renderExamplePolicy(MANIFEST),
  'examples/hosts/k0s/policy-1.yaml': () => renderExamplePolicy(undefined, dropK0sLeaseRenewals()),
  'examples/hosts/k3s/policy-1.yaml': () => renderExamplePolicy(),
  'examples/hosts/kubeadm/policy-1.yaml': () => renderExamplePolicy(),
  'examples/hosts/rke2/policy-1.yaml': () => renderExamplePolicy(),
};

function renderExamplePolicy(manifest?: ManifestName, firstRule?: CommentedRule): string {
  const preset = PRESETS.find(({ name }) => name === PRESET);
  if (preset === undefined) throw new Error(`there is no preset ${PRESET}`);
  const { rules } = preset.build({ knownApis: KUBERNETES_APIS, groups: [] });
  const origin = `kubectl audit-policy generate ${PRESET}${firstRule ? ' (the first rule was added)' : ''}`;
  return formatPreset(preset, { rules: firstRule ? [firstRule, ...rules] : rules }, origin, manifest);
}
