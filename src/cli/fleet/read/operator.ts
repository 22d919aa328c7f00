import { Option, type Command } from 'commander';
import { getNumber, getString } from '../../../api/json.ts';
import { DEPLOYMENTS, LEASES, type Resource } from '../../../api/kinds.ts';
import { FIELD_MANAGER } from '../../../api/names.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { listAll } from '../../../framework/kube/list-all.ts';
import { parseNamespace } from '../../input/options.ts';
import { withMinimums } from './minimums.ts';
import { readDeployment, type OperatorDeployment } from './operator-deployment.ts';
import type { Session } from './session.ts';

export interface OperatorOptions {
  operatorName: string;
  operatorNamespace?: string;
}

export interface OperatorLocation {
  namespace: string;
  name: string;
}

export const DEFAULT_OPERATOR_NAMESPACE = 'audit-policy-system';

/** @param ownNamespace the namespace of the ServiceAccount that runs this command */
export function locateOperator(
  { operatorName, operatorNamespace }: OperatorOptions,
  ownNamespace?: string,
): OperatorLocation {
  return { name: operatorName, namespace: operatorNamespace ?? ownNamespace ?? DEFAULT_OPERATOR_NAMESPACE };
}

export function addOperatorOptions(command: Command): Command {
  return command
    .option(
      '--operator-name <name>',
      'find the operator by this name of its Deployment, Lease and ServiceAccount',
      FIELD_MANAGER,
    )
    .addOption(createOperatorNamespaceOption('find the operator'));
}

export function createOperatorNamespaceOption(purpose: string): Option {
  return new Option(
    '--operator-namespace <name>',
    `${purpose} in this namespace (default: ${DEFAULT_OPERATOR_NAMESPACE})`,
  ).argParser(parseNamespace);
}

/** The operator's leader election Lease. */
export interface OperatorLease {
  namespace: string;
  /** Empty if the Lease was released. */
  holder: string;
  /** True if the Lease has a holder and has not expired. */
  isHeld: boolean;
  /** Seconds since the last renewal, or undefined if the Lease was never renewed. */
  ageSeconds: number | undefined;
}

/** The operator's Leases and Deployments. If the user cannot list them cluster-wide, they come from a single namespace. */
export interface OperatorObjects {
  leases: readonly OperatorLease[];
  deployments: readonly OperatorDeployment[];
  /** The API server's error message for each kind that could not be read. */
  unreadable: readonly string[];
}

/** Finds the operator's Leases and Deployments by name. @throws KubeError for any error other than Forbidden */
export async function findOperator(session: Session, location: OperatorLocation): Promise<OperatorObjects> {
  const now = session.clock.now();
  const unreadable: string[] = [];
  const read = async <T>(kind: Resource, project: (raw: unknown) => T): Promise<T[]> => {
    try {
      return await findByName(session, kind, location, project);
    } catch (error) {
      if (!isKubeError(error, 'Forbidden')) throw error;
      unreadable.push(error.message);
      return [];
    }
  };
  const [leases, deployments] = await Promise.all([
    read(LEASES, (raw) => readLease(raw, now)),
    read(DEPLOYMENTS, readDeployment),
  ]);
  // The Lease stays behind when leader election is turned off.
  const isLeftBehind = ({ isHeld, namespace }: OperatorLease) =>
    !isHeld &&
    deployments.some((each) => each.namespace === namespace && each.available > 0 && !each.electsLeader);
  return { leases: leases.filter((lease) => !isLeftBehind(lease)), deployments, unreadable };
}

/** Both the Helm chart and the manifests in config/ put these labels on the Deployment, regardless of the release name. */
const LABELS = `app.kubernetes.io/name=${FIELD_MANAGER},app.kubernetes.io/component=manager`;

/** Finds operator Deployments by label. Returns an empty list if listing is forbidden. @throws KubeError for any other error */
export async function findLabelledOperators({ client }: Session): Promise<OperatorDeployment[]> {
  try {
    return await listAll(client, DEPLOYMENTS, { labelSelector: LABELS }, readDeployment);
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    return [];
  }
}

/** Finds operator Deployments by label, or else in the default place. Returns an empty list if the user may read neither. */
export async function findReadableOperators(session: Session): Promise<OperatorDeployment[]> {
  const operators = await findReadableDeployments(session);
  return Promise.all(operators.map((operator) => withMinimums(session.client, operator)));
}

export async function findReadableDeployments(session: Session): Promise<OperatorDeployment[]> {
  const labelled = await findLabelledOperators(session);
  if (labelled.length > 0) return labelled;
  try {
    return [
      readDeployment(await session.client.get(DEPLOYMENTS, locateOperator({ operatorName: FIELD_MANAGER }))),
    ];
  } catch (error) {
    if (!isKubeError(error, 'Forbidden', 'NotFound')) throw error;
    return [];
  }
}

async function findByName<T>(
  { client }: Session,
  kind: Resource,
  location: OperatorLocation,
  project: (raw: unknown) => T,
): Promise<T[]> {
  try {
    return await listAll(client, kind, { fieldSelector: `metadata.name=${location.name}` }, project);
  } catch (error) {
    if (!isKubeError(error, 'Forbidden')) throw error;
    const found = await client.find(kind, location);
    return found === undefined ? [] : [project(found)];
  }
}

function readLease(raw: unknown, nowMs: number): OperatorLease {
  const holder = getString(raw, 'spec', 'holderIdentity') ?? '';
  const renewed = Date.parse(getString(raw, 'spec', 'renewTime') ?? '');
  const seconds = getNumber(raw, 'spec', 'leaseDurationSeconds') ?? 0;
  return {
    namespace: getString(raw, 'metadata', 'namespace') ?? '',
    holder,
    isHeld: holder !== '' && renewed + seconds * 1000 > nowMs,
    ageSeconds: Number.isNaN(renewed) ? undefined : Math.max(0, Math.round((nowMs - renewed) / 1000)),
  };
}
