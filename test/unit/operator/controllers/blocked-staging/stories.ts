import { getList } from '../../../../../src/api/json.ts';
import type { Traits } from '../../../../model/cluster.ts';
import type { Story } from './site.ts';

const INJECTED = { injection: 'no HelmRelease' } as const;
const adopt = (traits: Partial<Traits>): Story => ({
  staging: null,
  after: (s) => s.add('add', 'staging', -1, traits),
});
const UNLABELLED = adopt({ ...INJECTED, labelMinutes: 1e6 });

type Cause = [title: string, reason: string, story: Story];

/** The problems that name no wait of their own. */
export const PROBLEMS: Cause[] = [
  ['has no label', 'HelmReleaseNotFound', UNLABELLED],
  [
    'has a wrong name',
    'HelmReleaseNotFound',
    { before: (s) => ['helmreleases', 'clusters'].forEach((kind) => s.model.api.remove(s.findPath(kind))) },
  ],
  [
    'has two delivery paths',
    'TargetConflict',
    {
      staging: INJECTED,
      before: (s) =>
        s.patch('clusters', {
          metadata: { labels: { 'auditpolicy.dev/delivery': 'annotation' } },
          spec: { topology: { classRef: { name: 'c' } } },
        }),
    },
  ],
  [
    'has a remote HelmRelease',
    'RemoteTargetUnsupported',
    { before: (s) => s.patch('helmreleases', { spec: { kubeConfig: { secretRef: { name: 'x' } } } }) },
  ],
  ['is denied', 'Forbidden', { before: (s) => s.deny() }],
  [
    'and its neighbour are denied',
    'Forbidden',
    { others: { 'staging-2': { wave: -1 } }, before: (s) => s.deny() },
  ],
  [
    'has its reference in Git',
    'FieldConflict',
    {
      before(s) {
        const [entry] = getList(
          s.model.api.objects.get(s.findPath('helmreleases')),
          'metadata',
          'managedFields',
        );
        s.patch('helmreleases', {
          metadata: { managedFields: [{ ...(entry as object), manager: 'kustomize-controller' }] },
        });
      },
    },
  ],
  [
    'has a foreign ConfigMap',
    'NameConflict',
    {
      ...adopt({}),
      before({ model, namespace }) {
        const name = 'staging-audit-policy';
        model.api.put(`/api/v1/namespaces/${namespace}/configmaps/${name}`, {
          metadata: { name, namespace, uid: 'x' },
          data: { a: 'b' },
        });
      },
    },
  ],
  [
    'cannot hold the policy',
    'PolicyUnfit',
    { staging: { hasClass: true }, edit: (s) => s.edit('x'.repeat(8000)) },
  ],
];
