import * as fc from 'fast-check';
import { anyCharacter } from '../../../support/any-character.ts';
import { COMMANDS } from '../../../../src/analysis/request-parsing/kubectl-commands.ts';
import { predictRequests } from '../../../../src/analysis/request-parsing/kubectl.ts';
import type { ManifestObject } from '../../../../src/analysis/request-parsing/kubectl-steps.ts';
import { formatNote, UnclearRequest } from '../../../../src/analysis/request-parsing/request-spec.ts';
import { splitShellWords } from '../../../../src/analysis/request-parsing/kubectl-line.ts';

const OBJECTS: ManifestObject[] = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'cm1' }];

/**
 * Formats each request of a command as `verb resource[/sub][.group] namespace name`, with `-` for an empty field. A `?` marks requests that
 * only prepare for or wait for the main request.
 */
function listSteps(line: string, objects?: readonly ManifestObject[]): string[] {
  return predictRequests(splitShellWords(line), objects).steps.map(({ target, isMain }) => {
    const { verb, resource, subresource, apiGroup, namespace, name, path } = target;
    const main = isMain ? '' : ' ?';
    if (!target.isResourceRequest) return `${verb} ${path}${main}`;
    const what = `${resource}${subresource && `/${subresource}`}${apiGroup && `.${apiGroup}`}`;
    return `${verb} ${what} ${namespace || '-'} ${name || '-'}${main}`;
  });
}

