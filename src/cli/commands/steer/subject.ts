import { InvalidArgumentError, type Command } from 'commander';
import type { Resource } from '../../../api/kinds.ts';
import { K0RDENT_API_VERSION } from '../../../api/names.ts';
import { KubeClient } from '../../../framework/kube/client.ts';
import {
  getAnnotation,
  readObjectMeta,
  type ObjectMeta,
} from '../../../operator/plan/objects/object-meta.ts';
import { readFleet, type Fleet } from '../../fleet/read-fleet.ts';
import { addConnectionOptions, withSession, type ConnectionOptions } from '../../fleet/session.ts';
import { parseNamespace, parseObjectName } from '../../input/options.ts';
import { UsageError, type Io } from '../../io.ts';
import { findAnnotationOwner } from './gitops.ts';

export interface SubjectOptions extends ConnectionOptions {
  namespace?: string;
}

/** The policy or cluster that a command changes, and the fleet of its namespace. */
export interface Subject extends ObjectMeta {
  resource: Resource;
  raw: unknown;
  /** The kind and name, which begin a message. */
  title: string;
  fleet: Fleet;
}

export function addSubject(command: Command, argument: 'policy' | 'cluster', description: string): Command {
  return addConnectionOptions(
    command
      .argument(`<${argument}>`, description, parseObjectName)
      .option(
        '-n, --namespace <name>',
        `find the ${argument} in this namespace (default: the namespace of the context)`,
        parseNamespace,
      ),
  );
}

export function parseHash(text: string): string {
  if (!/^[0-9a-f]{8}$/.test(text))
    throw new InvalidArgumentError('Must be the 8 characters of a hash, such as 61d03756.');
  return text;
}

/** Reads an object and its fleet, and runs `work` on them. @throws UsageError if the object does not exist */
export function withSubject(
  resource: Resource,
  name: string,
  options: SubjectOptions,
  io: Io,
  work: (subject: Subject) => Promise<void>,
): Promise<void> {
  return withSession(options, io, async (session) => {
    const namespace = options.namespace ?? session.namespace;
    const title = `${resource.kind} "${name}"`;
    const raw = await session.client.find(resource, { namespace, name });
    if (raw === undefined)
      throw new UsageError(
        `${title}: not found in namespace "${namespace}". Check the name, -n and --context.`,
      );
    const fleet = await readFleet(session, { namespace, isReadOnly: true });
    await work({ ...readObjectMeta(raw), resource, raw, title, fleet });
  });
}

export function createClient({ fleet }: Subject, fieldManager: string): KubeClient {
  return new KubeClient({ transport: fleet.session.client.transport, fieldManager });
}

/**
 * Sets an annotation so that Flux keeps it, or removes the annotation if `value` is null.
 *
 * Flux removes the fields that only kubectl's managers own. Unlike a patch with `FLUX_SAFE_FLAG`, a server-side apply also protects a value
 * that kubectl has already set. Each annotation is its own field manager, as in the command that the webhook suggests.
 * @throws UsageError if Git sets another value
 */
export async function writeAnnotation(
  subject: Subject,
  annotation: string,
  value: string | null,
): Promise<void> {
  const { name, namespace, raw, resource, title, uid } = subject;
  const owner = findAnnotationOwner(raw, annotation);
  if (owner !== undefined) {
    // A second owner would keep the annotation after its removal from Git.
    if (getAnnotation(raw, annotation) === value) return;
    throw new UsageError(
      `${title}: ${owner} sets annotation ${annotation}, and would restore it. ${value === null ? 'Remove it in Git, and then run this command again' : `Set it to ${value} in Git`}.`,
    );
  }
  const client = createClient(subject, annotation);
  const metadata = { name, namespace, uid, annotations: { [annotation]: value } };
  const manifest = { apiVersion: K0RDENT_API_VERSION, kind: resource.kind, metadata };
  await (value === null
    ? client.mergePatch(resource, subject, { metadata })
    : client.apply(resource, subject, manifest, { force: true }));
}

/** Returns a quoted command of this program for the same object. */
export function formatCommand(verb: string, { name, namespace }: ObjectMeta): string {
  return `"kubectl audit-policy ${verb} -n ${namespace} ${name}"`;
}
