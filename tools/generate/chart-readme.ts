import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isMap, isScalar, parseDocument, type YAMLMap } from 'yaml';
import { code, page, table } from './markdown.ts';

const CHART = join(import.meta.dirname, '../../charts/audit-policy-operator');
const DESCRIBES = '# --';

const KCM_COMES_LATER = `## If KCM comes later

KCM denies every change of a ClusterDeployment without a template, also of \`spec.auditPolicy\` (\`spec.template: Required value\`). So first name a template in each cluster of your own. If Git manages the cluster, make this change there:

\`\`\`console
$ kubectl patch clusterdeployment edge-1 -n fleet --type merge -p '{"spec": {"template": "own", "config": {}}}'
\`\`\`

Use a name that no template of KCM has, and name no credential. With a real template and a credential, KCM would replace the HelmRelease of the cluster.

Helm cannot install KCM while this release owns CRDs of k0rdent. Hand them over, with the names of your KCM release:

\`\`\`console
$ kubectl annotate --overwrite crd clusterauditpolicies.k0rdent.mirantis.com clusterdeployments.k0rdent.mirantis.com \\
    meta.helm.sh/release-name=kcm meta.helm.sh/release-namespace=kcm-system --field-manager=flux-client-side-apply
\`\`\`

Then install KCM, and upgrade this release with \`crds.standaloneClusterDeployment=false\`. If Helm asks you to annotate a CRD, do so and upgrade again. Helm cannot roll the release back to an earlier revision any more.

Now create the template that your clusters name, in each of their namespaces. KCM finds neither a chart nor a credential, so it reports the clusters as not ready, and leaves them alone:

\`\`\`yaml
apiVersion: k0rdent.mirantis.com/v1beta1
kind: ClusterTemplate
metadata: { name: own, namespace: fleet }
spec: { helm: { chartRef: { kind: HelmChart, name: none } } }
\`\`\`

KCM accepts no new ClusterDeployment with this template. To add one, or if KCM was there before the first step, set KCM's value \`admissionWebhook.enabled: false\` meanwhile.`;

/** A value of the chart: its path, its default as JSON, and the description from its comment. */
export type ValueRow = readonly [path: string, standard: string, description: string];

/** Generates charts/audit-policy-operator/README.md. */
export function renderChartReadme(): string {
  return page(
    'Helm chart audit-policy-operator',
    "the comments of this chart's values.yaml",
    '[Install](../../docs/install.md) has the steps. `kubectl audit-policy docs install` prints it. Give the operator a namespace of its own, because its webhook checks no policies there.',
    KCM_COMES_LATER,
    '## Values',
    'A value that is misspelt, or of the wrong type, fails the installation. The message names it.',
    table(
      ['Value', 'Default', 'Description'],
      parseValueRows(readFileSync(join(CHART, 'values.yaml'), 'utf8')).map(
        ([path, standard, description]) => [code(path), code(standard), description],
      ),
    ),
  );
}

/**
 * Returns the values that a `# --` comment describes, in their order. A map without a comment is a group, and one with
 * a comment is a single value.
 * @throws Error when a value has no comment
 */
export function parseValueRows(values: string): ValueRow[] {
  const { contents } = parseDocument(values);
  if (!isMap(contents)) throw new Error('the values are no map');
  return collectRows(contents, '', values);
}

function collectRows(map: YAMLMap, prefix: string, text: string): ValueRow[] {
  return map.items.flatMap(({ key, value }): ValueRow[] => {
    if (!isScalar(key) || typeof key.value !== 'string' || !key.range)
      throw new Error(`below "${prefix}" is a key that is no text`);
    const path = `${prefix}${key.value}`;
    const description = findCommentAbove(text, key.range[0]);
    if (description !== undefined) return [[path, JSON.stringify(toJson(value)), description]];
    if (!isMap(value) || value.items.length === 0) throw new Error(`${path} has no "${DESCRIBES}" comment`);
    return collectRows(value, `${path}.`, text);
  });
}

function toJson(node: unknown): unknown {
  return (node as { toJSON(): unknown }).toJSON();
}

/** Returns the comment directly above an offset, from its line with `# --` on. */
function findCommentAbove(text: string, offset: number): string | undefined {
  const lines = text.slice(0, text.lastIndexOf('\n', offset - 1) + 1).split('\n');
  lines.pop();
  const comment: string[] = [];
  for (let line = lines.pop()?.trim(); line?.startsWith('#'); line = lines.pop()?.trim()) {
    if (line.startsWith(DESCRIBES)) return [line.slice(DESCRIBES.length), ...comment].join(' ').trim();
    comment.unshift(line.slice(1).trim());
  }
  return undefined;
}
