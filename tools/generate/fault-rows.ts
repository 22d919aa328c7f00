/** A fault or an attack that the operator survives. */
export interface FaultRow {
  id: string;
  what: string;
  answer: string;
}

/** The title of each test that proves a row begins with its id. */
export const FAULTS: readonly FaultRow[] = [
  {
    id: 'F1',
    what: 'The process is killed right after one of its writes.',
    answer: 'The next process reaches the same end, without another rollout.',
  },
  {
    id: 'F2',
    what: 'The ConfigMap is written, but the API server refuses the values, or the request is lost.',
    answer: 'The operator restores the ConfigMap, so content and hash always agree.',
  },
  {
    id: 'F3',
    what: 'A watch loses updates and deletions.',
    answer: 'The next list finds them, and the operator repairs what was changed meanwhile.',
  },
  {
    id: 'F4',
    what: 'The API server answers with an older state, or repeats events.',
    answer: 'The operator ignores objects that are older than its own. It never writes older content.',
  },
  {
    id: 'F5',
    what: 'The API server has deleted the history that a watch needs (410).',
    answer: 'The operator lists the objects again, and writes nothing twice.',
  },
  {
    id: 'F6',
    what: 'A watch falls silent, but its connection stays open.',
    answer: 'The operator starts the watch again after some minutes without a message.',
  },
  {
    id: 'F7',
    what: 'Many requests end with a reset, 409, 429 or 500.',
    answer:
      'Each cluster has its own back-off with jitter. The operator obeys Retry-After, and requests a kind less than once a second.',
  },
  {
    id: 'F8',
    what: 'The API server is unreachable for ten minutes.',
    answer:
      'The operator continues without a rush. Deadlines and retentions do not end because of the outage.',
  },
  {
    id: 'F9',
    what: 'Two replicas run, the Lease is lost, or the leader is frozen (SIGSTOP) and wakes up.',
    answer:
      'Only one replica writes. Before each write, the leader checks its lease by a clock that also runs while it is frozen.',
  },
  {
    id: 'F10',
    what: 'The clock of the machine is wrong, or a time stamp is invalid.',
    answer:
      'The operator measures deadlines with its monotonic clock, and takes time stamps from the API server. It ignores time stamps that are invalid or in the future.',
  },
  {
    id: 'F11',
    what: 'The ConfigMap is deleted during a change, with its rollout record.',
    answer:
      'The operator creates it again, without another rollout. The next change still waits, and a failure still halts the others.',
  },
  {
    id: 'F12',
    what: 'Somebody removes the label, owner or annotations of the ConfigMap.',
    answer: 'The operator restores them. It recognizes the ConfigMap by the HelmRelease values.',
  },
  {
    id: 'F13',
    what: 'The operator is upgraded or downgraded, even during an edit.',
    answer:
      'It writes no HelmRelease, and only annotations on its own objects. It keeps fields, labels and annotations that it does not know. A release without waves starts changes that wait, unless paused.',
  },
  {
    id: 'F14',
    what: 'Nothing changes, but some clusters are refused, held, paused or in conflict.',
    answer: 'The operator writes nothing, and only watches. It reads a foreign ConfigMap once a minute.',
  },
  {
    id: 'F15',
    what: 'Somebody edits a policy that many clusters name.',
    answer:
      'One cluster gets the edit first. Then at most `--max-concurrent-changes` change at a time, until all have it.',
  },
  {
    id: 'F16',
    what: 'Another writer, such as KCM or a GitOps tool, removes our keys from the values, or sets its own.',
    answer: 'The operator restores them twice, counted across restarts. Then it stops and names the writer.',
  },
  {
    id: 'F17',
    what: 'Another writer has its own keys in `audit`, or owns all of it.',
    answer:
      'The keys survive delivery and clearing. The operator never forces a field that another writer owns.',
  },
  {
    id: 'F18',
    what: 'The HelmRelease is missing, suspended, in another namespace, or being deleted.',
    answer: 'The condition says which. The operator creates no HelmRelease, and delivers when one is ready.',
  },
  {
    id: 'F19',
    what: 'The upgrade fails, and Flux restores the old values of the release.',
    answer:
      'The condition quotes Flux. The rollback halts the revision, unless it is promoted already. A correction does not wait.',
  },
  {
    id: 'F20',
    what: 'A rollout never ends.',
    answer:
      'If nodes are being replaced, it fails at its deadline, and the revision is halted. If it has reached no node, the operator reverts it, and another cluster becomes the canary.',
  },
  {
    id: 'F21',
    what: 'A control plane is unhealthy before a change.',
    answer: 'The change does not start there (`ControlPlaneUnwell`), and delays no other cluster.',
  },
  {
    id: 'F22',
    what: 'Somebody edits the policy again and again during a change.',
    answer: 'Only the newest content follows.',
  },
  {
    id: 'F23',
    what: 'Somebody pauses a policy while it is being rolled out.',
    answer: 'Flux finishes the change that has started. No other cluster starts.',
  },
  {
    id: 'F24',
    what: 'Somebody deletes a policy that clusters name.',
    answer:
      'Values and ConfigMap stay, and are repaired from the kept copy. The condition reports the missing policy.',
  },
  {
    id: 'F25',
    what: 'A ClusterDeployment is deleted during a change, and created again with the same name.',
    answer: 'The operator treats it as another cluster, and takes over only what the values prove.',
  },
  {
    id: 'F26',
    what: 'A fault returns again and again for an hour.',
    answer:
      'The operator sends few Events and counts them. `lastTransitionTime` changes only with the status.',
  },
  {
    id: 'F27',
    what: 'A quota is exhausted, a namespace is being deleted, or a permission is missing in one namespace.',
    answer:
      'The condition has the message of the API server, or names the permission. All other clusters continue.',
  },
  {
    id: 'F28',
    what: 'The same state is reached in another order, or after a change and its reversal.',
    answer: 'The objects are the same, byte for byte.',
  },
  {
    id: 'F29',
    what: 'etcd is restored from a backup, with or without bumped revisions.',
    answer:
      'The operator accepts the restored objects, although they are older, and delivers no lost content. The leader keeps its Lease. Without bumped revisions, this takes up to a minute.',
  },
  {
    id: 'F30',
    what: 'The operator may not read a namespace of `--watch-namespace`, or somebody has deleted it.',
    answer:
      'Only the clusters of this namespace wait. `check`, log and metrics name it. Work starts automatically when the namespace is readable.',
  },
  {
    id: 'F31',
    what: 'Objects are created again and get new uids (`kubectl replace --force`, Velero, a new CRD), or somebody edits a ConfigMap after its reference was cleared.',
    answer:
      'The operator recognizes the ConfigMap by its label, the name of its owner, and content that it has kept. It uses the ConfigMap again, or deletes it after the retention.',
  },
  {
    id: 'F32',
    what: 'The fleet has thousands of namespaces, each with its own copy of a policy.',
    answer:
      'One watch for each kind is enough, and equal policies share their content in memory. Only `watchNamespaces` costs more with each name.',
  },
  {
    id: 'F33',
    what: 'An API server stops answering during a change.',
    answer:
      'The condition says so once Cluster API reports it. The rollout fails 4 minutes later, with a single node 15 minutes later.',
  },
  {
    id: 'F34',
    what: 'The operator is down while a revision breaks the canary.',
    answer: 'The next process finds the failure, and no other cluster gets the revision.',
  },
  {
    id: 'F35',
    what: 'Many clusters change at once, and the same revision breaks all of them.',
    answer: 'One annotation halts the revision. The operator then writes nothing more.',
  },
  {
    id: 'F36',
    what: 'Flux waits for the nodes, and its timeout ends before they are replaced.',
    answer: 'The control plane decides: the change goes on while Flux tries again, and halts nobody.',
  },
  {
    id: 'F37',
    what: 'The canary is deleted during its rollout.',
    answer:
      'The revision may have broken it, so the other clusters wait until a person chooses a new canary.',
  },
  {
    id: 'F38',
    what: 'The same bad revision stands in several namespaces.',
    answer:
      'A halt holds in all of them. Other namespaces learn neither the name of the cluster nor its error.',
  },
  {
    id: 'F39',
    what: 'Nothing reports a problem, because Cluster API is paused, a provider does not run, or a HelmRelease has lost its status.',
    answer: 'A change does not start there, or does not count as done. The condition says what it waits for.',
  },
  {
    id: 'F40',
    what: 'A new node does not start, and the provider waits for it even after the policy is corrected.',
    answer:
      'The correction is delivered at once. When the provider has it, the condition shows the command that deletes the Machine or pod.',
  },
  {
    id: 'A1',
    what: 'A foreign ConfigMap has the name that ours needs.',
    answer: 'The operator never adopts, changes or deletes it, and reports `NameConflict`.',
  },
  {
    id: 'A2',
    what: 'A tenant changes our ConfigMap: its content, keys, marks, owners, finalizers or `immutable`, or fills it up.',
    answer:
      'The operator repairs it within milliseconds, even while the policy is refused, deleted or waiting. It sends a Warning if the content was changed. Nothing is rolled out.',
  },
  {
    id: 'A3',
    what: 'A tenant deletes our ConfigMap and creates another one, perhaps while no operator runs.',
    answer: 'The operator repairs it at once, or at its start, and sends a Warning.',
  },
  {
    id: 'A4',
    what: 'A tenant copies all our marks to a ConfigMap: label, annotations, uid and owner.',
    answer:
      'The marks alone do not let the operator change content that it never wrote. [What a tenant can still do](#what-a-tenant-can-still-do) lists what they allow.',
  },
  {
    id: 'A5',
    what: '`spec.auditPolicy` points out of the namespace: `ns/name`, `../x`, encoded, absolute or very long.',
    answer: 'The operator reports `InvalidReference`, and sends no request for it.',
  },
  {
    id: 'A6',
    what: 'A tenant writes a ClusterAuditReport, or an administrator fakes one.',
    answer: 'The roles for users allow nobody to write reports. The operator corrects a faked report.',
  },
  {
    id: 'A7',
    what: 'An author of policies weakens one, for example through Git.',
    answer:
      'The webhook accepts the edit with a warning, because authors of policies decide about audit. [`diff`](../policies.md#compare-before-you-apply) shows the lost requests in a review, and [`lint`](../policies.md#check-it) can fail the pipeline.',
  },
  {
    id: 'A9',
    what: 'Names have the maximum length, or letters that only look Latin.',
    answer:
      'The operator accepts the names that the API server accepts. If the name of the ConfigMap would exceed 253 characters, it reports the length. Messages show look-alike letters as escapes.',
  },
  {
    id: 'A10',
    what: 'A name leads to the ConfigMap of another cluster: `a` and `a-audit-policy`.',
    answer: 'Each cluster has its own ConfigMap, and never touches that of the other.',
  },
  {
    id: 'A11',
    what: 'A policy fits into its own object, but not into a ConfigMap or its kept copy.',
    answer: 'The operator refuses it with the number of bytes, and writes nothing.',
  },
  {
    id: 'A12',
    what: 'A policy has a hundred thousand rules, or as many other values.',
    answer:
      'Webhook, controllers and commands refuse more than 20,000 fields and list entries. A policy with very many rules causes a warning. `lint` has its own limits, and reports what it skips.',
  },
  {
    id: 'A13',
    what: 'Files and objects have alias bombs, deep nesting, `__proto__` or repeated keys.',
    answer: 'They are refused quickly and in little memory, with the line or the path.',
  },
  {
    id: 'A14',
    what: 'A text makes a regular expression try endless combinations.',
    answer:
      'The time of each expression grows only in proportion to the text. No expression is built from input.',
  },
  {
    id: 'A15',
    what: 'Names and values have line feeds, escape sequences or characters that reverse the text.',
    answer:
      'Log, terminal, conditions and Events show them as escapes. A message is one line of limited length.',
  },
  {
    id: 'A16',
    what: 'An audit log is huge or damaged: a line of a gigabyte, a gzip bomb, endless lists, names of a megabyte.',
    answer:
      '`simulate` needs limited memory. It reports the number and place of unreadable events, counts all others, and ends with exit code 1.',
  },
  {
    id: 'A17',
    what: 'The webhook is down or silent, has an expired certificate, or is an impostor.',
    answer:
      'Policies are stored unchecked, but the controllers check them again and deliver no invalid one. Beside KCM, nobody can write the spec of a policy; everything else works. Certificates are renewed early and without a restart.',
  },
  {
    id: 'A18',
    what: 'The webhook is down, and its repair needs the webhook.',
    answer:
      'The webhook is not asked about its own namespace, deletions, or updates that keep the spec of a policy. Upgrade and uninstall work without a Pod.',
  },
  {
    id: 'A19',
    what: 'Another client than the API server calls the webhook, with wrong paths, broken or huge bodies, old TLS, or requests that never end.',
    answer:
      'The client gets a 4xx, and the next call is answered. Each body has at most 3 MiB, and all together 64 MiB. TLS 1.2 or newer is required, and everything has a time limit.',
  },
  {
    id: 'A20',
    what: 'Two policies have the same short hash.',
    answer:
      'The operator refuses the second one (`HashCollision`). It compares contents by the whole sha256.',
  },
  {
    id: 'A21',
    what: "The operator's token is stolen.",
    answer:
      'It has only the rights that the operator uses. An admission policy limits it to the ConfigMaps and values of the operator. [SECURITY.md](../../SECURITY.md#if-the-operators-token-is-stolen) lists what it can do.',
  },
  {
    id: 'A22',
    what: 'Pod Security `restricted` applies: no root, and no writable folder.',
    answer: 'The operator runs, and writes no file.',
  },
  {
    id: 'A23',
    what: 'Metrics reveal names of clusters or users, or grow with the fleet.',
    answer: 'No label has a name that users choose. Five thousand clusters have as many series as three.',
  },
  {
    id: 'A24',
    what: 'A recorded audit log has secrets in its bodies, some in broken lines.',
    answer: 'No output has any part of a body. This includes figures, page, errors and debug logs.',
  },
  {
    id: 'A25',
    what: 'The newest kube-apiserver accepts a policy, but an older one would not start with it.',
    answer: 'The operator refuses it for each old cluster before it writes anything. The others get it.',
  },
  {
    id: 'A26',
    what: 'Hundreds of objects with our label are as large as the API server allows: owners, annotations, values, conditions, mistakes.',
    answer:
      'The operator keeps a few kilobytes of each, and nothing of a ConfigMap whose name does not end in `-audit-policy`. It reads pages that are too long in smaller ones.',
  },
  {
    id: 'A30',
    what: 'Somebody sends policies that take long to check to the webhook, again and again.',
    answer:
      'A separate thread checks them, so neither the lease nor a delivery waits. It explains only the first problems. The webhook refuses a request that takes more than five seconds or too much memory, or that has sixteen others before it.',
  },
  {
    id: 'A31',
    what: 'Hundreds of connections to the webhook are idle, or never finish a handshake or a request.',
    answer:
      'Beyond 512 connections or 64 MiB of bodies, the webhook closes the connection that has been idle or incomplete for longest. A refused client loses its connection.',
  },
];

/** Rows without a test. Must be empty in a release. */
export const PENDING: readonly string[] = [];
