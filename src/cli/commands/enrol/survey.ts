import { CAPI_CLUSTER_VERSIONS, KUBEADM_CONTROL_PLANES } from '../../../api/kinds.ts';
import { ANNOTATION_POLICY, LABEL_DELIVERY } from '../../../api/names.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import type { ClusterStore } from '../../../operator/controllers/cluster-store.ts';
import { listUnenrolled, type UnenrolledCluster } from '../../../operator/controllers/unenrolled.ts';
import { hasOwnHash } from '../../../operator/plan/facts/deployed-state.ts';
import { describeUnfitTarget } from '../../../operator/plan/facts/injection-problems.ts';
import type { CapiCluster } from '../../../operator/plan/objects/capi-cluster.ts';
import {
  findControlPlaneKind,
  getControlPlaneVersions,
} from '../../../operator/plan/objects/control-plane-kinds.ts';
import { readControlPlane, type ControlPlane } from '../../../operator/plan/objects/control-plane.ts';
import { INJECTION_SELECTOR } from '../../../operator/plan/objects/injection-target.ts';
import { readObjectMeta } from '../../../operator/plan/objects/object-meta.ts';
import {
  describeUnsupportedCluster,
  isKubeadm,
  suggestPath,
} from '../../../operator/plan/reports/cluster/missing-target.ts';
import { count, joinSentences } from '../../../text/format.ts';
import { listSelectedKeys, readFleet } from '../../fleet/read/read-fleet.ts';
import { resolveNamespace, type ScopeOptions, type Session } from '../../fleet/read/session.ts';
import { UsageError } from '../../io.ts';
import { readTaintKeys } from './shipping/taints.ts';

const UNKNOWN_SETTINGS =
  'The plugin cannot read this kind of control plane, so it is unknown whether the policy replaces audit settings of its own.';

type TaintedPlane = ControlPlane & Pick<SurveyedPlane, 'taints'>;

interface MissingPath {
  message: string;
  needsLabel?: true;
}

/** A Cluster without a ClusterDeployment, under the name that its ClusterDeployment must have. */
export interface SurveyedCluster {
  key: string;
  name: string;
  namespace: string;
  /** Why the cluster is left out, and the next step. */
  exclusion: string | undefined;
  note: string | undefined;
  /** The KubeadmControlPlane whose missing label is the cause of the exclusion. */
  planeToLabel: string | undefined;
  /** The revision that an earlier ClusterDeployment has left behind. */
  runningHash: string | undefined;
}

/** A Cluster with or without a ClusterDeployment. Its control plane is undefined if that cannot be read. */
export interface SurveyedPlane {
  cluster: CapiCluster;
  plane: ControlPlane | undefined;
  /** The keys of its nodes' NoSchedule taints. */
  taints: readonly string[];
  /** Set if the Cluster has no ClusterDeployment. */
  unenrolledKey: string | undefined;
}

export interface Survey {
  clusters: SurveyedCluster[];
  /** Empty unless shipping is set up. */
  planes: SurveyedPlane[];
  cache: ClusterStore;
  /** Undefined if all namespaces were read. */
  namespace: string | undefined;
  /** The number of KubeadmControlPlanes without the injection label, including those of enrolled clusters. */
  unlabelledCount: number;
}

/** Reads the fleet with one list request for each kind. */
export async function surveyClusters(
  session: Session,
  options: ScopeOptions & { flux?: boolean },
  isShipping: boolean,
): Promise<Survey> {
  const namespace = resolveNamespace(options, session);
  const { areClustersHidden, areControlPlanesHidden, cache } = await readFleet(session, {
    namespace,
    isReadOnly: true,
  });
  if (cache.kcmPresent && !isShipping)
    throw new UsageError(
      `KCM would create a cluster for each new ClusterDeployment. Give the existing ones the annotation ${ANNOTATION_POLICY} instead. See "kubectl audit-policy docs k0rdent".`,
    );
  if (areClustersHidden)
    throw new UsageError('you cannot list Clusters, so none can be found. Ask for that permission.');
  const selected = await listSelectedKeys(session, CAPI_CLUSTER_VERSIONS, namespace, options.selector);
  const isSelected = ({ key }: CapiCluster) => selected?.has(key) ?? true;
  const unenrolled = listUnenrolled(cache);
  const found = unenrolled.filter(
    ({ cluster, isExempt }) => !isExempt && !cache.kcmPresent && isSelected(cluster),
  );
  const shipping = isShipping
    ? cache.clusters.list().filter((each) => isSelected(each) && !each.deleting)
    : [];
  const kinds = new Set(
    [...found.map(({ cluster }) => cluster), ...shipping].flatMap(
      ({ controlPlane }) => controlPlane?.kind ?? [],
    ),
  );
  const planes = new Map(
    (await Promise.all([...kinds].map((kind) => listControlPlanes(session, kind, namespace)))).flat(),
  );
  const findPlane = ({ controlPlane, namespace }: CapiCluster) =>
    planes.get([controlPlane?.kind, namespace, controlPlane?.name].join('/'));
  const unenrolledKeys = new Map(
    unenrolled.map(({ cluster, target = cluster }) => [cluster.key, target.key]),
  );
  const clusters = found.map((each) => {
    const { cluster, target = cluster } = each;
    const plane = findPlane(cluster);
    const isHidden = areControlPlanesHidden && isKubeadm(cluster) && cluster.target === undefined;
    const path = isHidden
      ? {
          message:
            'You cannot list KubeadmControlPlanes, so its delivery path is unknown. Ask for that permission.',
        }
      : describeMissingPath(each, options.flux);
    return {
      key: target.key,
      name: target.name,
      namespace: target.namespace,
      exclusion: path?.message ?? describeDanger(each, plane) ?? describeOwnPolicy(each, plane),
      planeToLabel: path?.needsLabel ? cluster.controlPlane?.name : undefined,
      runningHash: each.target?.policyRef?.hash,
      note: plane ? undefined : UNKNOWN_SETTINGS,
    };
  });
  return {
    clusters: clusters.sort((a, b) => (a.key < b.key ? -1 : 1)),
    planes: shipping
      .sort((a, b) => (a.key < b.key ? -1 : 1))
      .map((cluster) => ({
        cluster,
        plane: findPlane(cluster),
        taints: findPlane(cluster)?.taints ?? [],
        unenrolledKey: unenrolledKeys.get(cluster.key),
      })),
    cache,
    namespace,
    unlabelledCount: [...planes.keys()].filter((key) => {
      const prefix = `${KUBEADM_CONTROL_PLANES.kind}/`;
      return key.startsWith(prefix) && !cache.labelledControlPlanes.get(key.slice(prefix.length));
    }).length,
  };
}

