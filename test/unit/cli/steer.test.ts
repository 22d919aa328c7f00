import { findAnnotationOwner, findGitOpsOwner } from '../../../src/operator/plan/objects/gitops-owner.ts';
import { findPreviousRevisions } from '../../../src/cli/fleet/state/previous-revision.ts';
import type { Phase } from '../../../src/operator/plan/objects/changes.ts';
import { run } from './run.ts';

test.each<[string, string[], Record<string, string[]>]>([
  ['a finished rollout', ['now/done b/done a/done', 'now/applied b/applied'], { b: ['0', '1'] }],
  ['a failed canary', ['now/failed a/done', 'a/done'], { a: ['0', '1'] }],
  ['a failed fix of a failed edit', ['now/failed b/failed a/done'], { a: ['0'] }],
  ['a superseded rollout', ['now/done c/stuck b/notConsumed a/done'], { a: ['0'] }],
  ['a revision that broke another cluster', ['now/done halted/done a/done'], { a: ['0'] }],
  ['a new cluster', ['now/done', 'now/done a/done'], { a: ['1'] }],
  ['an edit during a rollout', ['now/rolling b/done a/done', 'a/done'], { b: ['0'] }],
  ['clusters with unrelated histories', ['now/done b/done', 'a/done'], { b: ['0'], a: ['1'] }],
  ['an unfinished revert', ['now/failed a/done b/done a/done', 'b/done a/done'], { a: ['0'], b: ['1'] }],
  ['a removal', ['now/done none/done a/done'], {}],
  ['no clusters', [], {}],
])('the previous revision is found after %s', (_, texts, expected) => {
  const histories = texts.map((text, index) => ({
    cluster: String(index),
    entries: text.split(' ').map((entry) => {
      const [hash = '', phase] = entry.split('/');
      return { hash, phase: phase as Phase };
    }),
  }));
  const previous = findPreviousRevisions(histories, 'now', (hash) => hash === 'halted');
  expect(Object.fromEntries(previous)).toEqual(expected);
});

const FLUX = { 'kustomize.toolkit.fluxcd.io/name': 'app', 'kustomize.toolkit.fluxcd.io/namespace': 'flux' };
const INSTANCE = { 'app.kubernetes.io/instance': 'app' };

test.each<[object, string | undefined]>([
  [{}, undefined],
  [{ labels: FLUX }, 'Flux Kustomization flux/app'],
  [
    { labels: FLUX, annotations: { 'kustomize.toolkit.fluxcd.io/ssa': 'Merge' } },
    'Flux Kustomization flux/app',
  ],
  [{ labels: FLUX, annotations: { 'kustomize.toolkit.fluxcd.io/ssa': 'IfNotPresent' } }, undefined],
  [{ labels: { ...FLUX, 'kustomize.toolkit.fluxcd.io/reconcile': 'disabled' } }, undefined],
  [
    { labels: { 'helm.toolkit.fluxcd.io/name': 'app', 'helm.toolkit.fluxcd.io/namespace': 'flux' } },
    'Flux HelmRelease flux/app',
  ],
  [
    { annotations: { 'argocd.argoproj.io/tracking-id': 'app:group/Kind:fleet/p' } },
    'Argo CD application app',
  ],
  [{ labels: INSTANCE }, undefined],
  [
    { labels: INSTANCE, managedFields: [{ manager: 'argocd-controller', fieldsV1: { 'f:spec': {} } }] },
    'Argo CD application app',
  ],
])('the GitOps owner of %j is %s', (metadata, expected) => {
  expect(findGitOpsOwner({ metadata })).toBe(expected);
});

test.each([
  ['kustomize-controller', 'Flux Kustomization flux/app'],
  ['flux-client-side-apply', undefined],
])('an annotation of the manager %s has the GitOps owner %s', (manager, expected) => {
  const managedFields = [{ manager, fieldsV1: { 'f:metadata': { 'f:annotations': { 'f:a': {} } } } }];
  expect(findAnnotationOwner({ metadata: { labels: FLUX, managedFields } }, 'a')).toBe(expected);
});

test.each([
  ['argocd-controller', 'a', 'Argo CD application app'],
  ['argocd-controller', 'b', undefined],
  ['kubectl-client-side-apply', 'a', undefined],
])(
  'after a client-side apply by %s, annotation %s has the GitOps owner %s',
  (manager, annotation, expected) => {
    const key = 'kubectl.kubernetes.io/last-applied-configuration';
    const annotations = {
      'argocd.argoproj.io/tracking-id': 'app:',
      [key]: '{"metadata":{"annotations":{"a":"b"}}}',
    };
    const managedFields = [
      { manager, fieldsV1: { 'f:metadata': { 'f:annotations': { [`f:${key}`]: {} } } } },
    ];
    expect(findAnnotationOwner({ metadata: { annotations, managedFields } }, annotation)).toBe(expected);
  },
);

test.each([
  ['undo', "missing required argument 'policy'"],
  ['undo p --to none', 'Must be the 8 characters of a hash'],
  ['approve c --hash 61D03756', 'Must be the 8 characters of a hash'],
  ['hold fleet/p', 'Must be the name of an object'],
  ['resume a b', 'too many arguments'],
])('"%s" is a usage error', async (command, message) => {
  expect(await run(command.split(' '))).toMatchObject({
    code: 2,
    err: expect.stringContaining(message) as unknown,
  });
});
