/** The sample events that every log shape wraps, one per line, as kube-apiserver writes them. */

import { goJson } from './text.ts';

type Json = Readonly<Record<string, unknown>>;

const KUBECTL = 'kubectl/v1.36.1 (linux/amd64) kubernetes/1a2b3c4';
const START_MS = Date.UTC(2026, 10, 24, 9);

function user(username: string, ...groups: string[]): Json {
  return { username, groups: [...groups, 'system:authenticated'] };
}

function event(index: number, verb: string, requestURI: string, fields: Json): Json {
  const toTimestamp = (ms: number): string =>
    new Date(START_MS + index * 90_000 + ms).toISOString().replace('Z', '456Z');
  const { user: who, impersonatedUser, userAgent, objectRef, code = 200, stage, message, ...rest } = fields;
  const status = message === undefined ? {} : { status: 'Failure', message, reason: message };
  return {
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: 'RequestResponse',
    auditID: `5ca1ab1e-0000-4000-8000-${String(index).padStart(12, '0')}`,
    stage: stage ?? 'ResponseComplete',
    requestURI,
    verb,
    user: who,
    impersonatedUser,
    sourceIPs: ['192.0.2.17'],
    userAgent: userAgent ?? KUBECTL,
    objectRef,
    responseStatus: { metadata: {}, ...status, code },
    requestObject: rest.requestObject,
    responseObject: rest.responseObject,
    requestReceivedTimestamp: toTimestamp(123),
    stageTimestamp: toTimestamp(131),
    annotations:
      code === 401
        ? undefined
        : { 'authorization.k8s.io/decision': 'allow', 'authorization.k8s.io/reason': rest.reason ?? '' },
  };
}

function configMap(namespace: string, name: string, data: Json): Json {
  return { kind: 'ConfigMap', apiVersion: 'v1', metadata: { name, namespace }, data };
}

/** A fake event that is quoted in the body of another event and must not be counted. */
const QUOTED_EVENT = goJson(
  event(99, 'delete', '/api/v1/namespaces/harbour/secrets/logbook', {
    user: user('mallory'),
    objectRef: { resource: 'secrets', namespace: 'harbour', name: 'logbook', apiVersion: 'v1' },
  }),
);

/** About 40 KB as JSON. The first line's length is chosen so that splitting the event at 48 KiB cuts through a character. */
const LONG_TEXT = `<b>R&D</b> the sea charts\n${'é "quoted"\tC:\\new\nnaïve 船\u00a0🚢\n'.repeat(820)}`;

const leaseBody: Json = {
  kind: 'Lease',
  apiVersion: 'coordination.k8s.io/v1',
  metadata: { name: 'kcm', namespace: 'kube-system', resourceVersion: '4711' },
  spec: {
    holderIdentity: 'cp-0_5ca1ab1e',
    leaseDurationSeconds: 15,
    renewTime: '2026-11-24T09:00:00.120000Z',
  },
};
const tides = configMap('kube-system', 'tides', {
  'audit.log': QUOTED_EVENT,
  'note.txt': 'see "audit.k8s.io/v1"',
});
const charts = configMap('kube-system', 'charts', { 'sea.html': LONG_TEXT });
const pilot = 'system:serviceaccount:harbour:pilot';

const EVENTS: readonly Json[] = [
  event(0, 'update', '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kcm?timeout=5s', {
    user: user('system:kube-controller-manager'),
    objectRef: {
      resource: 'leases',
      namespace: 'kube-system',
      name: 'kcm',
      apiGroup: 'coordination.k8s.io',
      apiVersion: 'v1',
    },
    requestObject: leaseBody,
    responseObject: leaseBody,
  }),
  event(1, 'get', '/api/v1/namespaces/harbour/secrets/logbook', {
    user: user(pilot, 'system:serviceaccounts', 'system:serviceaccounts:harbour'),
    objectRef: { resource: 'secrets', namespace: 'harbour', name: 'logbook', apiVersion: 'v1' },
    responseObject: {
      kind: 'Secret',
      apiVersion: 'v1',
      metadata: { name: 'logbook' },
      data: { key: 'YWhveQ==' },
    },
    reason: 'RBAC: allowed by RoleBinding "pilots/harbour" of Role "pilot" to ServiceAccount "pilot/harbour"',
  }),
  event(2, 'list', '/api/v1/namespaces/harbour/pods?limit=500&labelSelector=app%3Dtug', {
    user: user('Zoë Müller', 'crew'),
    objectRef: { resource: 'pods', namespace: 'harbour', apiVersion: 'v1' },
    responseObject: { kind: 'PodList', apiVersion: 'v1', metadata: { resourceVersion: '4712' }, items: [] },
  }),
  event(3, 'get', '/api/v1/namespaces/harbour/pods/tug/exec?command=sh&stdin=true&tty=true', {
    user: user('Zoë Müller', 'crew'),
    stage: 'ResponseStarted',
    objectRef: { resource: 'pods', namespace: 'harbour', name: 'tug', apiVersion: 'v1', subresource: 'exec' },
    code: 101,
  }),
  event(4, 'get', '/readyz?verbose', {
    user: { username: 'system:anonymous', groups: ['system:unauthenticated'] },
    userAgent: 'probe "A" <none>',
  }),
  event(5, 'list', '/api/v1/namespaces/harbour/secrets', {
    user: {},
    stage: 'ResponseStarted',
    objectRef: { resource: 'secrets', namespace: 'harbour', apiVersion: 'v1' },
    code: 401,
    message: 'Unauthorized',
  }),
  event(6, 'create', '/api/v1/namespaces/kube-system/configmaps?fieldManager=kubectl-create', {
    user: user('山田', 'crew'),
    objectRef: { resource: 'configmaps', namespace: 'kube-system', name: 'tides', apiVersion: 'v1' },
    code: 201,
    requestObject: tides,
    responseObject: tides,
  }),
  event(7, 'update', '/api/v1/namespaces/kube-system/configmaps/charts', {
    user: user('admin@harbour.example'),
    impersonatedUser: user('山田', 'crew'),
    objectRef: { resource: 'configmaps', namespace: 'kube-system', name: 'charts', apiVersion: 'v1' },
    requestObject: charts,
    responseObject: charts,
  }),
  event(8, 'patch', '/apis/apps/v1/namespaces/harbour/deployments/crane', {
    user: user(pilot, 'system:serviceaccounts', 'system:serviceaccounts:harbour'),
    objectRef: {
      resource: 'deployments',
      namespace: 'harbour',
      name: 'crane',
      apiGroup: 'apps',
      apiVersion: 'v1',
    },
    requestObject: [{ op: 'replace', path: '/spec/replicas', value: 3 }],
    responseObject: {
      kind: 'Deployment',
      apiVersion: 'apps/v1',
      metadata: { name: 'crane' },
      spec: { replicas: 3 },
    },
  }),
];

export const LINES: readonly string[] = EVENTS.map(goJson);