/** Returns nothing if the kind cannot be read. */
async function listControlPlanes(
  { client }: Session,
  kind: string,
  namespace: string | undefined,
): Promise<[string, TaintedPlane][]> {
  for (const resource of findControlPlaneKind(kind)?.audit ? getControlPlaneVersions(kind) : [])
    try {
      return await listAll(client, resource, { namespace }, (raw): [string, TaintedPlane] => [
        `${kind}/${readObjectMeta(raw).key}`,
        { ...readControlPlane(raw), taints: readTaintKeys(raw) },
      ]);
    } catch (error) {
      if (!isKubeError(error, 'NotFound') && !isKubeError(error, 'Forbidden')) throw error;
    }
  return [];
}

/** Many charts ignore `audit.policyRef`, so a HelmRelease alone does not select the Flux path. */
function describeMissingPath(
  { cluster, target }: UnenrolledCluster,
  isFluxChosen = false,
): MissingPath | undefined {
  if (target === undefined) {
    const message = describeUnsupportedCluster(cluster);
    return message === undefined ? suggestLabel(cluster) : { message };
  }
  // The operator takes over its own reference again when the ClusterDeployment returns.
  if (target.policyRef)
    return hasOwnHash(target)
      ? undefined
      : {
          message: 'It has a policy from another source. See "kubectl audit-policy docs runbooks/take-over".',
        };
  if (target.flux.remoteTarget)
    return { message: `Its HelmRelease installs into ${target.flux.remoteTarget}, which is not supported.` };
  if (target.terms.kind !== 'HelmRelease' || target.isAwaitingPolicy || isFluxChosen) return undefined;
  const flux = 'If the chart of its HelmRelease reads audit.policyRef, add --flux, and do not label it.';
  return isKubeadm(cluster) ? suggestLabel(cluster, flux) : { message: flux };
}

/** Names no cluster, so that one message and one command can cover many clusters. */
function suggestLabel(cluster: UnenrolledCluster['cluster'], alternative?: string): MissingPath {
  if (!isKubeadm(cluster) || cluster.apiVersion.endsWith('/v1beta1'))
    return { message: joinSentences(suggestPath(cluster, {}), alternative) };
  const message = joinSentences(
    `Its control plane needs the label ${INJECTION_SELECTOR}.`,
    alternative,
    cluster.classKey &&
      `If its ClusterClass has the audit patch, give the Cluster the label ${LABEL_DELIVERY}=annotation instead.`,
    cluster.gitOpsKind === 'Application'
      ? 'First turn on ServerSideDiff for its Argo CD Application.'
      : undefined,
    'The label alone restarts nothing. See "kubectl audit-policy docs injection". To add it, run:',
  );
  return { message, needsLabel: true };
}

function describeDanger(
  { cluster, target }: UnenrolledCluster,
  plane: ControlPlane | undefined,
): string | undefined {
  const unfit = describeUnfitTarget(target, plane);
  if (unfit !== undefined || findControlPlaneKind(cluster.controlPlane?.kind ?? '')?.runs === 'hosted')
    return unfit;
  const nodes = cluster.nodes.desired ?? plane?.nodes ?? target?.flux.controlPlaneNumber;
  if (nodes === undefined)
    return 'The size of its control plane is unknown, so an update might destroy etcd. Run this again when Cluster API reports it.';
  return nodes === 1 || nodes % 2 === 0
    ? `An update can destroy etcd, because it has ${count(nodes, 'control-plane node')}. Scale it to three or five, or take a snapshot and write its ClusterDeployment yourself. See "kubectl audit-policy docs rollouts".`
    : undefined;
}

/** The folder's policy could record less than the cluster's own policy. */
function describeOwnPolicy(
  { cluster, target }: UnenrolledCluster,
  plane: ControlPlane | undefined,
): string | undefined {
  if (target?.policyRef !== undefined) return undefined;
  if (plane === undefined)
    return findControlPlaneKind(cluster.controlPlane?.kind ?? '')?.audit
      ? 'Its control plane cannot be read, so it may audit with a policy of its own. Run this again when the control plane exists, and you may list it.'
      : undefined;
  if (plane.policyFile === undefined) return undefined;
  return joinSentences(
    'It already audits with a policy of its own, which the folder\'s policy would replace. Add it by hand once staging has finished, as described in "kubectl audit-policy docs audit-folder".',
    target?.injection
      ? undefined
      : 'First prepare its chart or class with "kubectl audit-policy docs migrate".',
  );
}
