import assert from 'node:assert/strict';
import { FATAL, WAITING_MACHINE } from '../../../cluster-api/kubeadm.ts';
import { FLUX_CRDS } from '../../../cluster-api/management-cluster.ts';
import { fetchUpstreamCrds } from '../../../control-plane/crds.ts';
import { CHART, NAMESPACE, RELEASE } from '../../../support/chart.ts';
import type { ChartServer } from '../../../support/flux-charts.ts';
import { startHelmController } from '../../../support/flux-controller.ts';
import { installCrdFiles } from '../../../support/install-crds.ts';
import { asString } from '../../../support/json.ts';
import { Reader } from '../../../support/reader.ts';
import { parseShownCommands } from '../../../support/shown-commands.ts';
import { MACHINE_TEMPLATE } from '../fleet.ts';
import { until } from '../until.ts';
import type { Platform } from '../without-flux/platform.ts';
import { createChart } from './chart.ts';
import { createClasses } from './classes.ts';
import { PAGE, readBlock, readCommands, readEdit, Team } from './guide.ts';
import { Machines } from './machines.ts';
import { buildObject, CLUSTERS, countNodes, type Templates, WEBHOOK_CONFIG } from './starting-point.ts';

const [CANARY, OTHER] = CLUSTERS;

/** The teams have the same rules, and would share a canary without `rolloutScope`. */
const VALUES =
  'clusterClass.enabled=true,crds.standaloneClusterDeployment=true,manager.rolloutScope=namespace';

interface Migration {
  team: Team;
  templates: Templates;
  machines: Machines;
}

/** Follows docs/reference/migrate.md with a chart and with ClusterClasses, side by side. */
export async function testMigration({ api, controlPlane }: Platform): Promise<void> {
  const releaseCrds = (await fetchUpstreamCrds()).filter((file) => file.includes('helmreleases'));
  await installCrdFiles(api, [...releaseCrds, ...(await fetchUpstreamCrds(FLUX_CRDS))]);
  const flux = await startHelmController(controlPlane);
  const reader = await Reader.start(controlPlane.kubeconfig);
  const servers: ChartServer[] = [];
  const migrations = ['chart', 'class'].map((namespace): Migration => {
    const team = new Team(reader, controlPlane.dir, namespace);
    const templates = namespace === 'chart' ? createChart(team, api, servers) : createClasses(team);
    return { team, templates, machines: new Machines(api, namespace) };
  });
  try {
    const { code, out } = await reader.run(
      `helm install ${RELEASE} ${CHART} -n ${NAMESPACE} --create-namespace --wait --set ${VALUES}`,
    );
    assert.equal(code, 0, out);
    for (const step of [createClusters, prepare, breakCanary, switchClusters, goBack]) {
      console.log(`\n== ${step.name}`);
      await Promise.all(migrations.map(step));
    }
    for (const { command } of parseShownCommands(PAGE))
      assert.ok(
        migrations.some(({ team }) => team.followed.has(command)),
        `never run: ${command}`,
      );
  } finally {
    await Promise.all(
      [flux, reader, ...migrations.map(({ machines }) => machines.kubeadm)].map((each) => each.stop()),
    );
    await Promise.all(servers.map((server) => server.close()));
  }
}

async function createClusters({ machines, team, templates }: Migration): Promise<void> {
  await team.apply(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: team.namespace } },
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'audit-webhook' },
      stringData: { kubeconfig: WEBHOOK_CONFIG },
    },
    buildObject(MACHINE_TEMPLATE.kind, MACHINE_TEMPLATE.name, { template: { spec: WAITING_MACHINE } }),
  );
  await templates.createClusters();
  await team.run('kubectl wait clusters --all -n fleet --for=condition=ControlPlaneAvailable --timeout=10m');
  await until(() => machines.assertHistory(['old']));
}

async function prepare({ machines, team, templates }: Migration): Promise<void> {
  await machines.assertUnchangedBy(async () => {
    await team.follow(readCommands('1'));
    await team.follow(readCommands('2'), 1);
    team.files.edit('policy.yaml', ...readEdit('2'));
    await team.follow(readCommands('2', 1));
    await templates.prepare();
    team.files.write('deployments.yaml', readBlock('4', 'yaml'));
    await team.follow(readCommands('4'));
  });
  await machines.assertHistory(['old']);
}

/** A first attempt fails. Taking it back must remove the broken Machine, and replace no other. */
async function breakCanary({ machines, team }: Migration): Promise<void> {
  const { nodes } = machines.kubeadm;
  await team.run(
    `sed 's/- level: Metadata/- {level: Metadata, users: [${FATAL}]}\\n      &/' policy.yaml | kubectl apply -f -`,
  );
  await team.follow(readCommands('5').slice(0, 1));
  const broken = await until(() => {
    const [name] = [...nodes].find(([, { fault }]) => fault !== undefined) ?? [];
    return asString(name, 'a broken Machine');
  });
  assert.ok(broken.startsWith(CANARY), broken);
  await team.follow(readCommands('If the canary breaks'));
  await team.run(`kubectl wait -n fleet machine/${broken} --for=delete --timeout=10m`);
  nodes.delete(broken);
  await machines.assertHistory(['old']);
  await team.run('kubectl apply -f policy.yaml');
}

async function switchClusters({ machines, team }: Migration): Promise<void> {
  const commands = readCommands('5');
  machines.kubeadm.slowClusters.add(CANARY);
  await machines.assertUnchangedBy(async () => {
    await team.follow(commands.slice(0, 1));
    await until(async () =>
      assert.equal((await machines.list('Machine', CANARY)).length, countNodes(CANARY) + 1),
    );
  }, [OTHER]);
  machines.kubeadm.slowClusters.clear();
  await team.follow(commands.slice(1));
  await machines.assertHistory(['old', await readHash(team)]);
}

async function goBack({ machines, team, templates }: Migration): Promise<void> {
  const history = ['old', await readHash(team), 'old'];
  for (const name of CLUSTERS) {
    await team.follow(
      readCommands('The way back').map((each) => ({ ...each, command: each.command.replace(CANARY, name) })),
    );
    await machines.assertHistory(history, [name]);
  }
  await machines.assertUnchangedBy(() => templates.revert());
  await machines.assertHistory(history);
}

function readHash(team: Team): Promise<string> {
  return team.run("kubectl get clusterauditpolicy -n fleet baseline -o jsonpath='{.status.hash}'");
}
