import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateAuditLog } from '../bench/simulate/cluster/audit-log.ts';
import { PRESETS } from '../src/analysis/presets/all.ts';
import { KUBERNETES_APIS } from '../src/analysis/presets/preset.ts';
import { formatPreset } from '../src/cli/commands/generate.ts';
import { readPolicy } from '../src/page/read-policy.ts';

const SHOWN_PRESETS = ['baseline', 'minimal', 'cis'];
const EXAMPLE_EVENTS = 800;
const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g;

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

/** Returns the first minute of an audit log. Its UUIDs are numbered and its events are grouped, which makes it three times smaller gzipped. */
export function generateExampleLog(): string {
  const numbers = new Map<string, number>();
  const toNumbered = (uuid: string): string => {
    return `00000000-0000-4000-8000-${String(numbers.getOrInsert(uuid, numbers.size)).padStart(12, '0')}`;
  };
  const lines: string[] = [];
  for (const line of generateAuditLog(1)) {
    if (lines.length === EXAMPLE_EVENTS) break;
    lines.push(line.replaceAll(UUID, toNumbered));
  }
  const groups = Map.groupBy(lines, (line) => /"verb":.*?"username":".*?"/.exec(line)?.[0]);
  return [...groups.values()].flat().join('\n');
}
