import { FIELD_MANAGER } from '../../../api/names.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import type { Layout } from '../../fleet/print/notes.ts';
import type { OperatorDeployment } from '../../fleet/read/operator-deployment.ts';
import {
  DEFAULT_OPERATOR_NAMESPACE,
  findLabelledOperators,
  findOperator,
  locateOperator,
  type OperatorLocation,
  type OperatorOptions,
} from '../../fleet/read/operator.ts';
import type { Session } from '../../fleet/read/session.ts';
import { formatParagraphs } from '../../output/paragraphs.ts';
import { CROSS } from '../../output/terminal.ts';

/** Leaves time for a restart, or for a hand-over between replicas. */
const MAX_LEASE_AGE_SECONDS = 60;
const MIN_READ_INTERVAL_MS = 20_000;

/** Returns a function that finds the operators, and tells whether they are known to be down. That function prints each change of the latter. */
export function createOperatorProbe(
  session: Session,
  options: Pick<OperatorOptions, 'operatorNamespace'>,
  print: (text: string) => void,
): () => Promise<Pick<Layout, 'isOperatorDown' | 'operators'>> {
  const location = locateOperator({ ...options, operatorName: FIELD_MANAGER });
  let readAtMs = -Infinity;
  let isOperatorDown = false;
  let operators: OperatorDeployment[] = [];
  return async () => {
    if (session.clock.monotonic() - readAtMs < MIN_READ_INTERVAL_MS) return { isOperatorDown, operators };
    readAtMs = session.clock.monotonic();
    try {
      operators = await findLabelledOperators(session);
      const lease = await findAbandonedLease(session, operators.length > 0 ? operators : [location]);
      if (lease && !isOperatorDown) print(formatOutage(lease));
      if (!lease && isOperatorDown) print("The operator's Lease is no longer expired.\n");
      isOperatorDown = lease !== undefined;
    } catch (error) {
      // The clusters can be shown without the Lease.
      if (!isKubeError(error)) throw error;
    }
    return { isOperatorDown, operators };
  };
}

/**
 * A missing Lease proves nothing, because leader election may be off, or the user may not read the Lease. An expired Lease counts only
 * where the operator is installed, because an uninstallation leaves its Lease behind.
 */
async function findAbandonedLease(
  session: Session,
  locations: readonly OperatorLocation[],
): Promise<OperatorLocation | undefined> {
  let abandoned: OperatorLocation | undefined;
  for (const { name, namespace } of locations) {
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
