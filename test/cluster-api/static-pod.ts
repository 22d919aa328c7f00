import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { asArray, asRecord, dig } from '../support/json.ts';

const JSON_PATCH_NAME = /^kube-apiserver[^.+]*\+json.*\.(?:json|yaml)$/;

export interface Volume {
  name: string;
  hostPath: string;
  mountPath: string;
}

/** The field `apiServer` of kubeadm's ClusterConfiguration. */
export interface ApiServerConfiguration {
  extraArgs?: { name: string; value: string }[];
  extraVolumes?: Volume[];
}

interface Operation {
  op: string;
  path: string;
  value: unknown;
}

/**
 * Returns the flags and volumes of kube-apiserver's pod after the JSON patches, without kubeadm's defaults. Throws if kubeadm or the kubelet
 * would fail.
 */
export function buildStaticPod(
  { extraArgs = [], extraVolumes = [] }: ApiServerConfiguration,
  files: Readonly<Record<string, string>>,
  patchDirectory: string | undefined,
): { flags: string[]; volumes: Volume[] } {
  const container = {
    command: ['kube-apiserver', ...extraArgs.map(({ name, value }) => `--${name}=${value}`)],
    volumeMounts: extraVolumes.map(({ name, mountPath }) => ({ name, mountPath })),
  };
  const spec = {
    containers: [container],
    volumes: extraVolumes.map(({ name, hostPath }) => ({ name, hostPath: { path: hostPath } })),
  };
  const pod = { metadata: { annotations: {}, labels: {} }, spec };
  if (patchDirectory !== undefined)
    for (const operation of readOperations(files, patchDirectory)) applyOperation(pod, operation);

  const [program, ...flags] = container.command;
  assert.ok(program === 'kube-apiserver', `its command starts with ${program}`);
  const volumes = container.volumeMounts.map(({ name, mountPath }) => {
    const [volume, duplicate] = spec.volumes.filter((each) => each.name === name);
    assert.ok(volume && !duplicate, `its pod needs exactly one volume ${name}`);
    return { name, hostPath: volume.hostPath.path, mountPath };
  });
  return { flags, volumes };
}

/**
 * kubeadm reads the directory and its subdirectories in lexical order, and takes a patch's target and type from the file name.
 * https://github.com/kubernetes/kubernetes/blob/v1.36.3/cmd/kubeadm/app/util/patches/patches.go
 */
function readOperations(files: Readonly<Record<string, string>>, directory: string): Operation[] {
  const paths = Object.keys(files).filter((path) => path.startsWith(directory.replace(/\/*$/, '/')));
  assert.ok(paths.length > 0, `its patch directory ${directory} is missing`);
  return paths
    .filter((path) => JSON_PATCH_NAME.test(basename(path)))
    .sort()
    .flatMap((path) => [...parseAllDocuments(files[path] ?? '')])
    .flatMap((document) => {
      assert.ifError(document.errors[0]);
      return asArray(document.toJS(), 'JSON patch') as Operation[];
    });
}

/** The other operations of RFC 6902 would address kubeadm's defaults, which this pod does not have. */
function applyOperation(pod: object, { op, path, value }: Operation): void {
  assert.ok(op === 'add', `the stand-in for kubeadm does not support the operation ${op}`);
  const keys = path
    .split('/')
    .slice(1)
    .map((key) => (/^\d+$/.test(key) ? Number(key) : key.replaceAll('~1', '/').replaceAll('~0', '~')));
  const last = keys.pop() ?? '';
  const parent = dig(pod, ...keys);
  if (Array.isArray(parent)) {
    const index = last === '-' ? parent.length : Number(last);
    assert.ok(index <= parent.length, `its pod has no ${path}`);
    parent.splice(index, 0, value);
  } else asRecord(parent, path)[last] = value;
}