/** Requests that kubectl 1.36.3 sent to a kube-apiserver 1.36.3, in the order of the audit log. */
const RECORDED_REQUESTS: [line: string, requests: string[]][] = [
  ['kubectl get pods', ['list pods default -']],
  ['kubectl get pods -A', ['list pods - -']],
  ['kubectl get pod web', ['get pods default web']],
  ['kubectl get pods --field-selector metadata.name=web', ['list pods default web']],
  ['kubectl get pod web -w', ['get pods default web', 'watch pods default web']],
  ['kubectl get pods -w', ['list pods default -', 'watch pods default -']],
  ['kubectl get ns default', ['get namespaces default default']],
  ['kubectl get crd', ['list customresourcedefinitions.apiextensions.k8s.io - -']],
  ['kubectl get deploy web --subresource=scale', ['get deployments/scale.apps default web']],
  ['kubectl get pods,svc', ['list pods default -', 'list services default -']],
  ['kubectl get pod/web svc/web', ['get pods default web', 'get services default web']],
  ['kubectl get --raw /healthz', ['get /healthz']],
  ['kubectl get --raw /api/v1/namespaces/default/pods/web', ['get pods default web']],
  [
    'kubectl get all -n prod',
    [
      ...['pods', 'replicationcontrollers', 'services'],
      ...['daemonsets.apps', 'deployments.apps', 'replicasets.apps', 'statefulsets.apps'],
      ...['horizontalpodautoscalers.autoscaling', 'cronjobs.batch', 'jobs.batch'],
    ].map((resource) => `list ${resource} prod -`),
  ],
  ['kubectl logs web', ['get pods default web ?', 'get pods/log default web']],
  ['kubectl logs -f web', ['get pods default web ?', 'get pods/log default web']],
  [
    'kubectl exec web -- true',
    ['get pods default web ?', 'get pods/exec default web', 'create pods/exec default web'],
  ],
  [
    'kubectl attach web',
    ['get pods default web ?', 'get pods/attach default web', 'create pods/attach default web'],
  ],
  [
    'kubectl cp /tmp/x default/web:/tmp/x',
    ['get pods default web ?', 'get pods/exec default web', 'create pods/exec default web'],
  ],
  ['kubectl label pod web a=b', ['get pods default web ?', 'patch pods default web']],
  ['kubectl annotate pod web a=b', ['get pods default web ?', 'patch pods default web']],
  ['kubectl label pods --all c=d', ['list pods default - ?', 'patch pods default NAME']],
  ['kubectl edit pod web', ['get pods default web ?', 'patch pods default web']],
  [
    'kubectl patch deployment web -p "{}"',
    ['get deployments.apps default web ?', 'patch deployments.apps default web'],
  ],
  [
    'kubectl scale deployment web --replicas=2',
    ['get deployments.apps default web ?', 'patch deployments/scale.apps default web'],
  ],
  [
    'kubectl scale deployment web --replicas=3 --current-replicas=2',
    [
      'get deployments.apps default web ?',
      'get deployments/scale.apps default web ?',
      'update deployments/scale.apps default web',
    ],
  ],
  [
    'kubectl autoscale deployment web --max=3',
    ['get deployments.apps default web ?', 'create horizontalpodautoscalers.autoscaling default -'],
  ],
  [
    'kubectl expose deployment web --port=80 --name=web2',
    ['get deployments.apps default web ?', 'create services default -'],
  ],
  [
    'kubectl set image deployment/web nginx=nginx:2',
    ['get deployments.apps default web ?', 'patch deployments.apps default web'],
  ],
  ...['restart', 'pause', 'resume'].map((what): [string, string[]] => [
    `kubectl rollout ${what} deployment/web`,
    ['get deployments.apps default web ?', 'patch deployments.apps default web'],
  ]),
  ['kubectl auth can-i get pods', ['create selfsubjectaccessreviews.authorization.k8s.io - -']],
  ['kubectl auth can-i --list', ['create selfsubjectrulesreviews.authorization.k8s.io - -']],
  ['kubectl auth whoami', ['create selfsubjectreviews.authentication.k8s.io - -']],
  ['kubectl apply view-last-applied cm cm1', ['get configmaps default cm1']],
  ['kubectl apply view-last-applied cm --all', ['list configmaps default -']],
  [
    'kubectl apply edit-last-applied cm/cm1',
    ['get configmaps default cm1 ?', 'patch configmaps default cm1'],
  ],
  [
    'kubectl apply set-last-applied -f cm.yaml',
    ['get configmaps default cm1 ?', 'patch configmaps default cm1'],
  ],
  ['kubectl create token default', ['create serviceaccounts/token default default']],
  ['kubectl create namespace x', ['create namespaces - -']],
  ['kubectl create secret generic s --from-literal=a=b', ['create secrets default -']],
  ['kubectl create role r --verb=get --resource=pods', ['create roles.rbac.authorization.k8s.io default -']],
  ['kubectl create -f cm.yaml', ['create configmaps default -']],
  ['kubectl replace -f cm.yaml', ['get configmaps default cm1 ?', 'update configmaps default cm1']],
  ['kubectl delete configmap c --wait=false', ['delete configmaps default c']],
  ['kubectl delete ns x --wait=false', ['delete namespaces x x']],
  ['kubectl cordon n1', ['get nodes - n1 ?', 'patch nodes - n1']],
  ['kubectl taint node n1 a=b:NoSchedule', ['get nodes - n1 ?', 'patch nodes - n1']],
  [
    'kubectl debug web --image=busybox',
    ['get pods default web ?', 'patch pods/ephemeralcontainers default web'],
  ],
  ['kubectl debug node/n1 --image=busybox', ['get nodes - n1 ?', 'create pods default -']],
  ['kubectl run web --image=nginx', ['create pods default -']],
  ['kubectl cluster-info', ['list services kube-system -']],
  ['kubectl get ns default -w', ['get namespaces default default', 'watch namespaces - default']],
  ['kubectl events -n prod', ['list events prod -']],
  ['kubectl events --watch', ['watch events default -']],
  [
    'kubectl run web --image=nginx --port=80 --expose',
    ['create pods default -', 'create services default -'],
  ],
  [
    'kubectl cluster-info dump --namespaces=prod',
    [
      'list nodes - -',
      ...['events', 'replicationcontrollers', 'services'],
      ...['daemonsets.apps', 'deployments.apps', 'replicasets.apps', 'pods'],
      'get pods/log prod NAME',
    ].map((one) => (one.includes(' ') ? one : `list ${one} prod -`)),
  ],
];

test.each(RECORDED_REQUESTS)(
  'the predicted requests match those that the real kubectl sent for %s',
  (line, requests) => {
    expect(listSteps(line, line.includes(' -f cm.yaml') ? OBJECTS : undefined)).toEqual(requests);
  },
);

