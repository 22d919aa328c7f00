import { warnAboutFlux } from '../../../../src/operator/webhook/flux-annotations.ts';

// test/long/gitops.ts checks these warnings, and runs their command, with the real Flux.

const HOLD = 'auditpolicy.dev/propagation';
const FLUX = 'kustomize.toolkit.fluxcd.io';
const KUBECTL = 'kubectl-annotate';

function policy(managers: string[], annotations = {}, labels: object = { [`${FLUX}/name`]: 'policies' }) {
  const fieldsV1 = { 'f:metadata': { 'f:annotations': { [`f:${HOLD}`]: {} } } };
  const managedFields = managers.map((manager) => ({ manager, fieldsV1 }));
  return {
    kind: 'ClusterAuditPolicy',
    metadata: {
      namespace: 'fleet',
      name: 'p',
      labels,
      annotations: { [HOLD]: 'Hold', ...annotations },
      managedFields,
    },
  };
}

test('an annotation that only kubectl manages gets a warning with a command', () => {
  expect(warnAboutFlux(policy([KUBECTL]), {}, KUBECTL)).toEqual([
    expect.stringMatching(/Flux will remove .* or run: echo .*"Hold"/),
  ]);
});

test.each([
  ['has a second manager', policy([KUBECTL, HOLD])],
  ['was set with the documented flag', policy(['flux-client-side-apply'])],
  ['is on an object that Flux does not apply', policy([KUBECTL], {}, {})],
  ['is on an object that Flux merges', policy([KUBECTL], { [`${FLUX}/ssa`]: 'Merge' })],
  ['is on an object that Flux skips', policy([KUBECTL], { [`${FLUX}/reconcile`]: 'disabled' })],
])('an annotation that %s gets no warning', (_, object) => {
  expect(warnAboutFlux(object, {}, KUBECTL)).toEqual([]);
});

test.each(['Immediate', undefined])(
  'changing a value from Git to %s gets a warning, unless Flux does it',
  (value) => {
    const warn = (manager: string) =>
      warnAboutFlux(policy([], { [HOLD]: value }), policy(['kustomize-controller']), manager);
    expect(warn('flux-client-side-apply')).toEqual([expect.stringContaining('Change it in Git.')]);
    expect(warn('kustomize-controller')).toEqual([]);
  },
);

test('a value with shell syntax never becomes part of a command', () => {
  expect(warnAboutFlux(policy([KUBECTL], { [HOLD]: "'; id #" }), {}, KUBECTL)).toEqual([
    expect.stringMatching(/Set it in Git\.$/),
  ]);
});

test.each([
  ['KCM', undefined],
  ['the operator', 'audit-policy-operator'],
])('an unrelated update by %s gets no warning', (_, manager) => {
  expect(warnAboutFlux(policy([KUBECTL]), policy([KUBECTL]), manager)).toEqual([]);
});
