import { isObject, getNumber, getString, type JsonObject } from '../../api/json.ts';
import { errorFromStatus, KubeError } from './errors.ts';
import { acceptMetadata, createPageReader, type ListScope } from './list-page.ts';
import { collectionPath } from './resources.ts';
import type { Resource } from '../../api/kinds.ts';
import type { Transport } from './transport.ts';
import type { ListWatcher, WatchRequest } from '../runtime/list-watcher.ts';

/** Creates the ListWatcher for one collection. Both of its methods reject with `KubeError`. */
export function createListWatcher(transport: Transport, resource: Resource, scope: ListScope): ListWatcher {
  const path = collectionPath(resource, scope.namespace);
  const format = scope.isMetadataOnly && { accept: acceptMetadata('PartialObjectMetadata') };
  return {
    // The reflector handles retries and back-off itself.
    list: createPageReader(transport, resource, scope, { isRetried: false }),

    watch(request: WatchRequest): Promise<void> {
      const { signal, onBytes, onOpen, resourceVersion, sendInitialEvents, timeoutSeconds } = request;
      const query = {
        labelSelector: scope.labelSelector,
        fieldSelector: scope.fieldSelector,
        watch: true,
        allowWatchBookmarks: true,
        timeoutSeconds,
        resourceVersion,
        ...(sendInitialEvents ? { sendInitialEvents, resourceVersionMatch: 'NotOlderThan' } : {}),
      };
      const onLine = (line: string): void => handleLine(line, request);
      return transport.stream({ path, query, signal, onOpen, onBytes, onLine, ...format });
    },
  };
}

function handleLine(line: string, request: WatchRequest): void {
  const event = parseLine(line);
  const { type, object } = event;
  // A server that fails after responding with 200 may send a bare Status instead of an ERROR event.
  const status = type === 'ERROR' ? object : event;
  if (getString(status, 'kind') === 'Status') throw errorFromStatus(getNumber(status, 'code') ?? 500, status);
  if (typeof type === 'string') {
    request.onEvent(type, object);
    return;
  }
  throw new KubeError({ code: 'InvalidResponse', message: 'watch: received a line that is not an event' });
}

function parseLine(line: string): JsonObject {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch (error) {
    throw new KubeError({
      code: 'InvalidResponse',
      message: 'watch: received a line that is not JSON',
      cause: error,
    });
  }
  return isObject(value) ? value : {};
}