test.each<[string, string[]]>([
  // If the requests depend on existing objects or on the version of kubectl, all possible requests are listed.
  [
    'kubectl apply -f cm.yaml',
    ['get configmaps default cm1 ?', 'create configmaps default -', 'patch configmaps default cm1'],
  ],
  ['kubectl apply --server-side -f cm.yaml', ['patch configmaps default cm1']],
  [
    'kubectl delete secret s -n prod',
    ['delete secrets prod s', 'get secrets prod s ?', 'list secrets prod s ?', 'watch secrets prod s ?'],
  ],
  ['kubectl delete pods --all --wait=false', ['list pods default - ?', 'delete pods default NAME']],
  ['kubectl describe pod web', ['get pods default web', 'list events default - ?']],
  [
    'kubectl exec -it deploy/web -c main -- sh',
    [
      'get deployments.apps default web ?',
      'list pods default - ?',
      'get pods/exec default NAME',
      'create pods/exec default NAME',
    ],
  ],
  [
    'kubectl port-forward svc/web 8080:80',
    [
      'get services default web ?',
      'list pods default - ?',
      'get pods/portforward default NAME',
      'create pods/portforward default NAME',
    ],
  ],
  [
    'kubectl rollout status deployment/web',
    [
      'get deployments.apps default web',
      'list deployments.apps default web ?',
      'watch deployments.apps default web',
    ],
  ],
  [
    'kubectl drain n1',
    [
      'get nodes - n1 ?',
      'patch nodes - n1',
      'list pods - - ?',
      'create pods/eviction default NAME',
      'get pods default NAME ?',
    ],
  ],
  [
    'kubectl drain n1 --disable-eviction',
    [
      'get nodes - n1 ?',
      'patch nodes - n1',
      'list pods - - ?',
      'delete pods default NAME',
      'get pods default NAME ?',
    ],
  ],
  [
    'kubectl run -it --rm shell --image=busybox -- sh',
    [
      'create pods default -',
      'get pods/attach default shell',
      'create pods/attach default shell',
      'delete pods default shell',
    ],
  ],
  [
    'kubectl debug web --image=busybox --attach',
    [
      'get pods default web ?',
      'patch pods/ephemeralcontainers default web',
      'get pods/attach default web',
      'create pods/attach default web',
    ],
  ],
  [
    'kubectl diff -f cm.yaml',
    ['get configmaps default cm1 ?', 'create configmaps default -', 'patch configmaps default cm1'],
  ],
  ['kubectl top pods', ['list pods.metrics.k8s.io default -']],
  ['kubectl top node n1', ['get nodes.metrics.k8s.io - n1', 'get nodes - n1 ?']],
  [
    'kubectl logs -f deploy/web --all-pods --ignore-errors -c a',
    ['get deployments.apps default web ?', 'list pods default - ?', 'get pods/log default NAME'],
  ],
  [
    'kubectl certificate approve x',
    [
      'get certificatesigningrequests.certificates.k8s.io - x ?',
      'update certificatesigningrequests/approval.certificates.k8s.io - x',
    ],
  ],
  ['kubectl get widgets.example.com -nprod', ['list widgets.example.com prod -']],
  ['get po', ['list pods default -']],
  ['kubectl apply -f cm.yaml --dry-run=client', ['get configmaps default cm1 ?']],
])('predictRequests returns the expected requests for "%s"', (line, requests) => {
  expect(listSteps(line, line.includes(' -f cm.yaml') ? OBJECTS : undefined)).toEqual(requests);
});

test('the requests predicted for auth reconcile match those that kubectl 1.36.3 sent for missing objects, changed objects and changed role bindings', () => {
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  const objects = [
    { apiVersion, kind: 'RoleBinding', name: 'rb', namespace: 'b' },
    { apiVersion, kind: 'ClusterRole', name: 'cr' },
    ...OBJECTS,
  ];
  const requests = (flag: string): string[] =>
    listSteps(`kubectl auth reconcile -f rbac.yaml ${flag}`, objects).map((one) =>
      one.replace('.rbac.authorization.k8s.io', ''),
    );
  expect(requests('--remove-extra-permissions')).toEqual([
    'get rolebindings b rb ?',
    'delete rolebindings b rb',
    'get namespaces b b ?',
    'create namespaces - - ?',
    'create rolebindings b -',
    'update rolebindings b rb',
    'get clusterroles - cr ?',
    'create clusterroles - -',
    'update clusterroles - cr',
  ]);
  expect(requests('--dry-run=client')).toEqual(['get rolebindings b rb ?', 'get clusterroles - cr ?']);
});

