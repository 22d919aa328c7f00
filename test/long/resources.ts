import { readFile, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { KNOWN_RESOURCES, joinResource } from '../../src/policy/kubernetes-api.ts';
import { go } from '../control-plane/go.ts';
import { RELEASES } from '../control-plane/releases.ts';

/**
 * Compares the table in src/policy/kubernetes-api.ts with the discovery documents in the Kubernetes repository, and lists what is missing.
 * `node test/long/resources.ts [VERSION]` exits with 1 if anything is missing.
 */
const version = process.argv[2] ?? RELEASES.at(-1) ?? '';

interface ApiResourceList {
  kind: string;
  groupVersion: string;
  resources: { name: string; namespaced: boolean; verbs: string[] }[];
}

/** Returns one line for each resource, such as `apps deployments/scale, namespaced: get patch update`. */
async function loadDiscovery(): Promise<Set<string>> {
  const module = await go(['mod', 'download', '-json', `k8s.io/kubernetes@v${version}`]);
  const folder = join((JSON.parse(module) as { Dir: string }).Dir, 'api', 'discovery');
  const files = (await readdir(folder)).filter((name) => name.includes('__'));
  const documents = await Promise.all(
    files.map(async (name) => JSON.parse(await readFile(join(folder, name), 'utf8')) as ApiResourceList),
  );
  return new Set(
    documents
      .filter(({ kind }) => kind === 'APIResourceList')
      .flatMap(({ groupVersion, resources }) => {
        const group = groupVersion.includes('/') ? groupVersion.replace(/\/.*/, '') : '';
        return resources.map(({ name, namespaced, verbs }) => formatResource(group, name, namespaced, verbs));
      }),
  );
}

function formatResource(
  group: string,
  name: string,
  isNamespaced: boolean,
  verbs: readonly string[],
): string {
  const scope = isNamespaced ? 'namespaced' : 'of the cluster';
  return `${group || 'core'} ${name}, ${scope}: ${verbs.toSorted().join(' ')}`;
}

const known = new Set(
  KNOWN_RESOURCES.map((one) => formatResource(one.group, joinResource(one), one.isNamespaced, one.verbs)),
);
const served = await loadDiscovery();
const missing = [...served].filter((line) => !known.has(line));
for (const line of missing) console.log(`missing: ${line}`);
console.log(`Kubernetes ${version}: ${served.size} resources, ${missing.length} missing in the table`);
process.exitCode = missing.length > 0 || served.size === 0 ? 1 : 0;
