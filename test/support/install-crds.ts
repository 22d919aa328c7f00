import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { fetchUpstreamCrds } from '../control-plane/crds.ts';
import { REPO_ROOT } from '../control-plane/paths.ts';
import { ApiError, type Api } from './api.ts';
import { eventually } from './eventually.ts';
import { asArray, asString, dig } from './json.ts';
import { crds } from './kinds.ts';
import { readDocuments } from './read-documents.ts';

/**
 * Sets of CRDs. A server can have only one set, because they define the same kinds.
 * - `standalone`: this project's CRDs, including ClusterDeployment, for a fleet without KCM.
 * - `kcm`: stand-ins for the ClusterAuditPolicy, ClusterDeployment and Management of KCM >= 1.10.
 * - `kcm-1.9`: this project's ClusterAuditPolicy, with stand-ins for the ClusterDeployment and Management of KCM < 1.10.
 *
 * Each set includes Flux's HelmRelease and Cluster API's Cluster and Machine.
 */
export type CrdSet = 'standalone' | 'kcm' | 'kcm-1.9';

const FOLDERS: Record<CrdSet, string[]> = {
  standalone: ['config/crd', 'config/crd-standalone'],
  kcm: ['test/crds/kcm', 'test/crds/kcm-any'],
  'kcm-1.9': ['config/crd', 'test/crds/kcm-1.9', 'test/crds/kcm-any'],
};

/** Installs a set of CRDs and resolves when the API server serves them all. Returns their names. */
export async function installCrds(api: Api, set: CrdSet = 'standalone'): Promise<string[]> {
  const files = (await Promise.all(FOLDERS[set].map(listYamlFiles))).flat();
  return await installCrdFiles(api, [...files, ...(await fetchUpstreamCrds())]);
}

/** Installs or replaces the CRDs of some YAML files, and resolves when all are served. Returns their names. */
export async function installCrdFiles(api: Api, files: string[]): Promise<string[]> {
  const documents = await Promise.all(files.map(readDocuments));
  return await Promise.all(documents.flat().map((crd) => installCrd(api, crd)));
}

async function installCrd(api: Api, crd: Record<string, unknown>): Promise<string> {
  const read = (...path: (string | number)[]) => asString(dig(crd, ...path), path.join('.'));
  const name = read('metadata', 'name');
  const options = { fieldManager: 'install-crds', fieldValidation: 'Strict' } as const;
  // An apply would cost more, because the API server parses its body as YAML.
  await api.create(crds(), crd, options).catch((error: unknown) => {
    if (!(error instanceof ApiError && error.status === 409)) throw error;
    return api.apply(crds(name), crd, { ...options, force: true });
  });
  // A CRD is Established a moment before the API server serves its kind. Only a request proves that.
  const collection = `/apis/${read('spec', 'group')}/${read('spec', 'versions', 0, 'name')}/${read('spec', 'names', 'plural')}`;
  await eventually(() => api.list(collection, { limit: 1 }), { timeoutMs: 60_000 });
  await eventually(async () => {
    const conditions = asArray(dig(await api.get(crds(name)), 'status', 'conditions'), 'conditions');
    for (const type of ['Established', 'NamesAccepted'])
      assert.ok(conditions.some((each) => dig(each, 'type') === type && dig(each, 'status') === 'True'));
  });
  return name;
}

export async function listYamlFiles(folder: string): Promise<string[]> {
  const dir = join(REPO_ROOT, folder);
  const names = (await readdir(dir)).filter(
    (name) => name.endsWith('.yaml') && name !== 'kustomization.yaml',
  );
  return names.sort().map((name) => join(dir, name));
}
