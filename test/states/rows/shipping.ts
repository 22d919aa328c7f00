import { eventually } from '../../support/eventually.ts';
import { machines } from '../../support/kinds.ts';
import { defineRows } from '../define-rows.ts';
import { setUpRolledOut, setUpRollingOut } from '../rollouts.ts';
import type { World } from '../world.ts';

const KUBEADM = 'KubeadmControlPlane';
const locateMachine = ({ name, namespace }: World) => machines(namespace, `${name}-m0`);

async function reportDrain(w: World, status: string, message: string): Promise<void> {
  const { status: before } = await w.api.get(locateMachine(w));
  const time = new Date().toISOString().replace(/\.\d+/, '');
  const others = (before?.conditions as { type: string }[]).filter(({ type }) => type !== 'Deleting');
  await w.api.patchStatus(locateMachine(w), {
    deletion: { nodeDrainStartTime: time },
    conditions: [
      ...others,
      { type: 'Deleting', status, reason: 'DrainingNode', message, lastTransitionTime: time },
    ],
  });
}

export const shippingRows = defineRows({ group: 'The nodes are not replaced' }, [
  {
    id: 'not-shipped',
    given: 'The Cluster has opted in to shipping, but its namespace has no ClusterResourceSet.',
    async arrange(w) {
      await setUpRolledOut(w, KUBEADM);
      await w.api.mergePatch(w.paths.cluster, {
        metadata: { labels: { 'auditpolicy.dev/shipping': 'enabled' } },
      });
    },
    act: (w) => w.editPolicy(),
    condition: { status: 'False', reason: 'LogNotShipped' },
    message: 'Revision <hash> waits, because the update would delete the audit logs on the nodes. …',
    requeue: 'within 1m',
  },
  {
    id: 'guard-expired',
    given: "A guard has held a Machine's drain until the Machine's drain timeout.",
    async arrange(w) {
      await setUpRollingOut(w, KUBEADM);
      await w.api.mergePatch(locateMachine(w), {
        metadata: { finalizers: ['example.com/drain'] },
        spec: { deletion: { nodeDrainTimeoutSeconds: 120 } },
      });
      await w.api.delete(locateMachine(w));
      await reportDrain(
        w,
        'True',
        '* Pod audit-log-shipping/audit-log-guard-a-b: deletionTimestamp set, but still not removed from the Node',
      );
      await w.advanceMinutes(1);
      await eventually(async () => expect((await w.condition())?.message).toContain('blocks the drain'));
    },
    async act(w) {
      await w.advanceMinutes(2);
      await reportDrain(w, 'False', '');
      await w.touch();
    },
    condition: { status: 'Unknown', reason: 'RollingOut' },
    message: 'Policy "guard-expired-policy" (revision <deployed>) is delivered. …',
    writes: ['patch ConfigMap', 'status'],
    events: ['Warning GuardExpired'],
    requeue: 'within 1m',
  },
]);
