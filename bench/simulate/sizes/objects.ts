/**
 * A typical object, with its collection path. There is one per resource, so that `measure.ts` can measure the size that kube-apiserver
 * stores.
 */
export interface TypicalObject {
  path: string;
  body: object;
  /** The status, which a second client writes, as a controller or kubelet would. */
  status?: object;
}

const APP = 'checkout';
const NAMESPACE = 'shop';
const NODE = 'worker-3.example.internal';
const TIME = '2026-11-24T09:58:31Z';
const LABELS = {
  'app.kubernetes.io/name': APP,
  'app.kubernetes.io/instance': APP,
  'app.kubernetes.io/version': '4.12.1',
  'app.kubernetes.io/managed-by': 'Helm',
  'helm.sh/chart': `${APP}-4.12.1`,
};
const SELECTOR = { matchLabels: { 'app.kubernetes.io/name': APP, 'app.kubernetes.io/instance': APP } };
const CREATED = { 'meta.helm.sh/release-name': APP, 'meta.helm.sh/release-namespace': NAMESPACE };

const meta = (name = APP, more: object = {}): object => ({
  name,
  labels: LABELS,
  annotations: CREATED,
  ...more,
});
const condition = (type: string, more: object = {}): object => ({
  type,
  status: 'True',
  lastTransitionTime: TIME,
  reason: `${type}Reason`,
  message: `The ${type} of ${APP} has been reached.`,
  ...more,
});
const times = <T>(number: number, make: (index: number) => T): T[] =>
  Array.from({ length: number }, (_, i) => make(i));

const probe = (path: string): object => ({
  httpGet: { path, port: 'http', scheme: 'HTTP' },
  initialDelaySeconds: 10,
  periodSeconds: 10,
  timeoutSeconds: 5,
});

