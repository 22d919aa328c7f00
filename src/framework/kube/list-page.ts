import { at, getString } from '../../api/json.ts';
import { isKubeError, KubeError } from './errors.ts';
import { collectionPath } from './resources.ts';
import type { Resource } from '../../api/kinds.ts';
import type { KubeRequest, Transport } from './transport.ts';
import type { ListPage, ListRequest } from '../runtime/list-watcher.ts';

export interface ListScope {
  /** If unset, all namespaces are listed. */
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  /** If true, the API server sends only the metadata of each object. */
  readonly isMetadataOnly?: true | undefined;
}

/** Returns the Accept header for https://kubernetes.io/docs/reference/using-api/api-concepts/#metadata-only-fetches */
export function acceptMetadata(kind: 'PartialObjectMetadata' | 'PartialObjectMetadataList'): string {
  return `application/json;as=${kind};g=meta.k8s.io;v=v1`;
}

export type ReadPage = (
  request: Omit<ListRequest, 'signal'> & Pick<KubeRequest, 'signal'>,
) => Promise<ListPage>;

/** A typical page of 500 objects is 5 MB, but oversized objects from other clients can inflate a page to 750 MB. */
const MAX_PAGE_BYTES = 16 * 2 ** 20;
// A busy API server can take a long time to return 500 large objects.
const TIMEOUT_MS = 120_000;

/** Creates a page reader for one collection. If a page exceeds the size limit, the reader retries with fewer items per page. */
export function createPageReader(
  transport: Transport,
  resource: Resource,
  { namespace, labelSelector, fieldSelector, isMetadataOnly }: ListScope,
  { isRetried }: Pick<KubeRequest, 'isRetried'> = {},
): ReadPage {
  const path = collectionPath(resource, namespace);
  const format = isMetadataOnly && { accept: acceptMetadata('PartialObjectMetadataList') };
  let maxItems = Infinity;
  return async ({ limit: requested, continueToken, signal }) => {
    if (continueToken === undefined) maxItems = requested;
    for (;;) {
      const limit = Math.min(requested, maxItems);
      const query = { labelSelector, fieldSelector, continue: continueToken, limit };
      const limits = { maxBytes: MAX_PAGE_BYTES, timeoutMs: TIMEOUT_MS, isRetried, ...format };
      try {
        const { body } = await transport.request({ method: 'GET', path, query, signal, ...limits });
        return parsePage(body);
      } catch (error) {
        if (limit === 1 || !isKubeError(error, 'TooLarge')) throw error;
        maxItems = Math.ceil(limit / 8);
      }
    }
  };
}

function parsePage(body: unknown): ListPage {
  const items = at(body, 'items') ?? [];
  const resourceVersion = getString(body, 'metadata', 'resourceVersion');
  const token = getString(body, 'metadata', 'continue');
  if (resourceVersion === undefined || !Array.isArray(items))
    throw new KubeError({
      code: 'InvalidResponse',
      message: 'API server: the response to a list request is not a list',
    });
  return { items, resourceVersion, continueToken: token === '' ? undefined : token };
}
