import {
  ANNOTATION_ACCEPTED_GAPS,
  ANNOTATION_APPROVED,
  ANNOTATION_CAPI_PAUSED,
  ANNOTATION_CANARY_WAVE,
  ANNOTATION_CHANGE_NOW,
  ANNOTATION_CONTENT,
  ANNOTATION_DEFAULT,
  ANNOTATION_ETCD_MEMBER_REMOVED,
  ANNOTATION_HELM_RELEASE,
  ANNOTATION_INJECTED,
  ANNOTATION_KUBERNETES_VERSION,
  ANNOTATION_PAUSED,
  ANNOTATION_POLICY,
  ANNOTATION_PROPAGATION,
  ANNOTATION_REQUEST,
  ANNOTATION_LOG,
  ANNOTATION_REQUESTED_AT,
  ANNOTATION_REQUIRED,
  ANNOTATION_REVERTED,
  ANNOTATION_SOAK,
  ANNOTATION_WAVE,
  ANNOTATION_WINDOW,
  FIELD_MANAGER,
  LABEL_CAPI_CLUSTER,
  LABEL_CAPI_CONTROL_PLANE,
  LABEL_DELIVERY,
  LABEL_FLUX_NAME,
  LABEL_FLUX_NAMESPACE,
  LABEL_HASH,
  LABEL_KCM_COMPONENT,
  LABEL_SHIPPING,
  LABEL_KCM_MANAGED,
  LABEL_MANAGED_BY,
  LABEL_VELERO_RESTORE,
} from '../../src/api/names.ts';
import { code, page, table } from './markdown.ts';

export type Row = readonly [name: string, on: string, value: string, meaning: string];

const BOTH = 'ClusterDeployment, ClusterAuditPolicy';

