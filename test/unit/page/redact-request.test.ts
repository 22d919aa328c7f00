import { renderDecisionView } from '../../../src/page/decision.ts';
import { readPolicy } from '../../../src/page/read-policy.ts';
import { redactRequest } from '../../../src/page/redact-request.ts';

test.each([
  ['kubectl get secret db -n prod', 'kubectl get secret db -n prod'],
  [
    'kubectl create secret generic db --from-literal=password=hunter2 -n prod',
    'kubectl create secret -n prod',
  ],
  ['kubectl create secret docker-registry r --docker-password hunter2', 'kubectl create secret'],
  ['$ kubectl --token hunter2 -s https://a:hunter2@b get pods -A', 'kubectl get pods -A'],
  [`kubectl patch secret db -p '{"stringData":{"a":"hunter2"}}'`, 'kubectl patch secret db'],
  ['kubectl exec -it db -- mysql -phunter2', 'kubectl exec db'],
  ['kubectl set env deploy/web PASSWORD=hunter2', 'kubectl set env deploy/web'],
  ['kubectl cp prod/db:/hunter2 hunter2', 'kubectl cp prod/db:'],
  ['kubectl delete pods --selector=key=hunter2', 'kubectl delete pods --selector='],
  ['kubectl get --raw /healthz?token=hunter2', 'kubectl get --raw /healthz'],
  ['kubectl get pods --unknown hunter2', ''],
  ['echo hunter2 | kubectl apply -f -', ''],
  ['hunter2', ''],
])('a link reduces %j to %j', (command, expected) => {
  expect(redactRequest(command)).toBe(expected);
});

test.each([
  ['create', '/api/v1/namespaces/a/pods/db/exec?command=hunter2', { name: 'db', uid: 'hunter2' }],
  ['get', '/api/v1/namespaces/a/pods/db/proxy/hunter2', { name: 'db' }],
  ['create', '/api/v1/namespaces/a/secrets', { name: 'hunter2' }],
  ['list', '/api/v1/secrets?fieldSelector=metadata.name%3Ddb&labelSelector=hunter2', { name: 'db' }],
  ['get', '/healthz?token=hunter2', undefined],
])(
  'a link keeps the decision about an event that has %s %s, but nothing else',
  (verb, requestURI, objectRef) => {
    const user = { username: 'jane', groups: ['dev'] };
    const head = { kind: 'Event', auditID: '1', level: 'Metadata', stage: 'ResponseComplete' };
    const event = JSON.stringify({ ...head, verb, requestURI, user, objectRef });
    const policy = readPolicy('apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata}]\n');
    const decide = (request: string) =>
      renderDecisionView(policy, { request, user: '', groups: '' }).decision;
    expect(redactRequest(event)).not.toContain('hunter2');
    expect(decide(redactRequest(event))).toContain('user=jane');
    expect(decide(redactRequest(event))).toBe(decide(event));
  },
);
