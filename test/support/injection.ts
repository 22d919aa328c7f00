import { posix } from 'node:path';

/** A stand-in for the chart's mutation. test/integration/charts/injection.test.ts compares it with the real API server. */

interface File {
  path: string;
  content?: string;
}
interface Section {
  patches?: { directory?: string };
  nodeRegistration?: object;
}
interface Config {
  files?: File[];
  clusterConfiguration?: { certificatesDir?: string; apiServer?: { extraArgs?: { name: string }[] } };
  initConfiguration?: Section;
  joinConfiguration?: Section;
}

const FOLDER = '/etc/kubernetes/audit-policy-operator';
const LOGS = '/var/log/audit-policy-operator';
const PATCH = 'kube-apiserverzz-audit+json.json';
const BACKEND = /--audit-(?:log-path|webhook-config-file)/;

/** Returns the spec of a v1beta2 KubeadmControlPlane after a write with this annotation, or after the annotation's removal. */
export function inject<Spec extends object>(spec: Spec, annotation: string | undefined): Spec {
  const config = structuredClone((spec as { kubeadmConfigSpec?: Config }).kubeadmConfigSpec ?? {});
  const files = (config.files ?? []).filter(
    ({ path }) => !path.startsWith(`${FOLDER}/`) && !path.endsWith(PATCH),
  );
  const directory = config.clusterConfiguration?.certificatesDir ?? '/etc/kubernetes/pki';
  const patchPaths = new Set<string>();
  for (const name of ['initConfiguration', 'joinConfiguration'] as const) {
    const { patches, ...rest } = config[name] ?? {};
    patchPaths.add(posix.join(patches?.directory ?? directory, PATCH));
    if (annotation) config[name] = { ...rest, patches: patches ?? { directory } };
    else if (patches?.directory === directory)
      config[name] =
        Object.keys(rest).length > 0 ? rest : { nodeRegistration: { imagePullPolicy: 'IfNotPresent' } };
  }
  config.files = files;
  if (annotation) {
    const [hash = '', content = ''] = annotation.split(' ');
    const policy = {
      path: `${FOLDER}/policy-${hash}.yaml`,
      permissions: '0600',
      encoding: 'base64',
      content,
    };
    const patch = JSON.stringify(buildPatch(policy.path, !hasBackend(config)));
    files.push(policy, ...[...patchPaths].map((path) => ({ path, permissions: '0600', content: patch })));
  }
  if (files.length === 0) delete config.files;
  return { ...spec, kubeadmConfigSpec: config };
}

function hasBackend({ clusterConfiguration, files = [] }: Config): boolean {
  return (
    (clusterConfiguration?.apiServer?.extraArgs ?? []).some(({ name }) => BACKEND.test(`--${name}`)) ||
    files.some(({ content = '', path }) => path.includes('/kube-apiserver') && BACKEND.test(content))
  );
}

function buildPatch(policyPath: string, needsLog: boolean): object[] {
  const add = (path: string, value: unknown) => ({ op: 'add', path: `/spec/${path}`, value });
  const logFlags = needsLog ? [`path=${LOGS}/audit.log`, 'maxage=30', 'maxbackup=10', 'maxsize=100'] : [];
  const volumes = Object.entries({ 'injected-policy': FOLDER, ...(needsLog && { 'injected-log': LOGS }) });
  return [
    add('containers/0/command/-', `--audit-policy-file=${policyPath}`),
    ...logFlags.map((flag) => add('containers/0/command/1', `--audit-log-${flag}`)),
    ...volumes.map(([name, path]) =>
      add('volumes/-', { name, hostPath: { path, type: 'DirectoryOrCreate' } }),
    ),
    ...volumes.map(([name, mountPath]) =>
      add('containers/0/volumeMounts/-', { name, mountPath, readOnly: mountPath === FOLDER }),
    ),
  ];
}