const FOR_USERS: readonly Row[] = [
  [
    ANNOTATION_PAUSED,
    BOTH,
    '`"true"`',
    "The operator writes only the cluster's condition, and its ConfigMap during a deletion. It repairs nothing, and a cleared reference stays in the values. On a policy, this is for all clusters that reference it.",
  ],
  [
    ANNOTATION_CHANGE_NOW,
    BOTH,
    'a hash, or `none`',
    'Starts one change now, despite the canary, waves, windows, holds and halts, and without asking for consent ([details](rollout-rules.md#forced-changes)). `status` shows the hash; `none` clears the policy. On a policy, this is for all clusters that reference it. Remove it afterwards, or it also forces a later return to that revision.',
  ],
  [
    ANNOTATION_APPROVED,
    'ClusterDeployment',
    'a hash, or `none`',
    'Gives consent to one revision on a [small control plane](rollout-rules.md#small-control-planes), also in advance. It skips no other rule. `kubectl audit-policy approve` sets it.',
  ],
  [
    ANNOTATION_PROPAGATION,
    'ClusterAuditPolicy',
    '`Hold`, `Immediate`',
    '`Hold` keeps the latest revision from running clusters. Set it to [stop a rollout](../rollouts.md#stop-a-bad-edit), or together with an edit that must not start yet. Running updates finish. `Immediate` changes all clusters simultaneously, **without a canary**, and despite waves and `--max-concurrent-changes`. Windows and halts still apply. Any other value counts as `Hold`.',
  ],
  [
    ANNOTATION_POLICY,
    'ClusterDeployment',
    'a name',
    'With KCM, references the policy instead of `spec.auditPolicy`, so that [changes follow the rollout rules](kcm.md#opt-in). Needs the chart value `kcmRollouts.enabled`.',
  ],
  [
    ANNOTATION_WAVE,
    'ClusterDeployment',
    '`"-1"`',
    'Clusters with a lower number change first. The number must be whole. The default is 0, so give staging a negative number. With an invalid value, the cluster changes last.',
  ],
  [
    ANNOTATION_WINDOW,
    'ClusterDeployment',
    '`Mon-Fri 22:00-04:00 Europe/Berlin`',
    'A change starts only inside this [window](../rollouts.md#choose-the-hours): `[DAYS] HH:MM-HH:MM [ZONE]`, or several separated by semicolons, in at most 512 characters. A whole day is `00:00-24:00`.',
  ],
  [
    ANNOTATION_ETCD_MEMBER_REMOVED,
    'ClusterDeployment',
    'the name of a Machine',
    'Confirms that you have [removed the etcd member](../runbooks/recovery.md#remove-the-etcd-member-of-a-broken-node) of this Machine, so that a revert can reach a control plane with one node, or an RKE2 control plane of any size.',
  ],
  [
    ANNOTATION_CANARY_WAVE,
    'ClusterAuditPolicy',
    '`-1`',
    'Overrides the last wave that may test a revision. Later waves wait for [proof](rollout-rules.md#proof-from-the-canary-wave). Default: the earliest wave with the same rules. An invalid value holds every wave.',
  ],
  [
    ANNOTATION_SOAK,
    'ClusterAuditPolicy',
    '`30m`, `1h30m`, `1d`',
    'The clusters of a wave run a new revision for this time before the next wave starts. Default: 0. An invalid value holds later waves.',
  ],
  [
    ANNOTATION_ACCEPTED_GAPS,
    'ClusterAuditPolicy',
    'ids, separated by commas',
    'Accepts [deliberate gaps](../gaps.md). Copy the value from the denial, or from `lint --fail-on error,denial`.',
  ],
  [
    ANNOTATION_LOG,
    BOTH,
    '`own-collector`, `disposable`',
    'Lets an update replace nodes [whose logs are not shipped](../shipping.md#what-an-edit-waits-for). As a label of a Machine, `disposable` releases its guard.',
  ],
  [
    ANNOTATION_KUBERNETES_VERSION,
    'ClusterDeployment',
    '`v1.34`',
    'The oldest kube-apiserver version that may read the policy. Set it only while the cluster is being upgraded. A lower `status.k8sVersion` takes precedence.',
  ],
  [
    ANNOTATION_DEFAULT,
    'ClusterDeployment, Cluster',
    '`"false"`',
    'Opts out of auditing, so the cluster may have no policy, even with the chart value `defaultPolicy` or `requirePolicy`. Without it, a cluster keeps a working policy. Set it before you clear `spec.auditPolicy`, or in the same edit. On a Cluster, it only silences the warning and the alert about a missing ClusterDeployment.',
  ],
  [
    ANNOTATION_REQUESTED_AT,
    BOTH,
    'any new value',
    "Flux's own annotation. The operator reads the HelmRelease, ConfigMap and policy of the cluster again. On a policy, it does so for all clusters that reference it, and reports the value in `status.lastHandledReconcileAt`.",
  ],
  [LABEL_SHIPPING, 'Cluster API Cluster', '`enabled`', 'A label that opts in to [shipping](../shipping.md).'],
  [
    LABEL_DELIVERY,
    'KubeadmControlPlane, Cluster API Cluster',
    '`injection`, `annotation`',
    'A label that selects the delivery path: [`injection`](../injection.md) on a control plane, or [`annotation`](../cluster-class.md) on a Cluster. The operator copies `injection` into an annotation of the ConfigMap.',
  ],
  [
    ANNOTATION_REQUIRED,
    'Cluster API Cluster',
    '`"true"`',
    'Cluster API neither creates nor changes the cluster while it has no policy, and the operator does not remove the policy.',
  ],
];

const BY_THE_OPERATOR: readonly Row[] = [
  [
    ANNOTATION_INJECTED,
    'KubeadmControlPlane',
    '`<hash> <base64>`',
    'The policy, which an admission policy turns into files.',
  ],
  [
    ANNOTATION_CONTENT,
    'Cluster API Cluster',
    'YAML',
    'The policy, which the patch in the ClusterClass turns into a file.',
  ],
  [
    ANNOTATION_REQUEST,
    '`spec.topology.controlPlane.metadata` of a Cluster',
    'a new value with each write',
    'Raises the generation, so that `TopologyReconciled` confirms the write. Deleting it is harmless.',
  ],
  [
    LABEL_MANAGED_BY,
    'ConfigMap, ControllerRevision',
    code(FIELD_MANAGER),
    'The operator watches objects with this label. The label alone does not make a ConfigMap its own ([ADR 3](../adr/0003-whose-configmap.md)).',
  ],
  [
    LABEL_HASH,
    'ControllerRevision',
    '8 hex digits',
    'The hash of the stored revision, as in the HelmRelease values. Find a revision with `kubectl get controllerrevisions -l auditpolicy.dev/hash=da099788`.',
  ],
  [
    ANNOTATION_REVERTED,
    'ConfigMap',
    '`<uid>/<count>`',
    'How often another writer has replaced the reference in the values of this HelmRelease. The operator restores it twice. Remove the annotation to let it try again.',
  ],
];

