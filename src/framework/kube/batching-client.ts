import { setImmediate } from 'node:timers/promises';
import { getString } from '../../api/json.ts';
import type { Resource } from '../../api/kinds.ts';
import { KubeClient, type Labels } from './client.ts';
import { errorFromStatus, isKubeError } from './errors.ts';
import { listAll } from './list-all.ts';
import type { ListScope } from './list-page.ts';
import { collectionPath, type ObjectName } from './resources.ts';

/** Selects objects of one namespace by the values of some of their metadata fields. */
interface Query {
  namespace: string | undefined;
  values: readonly string[];
}

/** The queries for one kind that were made in one turn of the event loop, by key. */
interface Batch {
  queries: Map<string, Query>;
  /** The objects of each query, or undefined if each query needs its own request. */
  listed: Promise<Map<string, unknown[]> | undefined>;
  requests: Map<string, Promise<unknown[]>>;
}

/**
 * Answers many simultaneous reads of one kind with one list, as https://github.com/graphql/dataloader does. Nothing is cached, so no answer
 * is older than its read. If the list fails, as it does for a user who may read only some namespaces, each read is sent on its own. Reads
 * cannot be aborted, because they share their requests.
 */
export class BatchingClient extends KubeClient {
  readonly #batches = new Map<string, Batch>();
  readonly #isListCheaper: (reads: number) => boolean;

  constructor({ fieldManager, transport }: KubeClient, isListCheaper: (reads: number) => boolean) {
    super({ fieldManager, transport });
    this.#isListCheaper = isListCheaper;
  }

  override async get(resource: Resource, { name, namespace }: ObjectName): Promise<unknown> {
    const [found] = await this.#read(resource, undefined, { namespace, values: [name] }, async () => [
      await super.get(resource, { name, namespace }),
    ]);
    if (found !== undefined) return found;
    throw errorFromStatus(404, {
      kind: 'Status',
      reason: 'NotFound',
      message: `${resource.plural} "${name}" not found`,
    });
  }

  override listByLabels(resource: Resource, namespace: string, labels: Labels): Promise<unknown[]> {
    const values = Object.values(labels).filter((value) => value !== undefined);
    return this.#read(resource, labels, { namespace, values }, () =>
      super.listByLabels(resource, namespace, labels),
    );
  }

  /** @param labels undefined if the query selects by name */
  async #read(
    resource: Resource,
    labels: Labels | undefined,
    query: Query,
    request: () => Promise<unknown[]>,
  ): Promise<unknown[]> {
    const { listed, queries, requests } = this.#joinBatch(resource, labels);
    const key = toKey(query);
    queries.set(key, query);
    const objects = await listed;
    if (objects !== undefined) return objects.get(key) ?? [];
    return requests.getOrInsertComputed(key, request);
  }

  #joinBatch(resource: Resource, labels: Labels | undefined): Batch {
    const labelSelector = labels && Object.keys(labels).join();
    const fields = labels
      ? Object.entries(labels).flatMap(([label, value]) => (value === undefined ? [] : [['labels', label]]))
      : [['name']];
    const id = JSON.stringify([collectionPath(resource), labelSelector, fields]);
    const open = this.#batches.get(id);
    if (open !== undefined) return open;
    const queries = new Map<string, Query>();
    const listed = setImmediate().then(() => {
      this.#batches.delete(id);
      if (!this.#isListCheaper(queries.size)) return undefined;
      return this.#list(resource, chooseScope([...queries.values()], labelSelector), fields, queries);
    });
    const batch = { listed, queries, requests: new Map() };
    this.#batches.set(id, batch);
    return batch;
  }

  /** Keeps only the objects that were asked for, because a collection such as all ConfigMaps can be large. */
  async #list(
    resource: Resource,
    scope: ListScope,
    fields: readonly string[][],
    queries: Batch['queries'],
  ): Batch['listed'] {
    try {
      const found = await listAll(this, resource, scope, (raw) => {
        const values = fields.map((path) => getString(raw, 'metadata', ...path) ?? '');
        const key = toKey({ namespace: getString(raw, 'metadata', 'namespace'), values });
        return queries.has(key) ? [{ key, raw }] : [];
      });
      const groups = Map.groupBy(found.flat(), ({ key }) => key);
      return new Map([...groups].map(([key, group]) => [key, group.map(({ raw }) => raw)]));
    } catch (error) {
      // If the kind is not served, every read would get the same answer.
      if (!isKubeError(error) || error.code === 'NotFound') throw error;
      return undefined;
    }
  }
}

function toKey({ namespace = '', values }: Query): string {
  return [namespace, ...values].join('/');
}

/** Returns the smallest list that answers all queries. */
function chooseScope(queries: readonly Query[], labelSelector: string | undefined): ListScope {
  const findShared = (values: readonly (string | undefined)[]) =>
    new Set(values).size === 1 ? values[0] : undefined;
  const namespace = findShared(queries.map((query) => query.namespace));
  if (labelSelector !== undefined) return { namespace, labelSelector };
  const name = findShared(queries.map(({ values }) => values[0]));
  return { namespace, fieldSelector: name && `metadata.name=${name}` };
}
