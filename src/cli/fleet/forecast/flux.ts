import { at, getString } from '../../../api/json.ts';
import { CLUSTER_AUDIT_POLICIES, CLUSTER_DEPLOYMENTS, FLUX_KUSTOMIZATIONS } from '../../../api/kinds.ts';
import type { KubeClient } from '../../../framework/kube/client.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import { readGitOpsOwner } from '../../../operator/plan/objects/gitops-owner.ts';
import { readObjectMeta } from '../../../operator/plan/objects/object-meta.ts';
import { formatList } from '../../../text/format.ts';
import { createPathMatcher } from '../../input/repository.ts';
import { isServed } from '../read/read-fleet.ts';
import type { Commit } from './read-commit.ts';

/** What the Flux Kustomizations in the management cluster do with the input files. */
export interface FluxForecast {
  blindSpots: string[];
  /** True if a Kustomization that the user may not read could apply the files. */
  isHidden: boolean;
  /** Whether Flux deletes an object that leaves the folder. `unknown` if the Kustomization applies more than this folder. */
  pruning: 'on' | 'off' | 'unknown';
}

interface Kustomization {
  key: string;
  path: string;
  spec: unknown;
}

/** https://fluxcd.io/flux/components/kustomize/kustomizations/#writing-a-kustomization-spec */
const BUILD_FIELDS = [
  'targetNamespace',
  'namePrefix',
  'nameSuffix',
  'patches',
  'components',
  'commonMetadata',
  'postBuild',
];

/** Finds the Kustomizations that apply the input paths. Returns undefined for standard input, which may be the output of Flux's build. */
export async function forecastFlux(commit: Commit): Promise<FluxForecast | undefined> {
  const { folder, paths = [] } = commit.options;
  if (paths.length === 0) return undefined;
  const owners = listOwners(commit);
  const { found, isHidden } = await readKustomizations(commit.fleet.session.client, owners);
  const matchers = paths.map(createPathMatcher);
  const locate = ({ path }: Kustomization) => matchers.map((match) => match(path)).find(Boolean);
  const own = found.filter((each) => owners.includes(each.key) && locate(each));
  // Other repositories have the same paths, above all the root, so a Kustomization that has applied these objects goes first.
  const applying =
    own.length > 0
      ? own
      : found.filter((each) => locate(each) === 'same' || (locate(each) && !/^[./]*$/.test(each.path)));
  // -f may be given a draft, which lies anywhere.
  const others = folder ? owners.filter((key) => !own.some((each) => each.key === key)) : [];
  const pruners = own.filter(({ spec }) => at(spec, 'prune') === true);
  const isWhole = pruners.every((each) => locate(each) === 'same');
  return {
    blindSpots: [
      ...applying.flatMap((each) => warnAboutFields(each, commit)),
      ...others.map((key) => warnAboutOwner(key, found)),
    ],
    isHidden: isHidden && own.length === 0,
    pruning: owners.length > 0 && pruners.length === 0 ? 'off' : isWhole ? 'on' : 'unknown',
  };
}

/** Returns the keys of the Kustomizations that have applied the deployed versions of the input objects. */
function listOwners({ live, manifests }: Commit): string[] {
  const owners = [
    ...[...manifests.policies.keys()].map((key) => live.get(CLUSTER_AUDIT_POLICIES.kind, key)),
    ...[...manifests.deployments.keys()].map((key) => live.get(CLUSTER_DEPLOYMENTS.kind, key)),
  ].map(readGitOpsOwner);
  return [...new Set(owners.flatMap((owner) => (owner?.kind === 'Kustomization' ? owner.name : [])))];
}

/** A user who cannot list all Kustomizations may still get the owners by name. */
async function readKustomizations(
  client: KubeClient,
  owners: readonly string[],
): Promise<{ found: Kustomization[]; isHidden: boolean }> {
  const read = (raw: unknown) => ({
    key: readObjectMeta(raw).key,
    path: getString(raw, 'spec', 'path') ?? './',
    spec: at(raw, 'spec'),
  });
  const ignoreUnreadable = (error: unknown) => {
    if (!isKubeError(error, 'Forbidden', 'NotFound')) throw error;
  };
  const all = await listAll(client, FLUX_KUSTOMIZATIONS, {}, read).catch(ignoreUnreadable);
  if (all) return { found: all, isHidden: false };
  const found: Kustomization[] = [];
  for (const [namespace, name] of owners.map((key) => key.split('/'))) {
    const raw =
      namespace &&
      name &&
      (await client.get(FLUX_KUSTOMIZATIONS, { namespace, name }).catch(ignoreUnreadable));
    if (raw) found.push(read(raw));
  }
  return { found, isHidden: await isServed(client, FLUX_KUSTOMIZATIONS) };
}

function warnAboutFields({ key, spec }: Kustomization, { desired, inputs, manifests }: Commit): string[] {
  const isNeutral: Record<string, boolean> = {
    targetNamespace: [...desired, ...manifests.deployments.values()].every(
      ({ namespace }) => namespace === at(spec, 'targetNamespace'),
    ),
    postBuild: !inputs.some(({ text }) => text.includes('${')),
  };
  const fields = BUILD_FIELDS.filter((field) => at(spec, field) !== undefined && !isNeutral[field]);
  if (fields.length === 0) return [];
  return [
    `The forecast is incomplete, because Flux Kustomization ${key} changes these files with ${formatList(fields)}. Pipe the output of "flux build kustomization" into "diff -f -" instead.`,
  ];
}

function warnAboutOwner(key: string, found: readonly Kustomization[]): string {
  const path = found.find((each) => each.key === key)?.path;
  return path === undefined
    ? `The forecast is incomplete, because Flux Kustomization ${key} has applied objects of this folder, and cannot be read. What it changes or prunes is unknown. Use an account that may get that Kustomization.`
    : `The forecast is incomplete, because Flux Kustomization ${key} applies objects of this folder from ${path}. Preview that folder too. If the objects are moving, turn its pruning off first, as "kubectl audit-policy docs audit-folder" shows.`;
}
