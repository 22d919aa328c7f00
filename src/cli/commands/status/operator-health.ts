import { FIELD_MANAGER } from '../../../api/names.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import {
  DEFAULT_OPERATOR_NAMESPACE,
  findLabelledOperators,
  findOperator,
  locateOperator,
  type OperatorLocation,
  type OperatorOptions,
} from '../../fleet/operator.ts';
import type { Session } from '../../fleet/session.ts';
import { formatParagraphs } from '../../output/paragraphs.ts';
import { CROSS } from '../../output/terminal.ts';

/** Leaves time for a restart, or for a hand-over between replicas. */
const MAX_LEASE_AGE_SECONDS = 60;
const MIN_READ_INTERVAL_MS = 20_000;

/** Returns a function that tells whether the operator is known to be down. That function prints each change of its answer. */
export function createOperatorProbe(
  session: Session,
  options: Pick<OperatorOptions, 'operatorNamespace'>,
  print: (text: string) => void,
): () => Promise<boolean> {
  const location = locateOperator({ ...options, operatorName: FIELD_MANAGER });
  let readAtMs = -Infinity;
  let isDown = false;
  return async () => {
    if (session.clock.monotonic() - readAtMs < MIN_READ_INTERVAL_MS) return isDown;
    readAtMs = session.clock.monotonic();
    try {
      const lease = await findAbandonedLease(session, location);
      if (lease && !isDown) print(formatOutage(lease));
      if (!lease && isDown) print("The operator's Lease is no longer expired.\n");
      isDown = lease !== undefined;
    } catch (error) {
      // The clusters can be shown without the Lease.
      if (!isKubeError(error)) throw error;
    }
    return isDown;
  };
}

/**
 * A missing Lease proves nothing, because leader election may be off, or the user may not read the Lease. An expired Lease counts only
 * where the operator is installed, because an uninstallation leaves its Lease behind.
 */
async function findAbandonedLease(
  session: Session,
  expected: OperatorLocation,
): Promise<OperatorLocation | undefined> {
  const installed = await findLabelledOperators(session);
  let abandoned: OperatorLocation | undefined;
  for (const { name, namespace } of installed.length > 0 ? installed : [expected]) {
    const { leases } = await findOperator(session, { name, namespace });
    if (leases.some(({ ageSeconds = Infinity, isHeld }) => isHeld || ageSeconds <= MAX_LEASE_AGE_SECONDS))
      return undefined;
    if (leases.some((lease) => lease.namespace === namespace)) abandoned = { name, namespace };
  }
  return abandoned;
}

function formatOutage({ name, namespace }: OperatorLocation): string {
  const flags = [
    name === FIELD_MANAGER ? '' : ` --operator-name ${name}`,
    namespace === DEFAULT_OPERATOR_NAMESPACE ? '' : ` --operator-namespace ${namespace}`,
  ];
  return `${formatParagraphs(`${CROSS} `, [
    'The operator is not running: its Lease has expired. It delivers no edit or revert, and the states below may be out of date. To find the cause, run:',
    { command: `kubectl audit-policy check${flags.join('')}` },
  ])}\n`;
}
