import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fetchUpstreamCrds } from '../control-plane/crds.ts';
import { REPO_ROOT } from '../control-plane/paths.ts';
import { startControlPlane } from '../control-plane/start.ts';
import { apiFromKubeconfig } from '../support/api.ts';
import { NAMESPACE, RELEASE } from '../support/chart.ts';
import { ChartNode } from '../support/chart-node.ts';
import { installControlPlaneCrds } from '../support/control-planes.ts';
import { eventually } from '../support/eventually.ts';
import { installCrdFiles } from '../support/install-crds.ts';
import { buildProgram } from '../support/operator-process.ts';
import { parseVerbatimCommands } from '../support/shown-commands.ts';
import { Hosts } from './first-release/hosts.ts';
import { createShell, type Shell } from './first-release/shell.ts';
import { startFlux } from './gitops/flux.ts';

/**
 * Prepares and builds a release in a clone of the last commit, publishes it on loopback, and installs it as a user without a clone would:
 * `node test/long/first-release.ts`. The image needs Docker, so the test supplies its digest.
 */

/** Registries accept only lower-case names, while the releases page keeps the capitals. */
const REPOSITORY = 'Example/Audit-Operator';

await using cleanup = new AsyncDisposableStack();
const folder = cleanup.adopt(mkdtempSync(join(tmpdir(), 'audit-policy-first-release-')), (path) =>
  rmSync(path, { recursive: true }),
);
const hosts = cleanup.adopt(new Hosts(), (each) => each.stop());
await hosts.start();
const CA = join(folder, 'ca.crt');
writeFileSync(CA, hosts.ca);
const SERVER = `https://${hosts.host}`;
const IMAGE = `${hosts.host}/example/audit-operator@sha256:${'a'.repeat(64)}`;
const ENV = {
  SSL_CERT_FILE: CA,
  NODE_EXTRA_CA_CERTS: CA,
  npm_config_registry: SERVER,
  npm_config_audit: 'false',
  npm_config_update_notifier: 'false',
};
const CLONE = join(folder, 'maintainer/work');
const readPage = (page: string) => readFileSync(join(CLONE, page), 'utf8');

/** Does what the checklist and the release workflow do, except for the image and the signatures. */
async function publishRelease(): Promise<void> {
  const out = join(folder, 'release');
  const RELEASES = `${SERVER}/${REPOSITORY}/releases`;
  const sh = await createShell(join(folder, 'maintainer'), { ...ENV, REPO_ROOT, RELEASES, OUT: out });
  await sh('git clone --quiet "$REPO_ROOT" . && ln -s "$REPO_ROOT/node_modules" .');
  await sh(`npm run prepare-release -- ${REPOSITORY} --registry ${hosts.host} --server-url ${SERVER}`);
  await sh('git diff --name-only | xargs node_modules/.bin/prettier --check');
  await sh(`mkdir "$OUT" && echo ${IMAGE} > "$OUT/image.txt" && tools/release/build.sh "$OUT"`);
  await sh(`for file in "$OUT"/charts/*.tgz; do helm push "$file" oci://${hosts.host}/example/charts; done`);
  const manifest = JSON.parse(await sh('tar -xOf "$OUT"/files/*.tgz package/package.json')) as {
    name: string;
    version: string;
  };
  hosts.publishPackage(manifest, join(out, `files/${manifest.name}-${manifest.version}.tgz`));
  hosts.publishFiles(`/${REPOSITORY}/releases/download/v${manifest.version}`, join(out, 'files'));
}

async function assertReleasedImageRuns(sh: Shell): Promise<void> {
  const path = '{.spec.template.spec.containers[0].image}';
  assert.equal(await sh(`kubectl get deployment ${RELEASE} -n ${NAMESPACE} -o 'jsonpath=${path}'`), IMAGE);
  await eventually(async () => assert.match(await sh('kubectl audit-policy check'), /No check has failed/));
}

/** Runs every command of the installation guide, and upgrades with a first policy before the uninstallation. */
async function followGuides(sh: Shell): Promise<void> {
  const [installation = '', removal = ''] = readPage('docs/install.md')
    .replace(/^```sh\n/gm, '```console\n$ ')
    .split('\n## Uninstall\n');
  const follow = async (text: string) => {
    const commands = parseVerbatimCommands(text).map(({ command }) => command);
    assert.notDeepEqual(commands, []);
    for (const command of commands)
      await (command.endsWith(' check') ? assertReleasedImageRuns(sh) : sh(command));
  };
  await follow(installation);
  await sh('kubectl audit-policy generate baseline --name baseline -n default | kubectl apply -f -');
  await follow(readPage('docs/upgrade.md'));
  await assertReleasedImageRuns(sh);
  assert.match(await sh('kubectl audit-policy check'), /injection: its admission policies are installed/);
  assert.match(await sh('kubectl audit-policy docs install'), /helm install \S+ oci:/);
  await follow(removal);
  assert.equal(await sh('ls -A'), '');
}

/** Renders the guide's command with each values file of its table, also with Helm 3. */
async function renderEveryPath(sh: Shell): Promise<void> {
  const page = readPage('docs/install.md');
  const install = parseVerbatimCommands(page).find(({ command }) => command.startsWith('helm install'));
  const files = new Set(page.match(/values-[\w-]+\.yaml/g));
  assert.ok(install && files.size === 4);
  for (const helm of ['helm', 'helm3'])
    for (const file of files) {
      const command: string = install.command
        .replace('helm install', `${helm} template --kube-version 1.36.0`)
        .replace('values-injection.yaml', file);
      assert.ok((await sh(command)).includes(IMAGE), `${file} does not use the released image`);
    }
}

/** Applies the Flux example. Its only addition is the registry's CA. */
async function installWithFlux(sh: Shell): Promise<void> {
  const inNamespace = `-n ${NAMESPACE}`;
  await sh(`kubectl apply --server-side -k ${CLONE}/examples/gitops/operator`);
  await sh(`kubectl create secret generic ca ${inNamespace} --from-file ${CA}`);
  await sh(
    `kubectl patch ocirepository ${RELEASE} ${inNamespace} --type merge -p 'spec: {certSecretRef: {name: ca}}'`,
  );
  await sh(`kubectl wait helmrelease/${RELEASE} ${inNamespace} --for condition=Ready --timeout 5m`);
  await assertReleasedImageRuns(sh);
}

await publishRelease();
const controlPlane = cleanup.adopt(await startControlPlane(), (each) => each.stop());
const api = cleanup.adopt(await apiFromKubeconfig(controlPlane.kubeconfig), (each) => each.close());
await installCrdFiles(api, await fetchUpstreamCrds());
await installControlPlaneCrds(api);
const program = cleanup.adopt(buildProgram(), (each) => each.remove());
cleanup.adopt(new ChartNode(api, program, 500), (node) => node.stop());
const user = await createShell(join(folder, 'user'), { ...ENV, KUBECONFIG: controlPlane.kubeconfig });
await followGuides(user);
await renderEveryPath(user);
const stopFlux = await startFlux(controlPlane, api);
cleanup.defer(async () => {
  await stopFlux();
});
await installWithFlux(user);
console.log('The release installs without a clone, with Helm and with Flux.');