test("requests predicted for a manifest use each object's own namespace and support custom resources", () => {
  const objects = [
    { apiVersion: 'example.com/v1', kind: 'Policy', name: 'p', namespace: 'a' },
    { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole', name: 'r' },
    { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'Gateway', name: 'g' },
    { apiVersion: 'example.com/v1', kind: 'Mesh', name: 'm' },
  ];
  expect(listSteps('kubectl apply --server-side -n b -f x.yaml', objects)).toEqual([
    'patch policies.example.com a p',
    'patch clusterroles.rbac.authorization.k8s.io - r',
    'patch gateways.gateway.networking.k8s.io b g',
    'patch meshes.example.com b m',
  ]);
});

test.each<[string, string[]]>([
  [
    'kubectl get pods --as=root',
    ['audit rules see the user who logs in, not the user of --as. Name that user with --user'],
  ],
  [
    'kubectl get widgets',
    [
      '"widgets" is not a built-in resource. It is used as written, in the core group. Specify another group with --api-group',
    ],
  ],
  ['kubectl get pods', []],
])('predictRequests returns the expected explanatory notes for the command "%s"', (line, notes) => {
  expect(predictRequests(splitShellWords(line)).notes.map((note) => formatNote(note))).toEqual(notes);
});

test('predictRequests accepts the API group of a custom resource', () => {
  const { steps: found } = predictRequests(['get', 'widgets'], undefined, 'example.com');
  expect(found.map(({ target }) => target.apiGroup)).toEqual(['example.com']);
});

test.each([
  ['', 'no kubectl command given'],
  ['kubectl', 'no kubectl command given'],
  ['kubectl gett pods', 'unknown command: kubectl gett. Did you mean "get"?'],
  ['kubectl constructor', 'unknown command: kubectl constructor'],
  ['helm upgrade web ./web --install', 'unknown command: kubectl helm'],
  ['kubectl config view', 'kubectl config sends no request to audit'],
  ['kubectl get', 'no resource given. Name one, such as pods or deployment/web'],
  ['kubectl get pod/web db', '"pod/web" is TYPE/NAME, but the other arguments are not'],
  ['kubectl get pod/', '"pod/" is not TYPE/NAME'],
  ['kubectl delete pods', 'no name given for pods. Name an object, or use --all or -l'],
  ['kubectl get pods --frobnicate x', 'unknown kubectl flag --frobnicate'],
  ['kubectl get pods -z', 'unknown kubectl flag -z'],
  ['kubectl get pods -n', 'the kubectl flag -n needs a value'],
  ['kubectl apply -f x.yaml', 'explain cannot read these files'],
  ['kubectl exec', 'no pod given'],
  ['kubectl cp a b', 'kubectl cp needs a file in a pod'],
  ['kubectl auth frob', 'unknown command: kubectl auth frob'],
  ['kubectl auth reconcile', 'Pass them with -f FILE'],
  ['kubectl rollout frob x', 'unknown command: kubectl rollout frob'],
  ['kubectl top secrets', 'kubectl top needs pods or nodes'],
  ['kubectl run web --image=x --dry-run=client', 'kubectl run sends no request'],
  ['kubectl get pods | grep x', 'the command line contains |, which is shell syntax'],
  ['kubectl get pods "x', 'the command line has an opening " without a closing one'],
])(
  'the kubectl command %s is rejected with an explanation of why its requests cannot be predicted',
  (line, message) => {
    const parse = (): unknown => listSteps(line);
    expect(parse).toThrow(UnclearRequest);
    expect(parse).toThrow(message);
  },
);

test.each<[string, string[]]>([
  ['  a  b\tc ', ['a', 'b', 'c']],
  [`a 'b c' "d e" f"g"h`, ['a', 'b c', 'd e', 'fgh']],
  [`'' ""`, ['', '']],
  [`a\\ b "c\\"d" 'e\\f'`, ['a b', 'c"d', 'e\\f']],
  [`"a | b" '$(x)' "(ok)"`, ['a | b', '$(x)', '(ok)']],
  ['a \\\n  b\\\nc', ['a', 'bc']],
])('splitShellWords splits the command line %s into words', (line, words) => {
  expect(splitShellWords(line)).toEqual(words);
});

test('for any kubectl command line, predictRequests either returns complete requests or throws an UnclearRequest error', async () => {
  const WORDS = [
    'pods',
    'web',
    'pod/web',
    'svc/a',
    '-n',
    'prod',
    '-A',
    '--all',
    '-l',
    'a=b',
    '-f',
    '-it',
    '--',
    '--raw',
    '/api/v1/pods',
  ];
  const word = fc.oneof(
    fc.constantFrom(
      ...WORDS,
      ...Object.keys(COMMANDS),
      'node',
      'status',
      'undo',
      'token',
      'a:b',
      '__proto__',
      'constructor',
      '',
      '-',
      '/',
    ),
    fc.string({ unit: anyCharacter, maxLength: 4 }),
  );
  const line = fc.tuple(fc.constantFrom(...Object.keys(COMMANDS)), fc.array(word, { maxLength: 6 }));
  await fc.assert(
    fc.property(line, ([command, words]) => {
      const found = attempt(() => predictRequests([command, ...words], OBJECTS));
      for (const { target } of found?.steps ?? []) {
        expect(target.verb).not.toBe('');
        expect(target.path.startsWith('/')).toBe(true);
        expect(target.isResourceRequest || target.resource === '').toBe(true);
      }
      expect(found?.steps).not.toEqual([]);
    }),
    { numRuns: 3000 },
  );
});

function attempt<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch (error) {
    if (error instanceof UnclearRequest) return undefined;
    throw error;
  }
}
