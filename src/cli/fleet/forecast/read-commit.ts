import type { Input } from '../../input/files.ts';
import { readManifests, type Manifests } from '../../input/manifests.ts';
import type { AssumedVersionOption } from '../../input/options.ts';
import { UsageError } from '../../io.ts';
import { readFleet, type Fleet } from '../read/read-fleet.ts';
import type { Session } from '../read/session.ts';
import { LiveObjects } from './live-objects.ts';
import { readDesiredPolicies, type DesiredPolicy } from './overlay.ts';

export interface CommitOptions extends AssumedVersionOption {
  namespace?: string;
  all?: boolean;
  /** With `all`, the namespaces in which a plain policy file edits the policy. */
  namespaces?: readonly string[];
  /** The policies to compare. Empty for all. */
  names: readonly string[];
  /** Compares the policies even if the user cannot read their clusters. */
  isPartial?: boolean;
  /** Set for a built folder. A `part` is included by another kustomization, which may have more objects. */
  folder?: 'whole' | 'part' | undefined;
  /** The files and folders from which the inputs come. */
  paths?: readonly string[];
}

/** The input files, and the fleet that they would be applied to. */
export interface Commit {
  inputs: readonly Input[];
  options: CommitOptions;
  manifests: Manifests;
  /** The selected policies. */
  desired: readonly DesiredPolicy[];
  fleet: Fleet;
  live: LiveObjects;
}

/** Reads the fleet that the input files concern, unless one of their selected policies is invalid. */
export async function readCommit(
  session: Session,
  inputs: readonly Input[],
  options: CommitOptions,
): Promise<Commit | { invalid: DesiredPolicy[] }> {
  const own = options.namespace ?? session.namespace;
  const manifests = readManifests(inputs, own);
  const desired = readDesiredPolicies(inputs, manifests, own, options.names, options.namespaces).filter(
    ({ name }) => isSelected(options, name),
  );
  if (options.all !== true) requireInScope(desired, options.namespace);
  const invalid = desired.filter(({ checked }) => checked.accepted === undefined);
  if (invalid.length > 0) return { invalid };
  const live = new LiveObjects();
  const fleet = await readScope(session, [...desired, ...manifests.deployments.values()], live, options);
  requireInScope(desired, fleet.namespace);
  return { inputs, options, manifests, desired, fleet, live };
}

export function isSelected({ names }: CommitOptions, name: string | undefined): boolean {
  return names.length === 0 || names.includes(name ?? '');
}

/** Without -n and --all, the objects decide which namespaces are read, as in `kubectl diff`. */
async function readScope(
  session: Session,
  objects: readonly { namespace: string }[],
  live: LiveObjects,
  options: CommitOptions,
): Promise<Fleet> {
  const read = (namespace: string | undefined, isPartial = options.isPartial) =>
    readFleet(session, { namespace, isReadOnly: true, isPartial, onObject: live.add });
  if (options.all === true) return read(undefined);
  if (options.namespace !== undefined) return read(options.namespace);
  const namespaces = new Set(objects.map(({ namespace }) => namespace));
  if (namespaces.size === 1) return read([...namespaces][0]);
  const whole = await read(undefined, true);
  // A tenant can compare only one namespace at a time.
  return whole.canObserve ? whole : read(session.namespace);
}

function requireInScope(desired: readonly DesiredPolicy[], namespace: string | undefined): void {
  const outside = desired.find((policy) => namespace !== undefined && policy.namespace !== namespace);
  if (outside === undefined) return;
  throw new UsageError(
    `ClusterAuditPolicy ${outside.key} is not in namespace "${namespace ?? ''}". Use -n ${outside.namespace}, or --all.`,
  );
}
