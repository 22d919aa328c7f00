import { parseGapIds } from '../../../../analysis/lint/enforcement/acceptance.ts';
import { RESOURCE_SETS } from '../../../../api/kinds.ts';
import { FLUX_SAFE_FLAG, SHIPPING_SELECTOR } from '../../../../api/names.ts';
import { SHIPPING } from '../../../../api/shipping.ts';
import { isKubeError } from '../../../../framework/kube/errors.ts';
import { listAll } from '../../../../framework/kube/list-all.ts';
import { findShippingObstacle } from '../../../../operator/plan/facts/shipping.ts';
import type { ClusterAuditPolicy } from '../../../../operator/plan/objects/audit-policy.ts';
import { readObjectMeta } from '../../../../operator/plan/objects/object-meta.ts';
import { nameProof } from '../../../../operator/plan/objects/shipping.ts';
import { formatList } from '../../../../text/format.ts';
import { listNames } from '../../../fleet/names.ts';
import { isServed } from '../../../fleet/read/read-fleet.ts';
import type { Session } from '../../../fleet/read/session.ts';
import { UsageError, VERSION } from '../../../io.ts';
import type { Paragraph } from '../../../output/paragraphs.ts';
import { parseStore } from '../../ship/store.ts';
import type { Folder } from '../folder.ts';
import { hasShipping, SHIPPING_FOLDER, type Enrolled } from '../layout.ts';
import type { Site } from '../staging.ts';
import type { Survey, SurveyedCluster, SurveyedPlane } from '../survey.ts';
import { SHIPPING_FILES } from './manifests.ts';
import { applySettings, renameProof, type ShippingSettings } from './settings.ts';

export interface ShippingOptions {
  store?: string;
  image?: string;
}

/** What a run does for shipping. */
export interface ShippingPlan {
  /** The namespaces that get the set in this run. */
  namespaces: string[];
  logs: string[];
  warnings: string[];
  /** How to opt the clusters in. */
  steps: Paragraph[];
}

/** An address is written to Git, so it must not be able to carry a credential. */
export function checkStore(text: string): void {
  const { href, origin, pathname } = parseStore(text);
  if (href !== origin + pathname || /[\s$]/.test(text))
    throw new UsageError(
      '--store must have no user, password, query, space or "$", because it goes into Git. For a login, see "kubectl audit-policy docs shipping".',
    );
}

/** Returns the namespaces that already have the set. */
export async function listLiveSets({ client }: Session, { namespace }: Survey): Promise<string[]> {
  if (!(await isServed(client, RESOURCE_SETS)))
    throw new UsageError(
      'shipping needs the ClusterResourceSet of Cluster API 1.11 or newer, so nothing was written. Upgrade Cluster API, or use --log.',
    );
  const scope = { namespace, fieldSelector: `metadata.name=${SHIPPING}` };
  try {
    return await listAll(client, RESOURCE_SETS, scope, (raw) => readObjectMeta(raw).namespace);
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    throw new UsageError(
      'you cannot list ClusterResourceSets, so nothing was written. Ask for that permission.',
    );
  }
}

interface FolderClusters {
  added: readonly SurveyedCluster[];
  enrolled: Enrolled;
}

/**
 * Returns the clusters that have or get a ClusterDeployment. Another namespace may belong to another folder, which would then share the
 * set with this folder, and could not retire the namespace alone. So only a folder without clusters takes other namespaces.
 */
function selectShippers({ planes }: Survey, { added, enrolled }: FolderClusters) {
  const own = [...added, ...enrolled.deployments.values()];
  const keys = new Set([undefined, ...own.map(({ key }) => key)]);
  const namespaces = new Set([...own.map(({ namespace }) => namespace), ...enrolled.shippingNamespaces]);
  const { inside = [], outside = [] } = Object.groupBy(
    planes.filter(({ unenrolledKey }) => keys.has(unenrolledKey)),
    ({ cluster }) => (own.length === 0 || namespaces.has(cluster.namespace) ? 'inside' : 'outside'),
  );
  return { inside, outside };
}

function warnAboutOutside(outside: readonly SurveyedPlane[], liveSets: readonly string[]): string[] {
  const able = outside.filter((each) => findObstacle(each) === undefined);
  const names = [...new Set(able.map(({ cluster }) => cluster.namespace))].filter(
    (name) => !liveSets.includes(name),
  );
  if (names.length === 0) return [];
  return [
    `Namespace ${formatList(names)} gets no shipping, because it has no cluster of this folder. Run "enrol" with --store on its own folder. If it has none, apply this folder, and then name a new one.`,
  ];
}

