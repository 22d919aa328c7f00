/**
 * A text that a release changes. `<name>` stands for a field of `Release` in switch-guides.ts. A passage without `before` only gets its
 * fields filled in. Keep enough words in `after` to find the passage again, because a later release updates the fields.
 * `before` must not contain `after`, or a reworded passage would count as switched.
 */
export interface Passage {
  readonly before?: string;
  readonly after: string;
}

/** Only the published chart has the registry in its image, so one command with the checkout's chart would take that registry out again. */
const CHART: Passage = {
  before: 'audit-policy-operator charts/audit-policy-operator',
  after: 'audit-policy-operator oci://<charts>/audit-policy-operator --version <version>',
};

const OWN_IMAGE = 'registry.example.com/audit-policy-operator';

/** The examples that install the operator. Tests undo these passages to install the checkout's chart. */
export const EXAMPLE_PASSAGES: Readonly<Record<string, readonly Required<Passage>[]>> = {
  'examples/gitops/operator/operator.yaml': [
    { before: 'kind: GitRepository\n', after: 'kind: OCIRepository\n' },
    {
      before: `url: https://git.example.com/audit-policy-operator # Change: your clone of the project.
  ref: {branch: main}`,
      after: `url: oci://<charts>/audit-policy-operator
  ref: {tag: <version>}
  layerSelector: {mediaType: application/vnd.cncf.helm.chart.content.v1.tar+gzip, operation: copy}`,
    },
    {
      before: `chart:
    spec:
      chart: charts/audit-policy-operator
      reconcileStrategy: Revision
      sourceRef: {kind: GitRepository, name: audit-policy-operator}`,
      after: 'chartRef: {kind: OCIRepository, name: audit-policy-operator}',
    },
    {
      before: `values:
    image:
      repository: ${OWN_IMAGE} # Change: where you have pushed the image.
    crds:`,
      after: 'values:\n    crds:',
    },
  ],
  'examples/argo-cd/operator.yaml': [
    {
      before: `repoURL: https://git.example.com/audit-policy-operator # Change: your clone of the project.
    targetRevision: main
    path: charts/audit-policy-operator`,
      after: `repoURL: <charts>
    targetRevision: <version>
    chart: audit-policy-operator`,
    },
    {
      before: `valuesObject:
        image:
          repository: ${OWN_IMAGE} # Change: where you have pushed the image.
        # Change:`,
      after: 'valuesObject:\n        # Change:',
    },
  ],
};

/** Matches a line that only works, or is only true, before the first release. */
export const LEFTOVER =
  /OWNER\/REPO|published (yet|or tagged)|\scharts\/audit-policy-operator( |$)|(-f|--values) charts\/audit-policy-operator|registry\.example\.com\/audit-policy-operator|npm run install-plugin/;

