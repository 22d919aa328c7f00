// Production stores a revision while it waits for staging. That must not make the revision count as delivered there.
import { readStoredRevision } from '../../../../../src/operator/plan/objects/revision.ts';
import { ClusterStore } from '../../../../../src/operator/controllers/cluster-store.ts';
import { explainKnownRevision } from '../../../../../src/operator/webhook/known-revisions.ts';
import { Site } from './site.ts';

function isRevertFor({ hash, model }: Site, namespace: string): boolean {
  const cache = new ClusterStore();
  for (const [path, object] of model.api.objects)
    if (path.includes('/controllerrevisions/')) cache.revisions.upsert(readStoredRevision(object));
  const sha256 = cache.listStoredRevisions(namespace).find((each) => each.startsWith(hash));
  if (sha256 === undefined) throw new Error(`${namespace} has not stored the revision`);
  return (
    explainKnownRevision(
      cache,
      { namespace, name: 'p' },
      { sha256, previousSha256: '', isManagedByKcm: false },
    ) !== undefined
  );
}

test.each([
  [false, true],
  [true, false],
])(
  'if the acceptance of a gap is withdrawn during the test in staging: %s, production gets the gap: %s',
  (isWithdrawn, isDelivered) => {
    let denied = '';
    const judge = ({ hash }: { hash: string }) =>
      hash === denied ? { state: 'denied' as const, message: 'a gap' } : { state: 'admitted' as const };
    return Site.start({ soak: '30m', settings: { judge } }, async (s) => {
      s.edit();
      await s.pass(25);
      expect([s.updated, isRevertFor(s, 'stage'), isRevertFor(s, 'prod')]).toEqual([
        ['staging'],
        true,
        false,
      ]);
      if (isWithdrawn) denied = s.hash;
      await s.pass(120);
      expect([s.hasStarted, isRevertFor(s, 'prod')]).toEqual([isDelivered, isDelivered]);
    });
  },
);
