import { isKubeError } from './errors.ts';
import { createPageReader, type ListScope } from './list-page.ts';
import type { Resource } from '../../api/kinds.ts';

const PAGE_SIZE = 500;

interface Lister {
  transport: Parameters<typeof createPageReader>[0];
}

/**
 * Lists a whole collection page by page, keeping only the result of `project` for each object.
 * @throws KubeError such as NotFound if the kind is not served
 */
export async function listAll<T>(
  client: Lister,
  resource: Resource,
  scope: ListScope,
  project: (raw: unknown) => T,
  options: { signal?: AbortSignal | undefined } = {},
): Promise<T[]> {
  try {
    return await readPages(client, resource, scope, project, options);
  } catch (error) {
    // The continue token expired because etcd compacted its revision. Restart the list once.
    if (!isKubeError(error, 'Gone')) throw error;
    return await readPages(client, resource, scope, project, options);
  }
}

async function readPages<T>(
  { transport }: Lister,
  resource: Resource,
  scope: ListScope,
  project: (raw: unknown) => T,
  { signal }: { signal?: AbortSignal | undefined },
): Promise<T[]> {
  const items: T[] = [];
  const readPage = createPageReader(transport, resource, scope);
  let continueToken: string | undefined;
  do {
    const page = await readPage({ limit: PAGE_SIZE, continueToken, signal });
    for (const raw of page.items) items.push(project(raw));
    continueToken = page.continueToken;
  } while (continueToken !== undefined);
  return items;
}