/** The passages of each file. */
export const PASSAGES: Readonly<Record<string, readonly Passage[]>> = {
  ...EXAMPLE_PASSAGES,
  'examples/shipper/daemonset.yaml': [
    {
      before: `image: ${OWN_IMAGE}:VERSION # Change: the image that you have pushed.`,
      after: 'image: <image>:<version> # Nodes must be able to pull it.',
    },
  ],
  'CHANGELOG.md': [
    {
      before: 'No version has been published or tagged, so build from source.',
      after: 'Published versions are on [the releases page](<url>/releases).',
    },
  ],
  'README.md': [
    {
      before:
        '**Nothing is published yet, so you must [build the image and the kubectl plugin](docs/install.md).**',
      after:
        'Install the plugin with `npm install -g audit-policy-operator`, and then [the operator](docs/install.md).',
    },
  ],
  'SECURITY.md': [
    {
      before:
        'Once the project is published, a weekly workflow will scan the dependencies and the image, and [Renovate](renovate.json) will propose updates. Neither has run yet.',
      after:
        'A weekly workflow scans the dependencies and the image, and [Renovate](renovate.json) proposes updates.',
    },
    {
      before:
        'replace `OWNER/REPO` with the repository that you trust. No release is published yet, so these commands are untested.',
      after: 'replace `VERSION` with the version that you install.',
    },
    { after: 'cosign verify <image>:VERSION' },
    { after: '--certificate-identity <url>/.github/' },
    { after: 'oci://<image>:VERSION --repo <repository>' },
  ],
  'config/README.md': [
    {
      before:
        'No image is published yet. [Build one](../docs/install.md#install-the-operator), and replace `registry.example.com` with your registry:',
      after: "Run these commands in a checkout of the release's tag:",
    },
    { after: 'image: audit-policy-operator|image: <image>|' },
  ],
  'docs/injection.md': [CHART],
  'docs/install.md': [
    {
      before:
        'a clone of this repository, Node.js 26, Helm 3.14, kubectl, Docker with buildx, and a registry.',
      after: 'Node.js 26, Helm 3.14 and kubectl.',
    },
    { before: '$ npm run install-plugin', after: '$ npm install -g audit-policy-operator@<version>' },
    {
      before:
        'This puts a standalone executable and its completion into `~/.local/bin`, so the plugin needs neither the clone nor Node.js. For another folder, append `-- FOLDER`. Only Linux is tested, and needs the system package `libatomic1` or `libatomic`. You can copy the executable to machines of the same platform, or [build an npm package](../CONTRIBUTING.md#install-from-an-npm-package) for any other.',
      after:
        'This installs the plugin and its completion. The examples that the guides use are then in `$(npm root -g)/audit-policy-operator/examples`. Without Node.js, download the executable from [the release](<url>/releases/tag/v<version>), and put it on your PATH as `kubectl-audit_policy`. Only Linux is tested, and needs the system package `libatomic1` or `libatomic`.',
    },
    {
      before: `No image is published yet, so build one and push it to your registry. In \`--platform\`, list the platforms of the management cluster and of all control-plane nodes, which run the shipper. This command is untested:

\`\`\`console
$ docker buildx build --platform linux/amd64 --push --tag ${OWN_IMAGE}:<version> .
\`\`\`

Then install the chart`,
      after: 'Install the chart',
    },
    CHART,
    // Helm cannot read a values file inside a packaged chart: https://github.com/helm/helm/issues/4782
    {
      before: `-f charts/audit-policy-operator/values-injection.yaml \\\n    --set image.repository=${OWN_IMAGE}`,
      after: '-f <url>/releases/download/v<version>/values-injection.yaml',
    },
    {
      before: "Build on a connected machine, and carry over the image, the chart's folder and the plugin.",
      after:
        "Carry over the chart, your values file and the plugin's executable. Copy the image `<image>:<version>` to your registry, and set `image.repository` to that copy.",
    },
  ],
  'docs/operations.md': [CHART],
  'docs/policies.md': [
    {
      before:
        'The action is not published yet, so push your clone to a GitHub repository that your workflows can use. Replace `OWNER/REPO` with that repository, and `COMMIT` with the output of `git rev-parse HEAD` in the clone:',
      after: 'Replace `COMMIT` with the commit of a release:',
    },
    { after: 'uses: <repository>@COMMIT' },
  ],
  'docs/reference/policy-checks.md': [{ after: 'repo: <url>\n    rev: COMMIT' }],
  'docs/runbooks/backup-restore.md': [
    CHART,
    {
      before: 'Use a checkout of the version that you ran before:',
      after: 'Give `--version` the version that you ran before:',
    },
    {
      before: 'Run these commands in a checkout of the version that you ran before.',
      after: 'Set `--version` to the version that you ran before.',
    },
  ],
  'docs/upgrade.md': [
    CHART,
    {
      before:
        '[Build and push the new image](install.md#install-the-operator), upgrade the Helm release, and run `check`.',
      after:
        'Upgrade the Helm release, and run `check`. If you have set `image.repository`, first copy the new image to that repository.',
    },
  ],
  'examples/gitops/README.md': [
    {
      before: `\`operator/operator.yaml\` | \`url\`: a Git repository with this project |
| | \`image.repository\`: the location of your [image](../../docs/install.md#install-the-operator) |
| | \`standaloneClusterDeployment\``,
      after: '`operator/operator.yaml` | `standaloneClusterDeployment`',
    },
  ],
};