const POD_SPEC = {
  serviceAccountName: APP,
  securityContext: { runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532 },
  containers: [
    {
      name: APP,
      image: `registry.example.com/${NAMESPACE}/${APP}:4.12.1`,
      ports: [
        { name: 'http', containerPort: 8080 },
        { name: 'metrics', containerPort: 9090 },
      ],
      env: [
        ...times(8, (index) => ({ name: `SETTING_${index}`, value: `value-of-setting-${index}` })),
        { name: 'PASSWORD', valueFrom: { secretKeyRef: { name: APP, key: 'password' } } },
        { name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
      ],
      resources: { requests: { cpu: '100m', memory: '256Mi' }, limits: { memory: '512Mi' } },
      livenessProbe: probe('/livez'),
      readinessProbe: probe('/readyz'),
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
      volumeMounts: [
        { name: 'config', mountPath: '/etc/app' },
        { name: 'tmp', mountPath: '/tmp' },
      ],
    },
  ],
  volumes: [
    { name: 'config', configMap: { name: APP } },
    { name: 'tmp', emptyDir: {} },
  ],
};
const TEMPLATE = {
  metadata: { labels: LABELS, annotations: { 'checksum/config': 'c'.repeat(64) } },
  spec: POD_SPEC,
};
const JOB = { backoffLimit: 3, template: { ...TEMPLATE, spec: { ...POD_SPEC, restartPolicy: 'Never' } } };

const owner = (kind: string): object => ({
  ownerReferences: [
    {
      apiVersion: 'apps/v1',
      kind,
      name: `${APP}-7d9c8b6f5`,
      uid: '3b0f6f4e-6f57-4d0c-9d50-9a5d0e3f1c11',
      controller: true,
    },
  ],
});

/** The volume that the ServiceAccount admission adds to a Pod. */
const TOKEN = {
  name: 'kube-api-access-x7k2p',
  projected: {
    sources: [
      { serviceAccountToken: { expirationSeconds: 3607, path: 'token' } },
      { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
      { downwardAPI: { items: [{ path: 'namespace', fieldRef: { fieldPath: 'metadata.namespace' } }] } },
    ],
  },
};
const POD = {
  metadata: meta(`${APP}-7d9c8b6f5-x7k2p`, owner('ReplicaSet')),
  spec: { ...POD_SPEC, nodeName: NODE, volumes: [...POD_SPEC.volumes, TOKEN] },
};
const POD_STATUS = {
  phase: 'Running',
  hostIP: '10.0.3.17',
  hostIPs: [{ ip: '10.0.3.17' }],
  podIP: '10.244.3.41',
  podIPs: [{ ip: '10.244.3.41' }],
  startTime: TIME,
  conditions: ['PodReadyToStartContainers', 'Initialized', 'Ready', 'ContainersReady', 'PodScheduled'].map(
    (type) => ({ type, status: 'True', lastTransitionTime: TIME }),
  ),
  containerStatuses: [
    {
      name: APP,
      image: `registry.example.com/${NAMESPACE}/${APP}:4.12.1`,
      imageID: `registry.example.com/${NAMESPACE}/${APP}@sha256:${'d'.repeat(64)}`,
      containerID: `containerd://${'e'.repeat(64)}`,
      ready: true,
      started: true,
      restartCount: 0,
      state: { running: { startedAt: TIME } },
    },
  ],
};

const RESOURCES = {
  cpu: '8',
  memory: '32614220Ki',
  pods: '110',
  'ephemeral-storage': '101430960Ki',
  'hugepages-2Mi': '0',
};
const NODE_STATUS = {
  addresses: [
    { type: 'InternalIP', address: '10.0.3.17' },
    { type: 'Hostname', address: NODE },
  ],
  capacity: RESOURCES,
  allocatable: RESOURCES,
  conditions: ['MemoryPressure', 'DiskPressure', 'PIDPressure', 'Ready'].map((type) =>
    condition(type, { lastHeartbeatTime: TIME }),
  ),
  daemonEndpoints: { kubeletEndpoint: { Port: 10250 } },
  nodeInfo: {
    architecture: 'amd64',
    bootID: '6a2c9c1e-51b4-4ab0-9f1b-70b4ad0f7a10',
    containerRuntimeVersion: 'containerd://2.1.4',
    kernelVersion: '6.8.0-63-generic',
    kubeProxyVersion: '',
    kubeletVersion: 'v1.36.3',
    machineID: 'f'.repeat(32),
    operatingSystem: 'linux',
    osImage: 'Ubuntu 24.04.3 LTS',
    systemUUID: '6a2c9c1e-51b4-4ab0-9f1b-70b4ad0f7a10',
  },
  // A kubelet reports at most 50 images.
  images: times(35, (index) => ({
    names: [
      `registry.example.com/team-${index}/application@sha256:${'a'.repeat(64)}`,
      `registry.example.com/team-${index}/application:4.12.${index}`,
    ],
    sizeBytes: 48_112_907 + index,
  })),
};

const RULES = times(8, (index) => ({
  apiGroups: ['', `group-${index}.example.com`],
  resources: ['configmaps', `things-${index}`, `things-${index}/status`],
  verbs: ['get', 'list', 'watch', 'create', 'update', 'patch', 'delete'],
}));
const buildRoleRef = (kind: string): object => ({ apiGroup: 'rbac.authorization.k8s.io', kind, name: APP });
const SUBJECTS = [{ kind: 'ServiceAccount', name: APP, namespace: NAMESPACE }];
const REPLICAS = { replicas: 3, readyReplicas: 3, availableReplicas: 3, observedGeneration: 1 };
const CERTIFICATE = Buffer.from('certificate'.repeat(160)).toString('base64');
const WEBHOOK = {
  name: 'check.example.com',
  admissionReviewVersions: ['v1'],
  sideEffects: 'None',
  // No webhook is running, so none of the measured requests may match.
  failurePolicy: 'Ignore',
  clientConfig: { caBundle: CERTIFICATE, service: { name: APP, namespace: NAMESPACE, path: '/check' } },
  rules: [{ apiGroups: ['example.com'], apiVersions: ['v1'], operations: ['CREATE'], resources: ['things'] }],
};

const inNamespace = (group: string, resource: string): string =>
  `${group === 'v1' ? '/api' : '/apis'}/${group}/namespaces/${NAMESPACE}/${resource}`;
const buildNamespaced = (group: string, resource: string, more: object, status?: object): TypicalObject => ({
  path: inNamespace(group, resource),
  body: { metadata: meta(), ...more },
  ...(status && { status }),
});
const buildClusterScoped = (path: string, more: object, status?: object): TypicalObject => ({
  path,
  body: { metadata: meta(), ...more },
  ...(status && { status }),
});

/** The typical objects. The namespace comes first, because others need it. */
export const TYPICAL_OBJECTS: readonly TypicalObject[] = [
  { path: '/api/v1/namespaces', body: { metadata: { name: NAMESPACE, labels: LABELS } } },
  {
    path: '/api/v1/nodes',
    body: {
      metadata: {
        name: NODE,
        labels: Object.fromEntries(
          times(14, (index) => [`node.example.com/label-${index}`, `value-${index}`]),
        ),
        annotations: Object.fromEntries(
          times(6, (index) => [`node.example.com/note-${index}`, `value-${index}`]),
        ),
      },
      spec: {
        podCIDR: '10.244.3.0/24',
        podCIDRs: ['10.244.3.0/24'],
        providerID: 'example://region/worker-3',
      },
    },
    status: NODE_STATUS,
  },
  { path: inNamespace('v1', 'pods'), body: POD, status: POD_STATUS },
  buildNamespaced('v1', 'configmaps', { data: { 'application.yaml': 'setting: value of it\n'.repeat(100) } }),
  buildNamespaced('v1', 'secrets', {
    type: 'kubernetes.io/tls',
    data: { 'tls.crt': CERTIFICATE, 'tls.key': CERTIFICATE },
  }),
  buildNamespaced('v1', 'serviceaccounts', {}),
  buildNamespaced('v1', 'services', {
    spec: { selector: SELECTOR.matchLabels, ports: [{ name: 'http', port: 80, targetPort: 'http' }] },
  }),
  buildNamespaced('v1', 'endpoints', {
    subsets: [
      {
        addresses: times(3, (index) => ({ ip: `10.244.3.${index + 1}`, nodeName: NODE })),
        ports: [{ port: 8080 }],
      },
    ],
  }),
  buildNamespaced('v1', 'persistentvolumeclaims', {
    spec: {
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: '20Gi' } },
      storageClassName: 'fast',
    },
  }),
  buildClusterScoped('/api/v1/persistentvolumes', {
    spec: {
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '20Gi' },
      csi: { driver: 'csi.example.com', fsType: 'ext4', volumeHandle: 'vol-0f6f4e6f574d0c9d5' },
      claimRef: { kind: 'PersistentVolumeClaim', namespace: NAMESPACE, name: APP },
      storageClassName: 'fast',
    },
  }),
  {
    path: inNamespace('v1', 'events'),
    body: {
      metadata: { name: `${APP}-7d9c8b6f5-x7k2p.187c1f0b3c0e9a11` },
      involvedObject: {
        apiVersion: 'v1',
        kind: 'Pod',
        namespace: NAMESPACE,
        name: `${APP}-7d9c8b6f5-x7k2p`,
        uid: '3b0f6f4e-6f57',
      },
      reason: 'Pulled',
      message: `Successfully pulled image "registry.example.com/${NAMESPACE}/${APP}:4.12.1" in 812ms`,
      source: { component: 'kubelet', host: NODE },
      firstTimestamp: TIME,
      lastTimestamp: TIME,
      count: 1,
      type: 'Normal',
    },
  },
  buildNamespaced(
    'apps/v1',
    'deployments',
    { spec: { replicas: 3, selector: SELECTOR, template: TEMPLATE } },
    {
      ...REPLICAS,
      updatedReplicas: 3,
      conditions: [condition('Available'), condition('Progressing')],
    },
  ),
  buildNamespaced(
    'apps/v1',
    'replicasets',
    { spec: { replicas: 3, selector: SELECTOR, template: TEMPLATE } },
    REPLICAS,
  ),
  buildNamespaced(
    'apps/v1',
    'statefulsets',
    { spec: { serviceName: APP, selector: SELECTOR, template: TEMPLATE } },
    REPLICAS,
  ),
  buildNamespaced(
    'apps/v1',
    'daemonsets',
    { spec: { selector: SELECTOR, template: TEMPLATE } },
    {
      ...{ currentNumberScheduled: 12, desiredNumberScheduled: 12, numberMisscheduled: 0 },
      ...{ numberReady: 12, numberAvailable: 12, observedGeneration: 1 },
    },
  ),
  buildNamespaced('apps/v1', 'controllerrevisions', { revision: 1, data: { spec: { template: TEMPLATE } } }),
  buildNamespaced('batch/v1', 'jobs', { spec: JOB }),
  buildNamespaced('batch/v1', 'cronjobs', { spec: { schedule: '*/5 * * * *', jobTemplate: { spec: JOB } } }),
  buildNamespaced(
    'autoscaling/v2',
    'horizontalpodautoscalers',
    {
      spec: {
        scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: APP },
        maxReplicas: 10,
        metrics: [
          {
            type: 'Resource',
            resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 70 } },
          },
        ],
      },
    },
    {
      currentReplicas: 3,
      desiredReplicas: 3,
      conditions: [condition('AbleToScale'), condition('ScalingActive')],
    },
  ),
  buildNamespaced('policy/v1', 'poddisruptionbudgets', { spec: { maxUnavailable: 1, selector: SELECTOR } }),
  buildNamespaced('networking.k8s.io/v1', 'ingresses', {
    spec: {
      tls: [{ hosts: ['shop.example.com'], secretName: APP }],
      rules: [
        {
          host: 'shop.example.com',
          http: {
            paths: [
              { path: '/', pathType: 'Prefix', backend: { service: { name: APP, port: { name: 'http' } } } },
            ],
          },
        },
      ],
    },
  }),
  buildNamespaced('networking.k8s.io/v1', 'networkpolicies', {
    spec: {
      podSelector: SELECTOR,
      ingress: [{ from: [{ podSelector: SELECTOR }], ports: [{ port: 8080 }] }],
    },
  }),
  {
    path: inNamespace('discovery.k8s.io/v1', 'endpointslices'),
    body: {
      metadata: meta(`${APP}-x7k2p`, owner('Service')),
      addressType: 'IPv4',
      ports: [{ name: 'http', port: 8080, protocol: 'TCP' }],
      endpoints: times(3, (index) => ({
        addresses: [`10.244.3.${index + 1}`],
        conditions: { ready: true, serving: true, terminating: false },
        nodeName: NODE,
        targetRef: {
          kind: 'Pod',
          namespace: NAMESPACE,
          name: `${APP}-7d9c8b6f5-x7k2${index}`,
          uid: '3b0f6f4e-6f57',
        },
        zone: 'zone-a',
      })),
    },
  },
  {
    path: inNamespace('coordination.k8s.io/v1', 'leases'),
    body: {
      metadata: { name: APP },
      spec: {
        holderIdentity: `${APP}-7d9c8b6f5-x7k2p_3b0f6f4e-6f57-4d0c-9d50-9a5d0e3f1c11`,
        leaseDurationSeconds: 15,
        leaseTransitions: 4,
        acquireTime: '2026-11-24T09:58:31.000000Z',
        renewTime: '2026-11-24T09:58:31.000000Z',
      },
    },
  },
  buildNamespaced('rbac.authorization.k8s.io/v1', 'roles', { rules: RULES }),
  buildNamespaced('rbac.authorization.k8s.io/v1', 'rolebindings', {
    roleRef: buildRoleRef('Role'),
    subjects: SUBJECTS,
  }),
  buildClusterScoped('/apis/rbac.authorization.k8s.io/v1/clusterroles', { rules: RULES }),
  buildClusterScoped('/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', {
    roleRef: buildRoleRef('ClusterRole'),
    subjects: SUBJECTS,
  }),
  buildClusterScoped('/apis/storage.k8s.io/v1/storageclasses', {
    provisioner: 'csi.example.com',
    parameters: { type: 'fast' },
  }),
  buildClusterScoped('/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations', {
    webhooks: [WEBHOOK],
  }),
  buildClusterScoped('/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations', {
    webhooks: [WEBHOOK],
  }),
];