const BY_OTHERS: readonly Row[] = [
  [
    LABEL_KCM_MANAGED,
    'HelmRelease',
    '`"true"`',
    'KCM made the HelmRelease. While KCM 1.10 or newer runs, the operator never writes it. Removing the label does not change that.',
  ],
  [
    LABEL_KCM_MANAGED,
    'ConfigMap',
    '`"true"`',
    'KCM made the ConfigMap. Without KCM, the operator adopts it if it holds exactly the desired policy.',
  ],
  [
    LABEL_KCM_MANAGED,
    'ClusterAuditPolicy',
    '`"true"`',
    'KCM has copied the policy, so the hold, pause and soak time of [its source](kcm.md#share-a-policy-between-namespaces) apply.',
  ],
  [
    LABEL_KCM_COMPONENT,
    'ClusterAuditPolicy, ConfigMap, ControllerRevision, ClusterAuditReport',
    '`kcm`',
    "KCM's ManagementBackup includes the object. Beside KCM, the operator adds this label to its records, but not to policies.",
  ],
  [
    LABEL_VELERO_RESTORE,
    'ClusterDeployment, HelmRelease, Cluster API Cluster',
    'any',
    'The cluster was [restored](../runbooks/backup-restore.md), so its first policy waits like any other change. Admission ignores this label.',
  ],
  [ANNOTATION_CAPI_PAUSED, 'Cluster API Cluster, control plane', 'any', 'No change starts on this cluster.'],
  [LABEL_CAPI_CLUSTER, 'Machine', 'a name', 'The Cluster that the Machine belongs to.'],
  [LABEL_CAPI_CONTROL_PLANE, 'Machine', 'any', 'The Machine is a node of the control plane.'],
  [
    ANNOTATION_HELM_RELEASE,
    'Cluster API Cluster',
    'a name',
    'Links the Cluster to a HelmRelease until Flux has labelled it.',
  ],
  [LABEL_FLUX_NAME, 'Cluster API Cluster', 'a name', 'The HelmRelease that has installed the Cluster.'],
  [LABEL_FLUX_NAMESPACE, 'Cluster API Cluster', 'a namespace', 'The namespace of that HelmRelease.'],
];

/** Generates docs/reference/annotations.md. */
export function renderAnnotationsPage(): string {
  return page(
    'Labels and annotations',
    'tools/generate/annotations.ts',
    'The operator reads and writes these labels and annotations, and leaves all others unchanged. It sets none on ClusterDeployments, ClusterAuditPolicies and HelmReleases. If Flux applies an object, [set its annotations in Git](../flux.md#change-objects-that-flux-applies).',
    '## Annotations for you',
    renderRows(FOR_USERS),
    '## Settings that have no effect',
    'A setting works only on the kind in the table above. For example, a window on a policy delays no cluster. The admission webhook, `check` and `status` warn about a setting on the wrong kind, an annotation that is written as a label, a misspelled key and an invalid value. `validate` fails for them, and is the only one that checks control planes. For a number without quotes, which kubectl rejects, `validate` only warns, and `diff -f` fails.',
    "Kustomize's `commonAnnotations` puts a setting on every object, which is harmless. So if a misplaced setting is also where it works, `validate` only warns, and `check` and `status` say nothing. For a window on a policy, that means that all of its clusters have a window, and at least one has the same window. Pass the policies and the clusters to `validate` together, so that it sees both. Only [built output](../policies.md#kustomize-overlays) shows which objects `commonAnnotations` or a JSON patch file reaches.",
    '`check` and `status` look at the objects that you may list. They also warn about a delay that KCM ignores because the cluster has not [opted in](kcm.md#opt-in). `status --watch` warns once, when it starts.',
    '## Written by the operator',
    renderRows(BY_THE_OPERATOR),
    'Other `auditpolicy.dev` annotations on ConfigMaps, ControllerRevisions and reports are [the records of rollouts](../../src/operator/plan/records.md). Edit them only when `status` tells you to.',
    '## Read by the operator',
    renderRows(BY_OTHERS),
  );
}

export function renderRows(rows: readonly Row[]): string {
  return table(
    ['Name', 'On', 'Value', 'Meaning'],
    rows.map(([name, on, value, meaning]) => [code(name), on, value, meaning]),
  );
}
