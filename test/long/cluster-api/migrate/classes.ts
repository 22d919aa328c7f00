import assert from 'node:assert/strict';
import { stringify } from 'yaml';
import { buildReference } from '../../../cluster-api/kinds.ts';
import { MACHINE_TEMPLATE } from '../fleet.ts';
import { readCommands, readEdit, type Team } from './guide.ts';
import {
  BACKEND_FLAGS,
  buildObject,
  CLUSTERS,
  countNodes,
  OLD_PATH,
  OLD_POLICY,
  type Templates,
  VERSION,
  VOLUMES,
  WEBHOOK_PATH,
} from './starting-point.ts';

const SERVER = '/spec/template/spec/kubeadmConfigSpec/clusterConfiguration/apiServer';
const FLAGS = [{ name: 'audit-policy-file', value: OLD_PATH }, ...BACKEND_FLAGS];
const PROFILING = { name: 'profiling', value: 'false' };
const FILES = [
  { path: OLD_PATH, content: OLD_POLICY },
  { path: WEBHOOK_PATH, contentFrom: { secret: { name: 'audit-webhook', key: 'kubeconfig' } } },
];

const appendFlag = (source: object) => ({ op: 'add', path: `${SERVER}/extraArgs/-`, ...source });

/** Each cluster has a class of its name. They are in the order of the guide's edits: the flag is in a patch, or in the template. */
const CLASSES = [
  formatClass(
    CLUSTERS[0],
    { extraArgs: [PROFILING] },
    { name: 'audit', enabledIf: '{{ if .auditDays }}true{{ end }}' },
    [
      ...FLAGS.map((value) =>
        appendFlag(
          value.name === 'audit-log-maxage'
            ? { valueFrom: { template: `{name: ${value.name}, value: "{{ .auditDays }}"}` } }
            : { value },
        ),
      ),
      { op: 'add', path: `${SERVER}/extraVolumes`, value: VOLUMES },
    ],
  ),
  formatClass(CLUSTERS[1], { extraArgs: FLAGS, extraVolumes: VOLUMES }, { name: 'hardening' }, [
    appendFlag({ value: PROFILING }),
  ]),
];

/** The text ends with `spec.patches`, so that an entry can be pasted at its end. */
function formatClass(name: string, apiServer: object, patch: object, jsonPatches: object[]): string {
  const templateRef = buildReference('KubeadmControlPlaneTemplate', name);
  const { apiVersion, kind } = templateRef;
  const selector = { apiVersion, kind, matchResources: { controlPlane: true } };
  const kubeadmConfigSpec = { files: FILES, clusterConfiguration: { apiServer } };
  const objects = [
    buildObject('DevClusterTemplate', name, { template: { spec: { backend: { inMemory: {} } } } }),
    buildObject(kind, name, { template: { spec: { kubeadmConfigSpec } } }),
    buildObject('ClusterClass', name, {
      infrastructure: { templateRef: buildReference('DevClusterTemplate', name) },
      controlPlane: { templateRef, machineInfrastructure: { templateRef: MACHINE_TEMPLATE } },
      variables: [{ name: 'auditDays', required: true, schema: { openAPIV3Schema: { type: 'string' } } }],
      patches: [{ ...patch, definitions: [{ selector, jsonPatches }] }],
    }),
  ];
  return objects.map((each) => stringify(each, { lineWidth: 0 })).join('---\n');
}

export function createClasses(team: Team): Templates {
  const { files } = team;
  const applyOriginals = async (): Promise<void> => {
    files.write('class.yaml', CLASSES.join('---\n'));
    await team.run('kubectl apply -n fleet -f class.yaml');
  };
  return {
    async createClusters() {
      await applyOriginals();
      const topology = {
        version: VERSION,
        variables: [{ name: 'auditDays', value: '90' }],
      };
      await team.apply(
        ...CLUSTERS.map((name) =>
          buildObject('Cluster', name, {
            topology: { ...topology, classRef: { name }, controlPlane: { replicas: countNodes(name) } },
          }),
        ),
      );
    },
    async prepare() {
      const prepared: string[] = [];
      for (const [index, original] of CLASSES.entries()) {
        files.write('class.yaml', original);
        assert.match(await team.run('kubectl audit-policy class-patch -f class.yaml', 2), /docs\s+migrate/);
        files.edit('class.yaml', ...readEdit('3b', index));
        for (const entry of (await team.follow(readCommands('3b'))).split('---\n')) {
          const place = entry.includes('at the START') ? /(?<=^ {2}patches:\n)/m : /$/;
          files.edit('class.yaml', place, entry.replaceAll(/^(?=.)/gm, '    '));
        }
        prepared.push(files.read('class.yaml'));
      }
      files.write('class.yaml', prepared.join('---\n'));
      await team.follow(readCommands('3b', 1));
    },
    revert: applyOriginals,
  };
}