/** @param liveSets the namespaces that have the set in the management cluster */
export function planShipping(
  survey: Survey,
  { liveSets, ...folder }: FolderClusters & { liveSets: readonly string[] },
): ShippingPlan {
  const { policy, shippingNamespaces } = folder.enrolled;
  const { inside, outside } = selectShippers(survey, folder);
  const byObstacle = Map.groupBy(inside, findObstacle);
  const able = byObstacle.get(undefined) ?? [];
  const missing = [...new Set(able.map(({ cluster }) => cluster.namespace))].filter(
    (name) => !shippingNamespaces.has(name),
  );
  const { foreign = [], free = [] } = Object.groupBy(missing.sort(), (name) =>
    liveSets.includes(name) ? 'foreign' : 'free',
  );
  const warnings = [...byObstacle].flatMap(([obstacle, group]) =>
    obstacle
      ? `${listNames(
          group.map(({ cluster }) => cluster),
          true,
          Infinity,
        )}: Skipped for shipping, because ${obstacle}. See "kubectl audit-policy docs shipping".`
      : [],
  );
  warnings.push(...warnAboutOutside(outside, liveSets));
  if (foreign.length > 0)
    warnings.push(
      `A folder already ships the logs of namespace ${formatList(foreign)}, so this folder does not. Change the address or the image there. If it was this folder, list "../../${SHIPPING_FOLDER}" in the namespace's kustomization again.`,
    );
  const logs = able.flatMap(({ plane }) => (plane?.nodeLog?.startsWith('/') ? plane.nodeLog : []));
  const { exposed = [], safe = [] } = Object.groupBy(able, (each) =>
    mayRecordCredentials(each, survey, policy) ? 'exposed' : 'safe',
  );
  const steps = [
    ...suggestLabels('A cluster ships its log once it has a label, which restarts nothing:', safe, survey),
    ...suggestLabels(CREDENTIALS_STEP, exposed, survey),
  ];
  return { namespaces: free, logs: [...new Set(logs)].sort(), warnings, steps };
}

const CREDENTIALS_STEP =
  'The next clusters may record credentials, because a policy of their namespace accepts that gap. The shipper would send those too. Label them only if the store may have them, or is a gateway that filters them:';

/** A user may have accepted that gap only because a collector removes the credentials before the store. */
function mayRecordCredentials(
  { cluster, unenrolledKey }: SurveyedPlane,
  { cache }: Survey,
  own: ClusterAuditPolicy,
): boolean {
  const live = cache.policies.byIndex('namespace', cluster.namespace);
  return (unenrolledKey === undefined ? live : [own]).some(({ gapAnnotation }) =>
    parseGapIds(gapAnnotation).some((id) => id.startsWith('records-')),
  );
}

/** A tenant chooses the path, which becomes a mount and an argument in every cluster. */
function findObstacle({ cluster, plane }: SurveyedPlane): string | undefined {
  const { nodeLog = '-' } = plane ?? {};
  const isUsable = nodeLog === '-' || /^(?:\/[\w@+-][\w@+.-]*){2,}\.log$/.test(nodeLog);
  return (
    findShippingObstacle(cluster.controlPlane?.kind ?? '', plane) ??
    (isUsable ? undefined : 'the path of its log is unusual, or does not end in ".log"')
  );
}

function suggestLabels(
  lead: string,
  able: readonly SurveyedPlane[],
  { cache, namespace }: Survey,
): Paragraph[] {
  const unlabelled = able.map(({ cluster }) => cluster).filter(({ hasShippingLabel }) => !hasShippingLabel);
  if (unlabelled.length === 0) return [];
  const targets =
    unlabelled.length > 1 && able.length === cache.clusters.size
      ? [`${namespace === undefined ? '-A' : `-n ${namespace}`} --all`]
      : [...Map.groupBy(unlabelled, (each) => each.namespace)].map(
          ([own, each]) => `-n ${own} ${each.map(({ name }) => name).join(' ')}`,
        );
  return [
    lead,
    ...targets.map((target) => ({
      command: `kubectl label clusters.cluster.x-k8s.io ${target} ${SHIPPING_SELECTOR} --overwrite ${FLUX_SAFE_FLAG}`,
    })),
  ];
}

/** Creates or updates the folder `shipping`, and gives the proof the name of its settings. Returns the notes. */
export function writeShipping(folder: Folder, settings: ShippingSettings, site: Site): string[] {
  const isNew = !hasShipping(folder);
  const locate = (name: string) => `${SHIPPING_FOLDER}/${name}`;
  for (const [name, text] of isNew ? Object.entries(SHIPPING_FILES) : []) folder.create(locate(name), text);
  const image = settings.image ?? (isNew ? findOperatorImage(site) : undefined);
  const [workloads, proof] = [locate('workloads.yaml'), locate('proof.yaml')];
  const before = folder.read(workloads) ?? '';
  const text = applySettings(folder.locate(workloads), before, { ...settings, image });
  folder.replace(workloads, renameProof(text, nameProof(text)));
  folder.replace(proof, renameProof(folder.read(proof) ?? SHIPPING_FILES['proof.yaml'], nameProof(text)));
  if (isNew || before.includes(nameProof(text))) return [];
  return [
    "The shipper's address, image or log folders have changed for every namespace of this folder. Each cluster's next edit waits until it has shipped again.",
  ];
}

/** The image of another version may not understand the manifests. */
function findOperatorImage({ operators }: Site): string {
  const { image = '' } = operators[0] ?? {};
  const [, version = VERSION] = /:v?(\d+\.\d+\.\d+)(?:@|$)/.exec(image) ?? [];
  if (image !== '' && version === VERSION) return image;
  throw new UsageError(
    `no operator of version ${VERSION} can be read, so the shipper's image is unknown, and nothing was written. Name that version's image with --image.`,
  );
}