/** Requests whose body is not stored as an object. */
export const TYPICAL_REVIEWS: readonly TypicalObject[] = [
  {
    path: `${inNamespace('v1', 'serviceaccounts')}/${APP}/token`,
    body: { spec: { audiences: ['https://kubernetes.default.svc'], expirationSeconds: 3607 } },
  },
  {
    path: '/apis/authentication.k8s.io/v1/tokenreviews',
    body: { spec: { token: 't'.repeat(1100) } },
  },
  ...['subjectaccessreviews', 'selfsubjectaccessreviews'].map((resource) => ({
    path: `/apis/authorization.k8s.io/v1/${resource}`,
    body: {
      spec: {
        ...(resource.startsWith('self')
          ? {}
          : { user: 'jane@example.com', groups: ['system:authenticated'] }),
        resourceAttributes: { namespace: NAMESPACE, verb: 'get', resource: 'pods', name: APP },
      },
    },
  })),
  {
    path: `${inNamespace('v1', 'pods')}/${APP}-7d9c8b6f5-x7k2p/binding`,
    body: {
      metadata: { name: `${APP}-7d9c8b6f5-x7k2p`, uid: '3b0f6f4e-6f57-4d0c-9d50-9a5d0e3f1c11' },
      target: { kind: 'Node', name: NODE },
    },
  },
  {
    path: `${inNamespace('v1', 'pods')}/${APP}-7d9c8b6f5-x7k2p/eviction`,
    body: { metadata: { name: `${APP}-7d9c8b6f5-x7k2p` } },
  },
];
