/** The number of requests of one kind, from the API server's own metrics. */
export interface RequestCount {
  /** The API server's name for the verb: LIST, WATCH, GET, POST, PUT, PATCH, APPLY, DELETE ... */
  verb: string;
  resource: string;
  subresource: string;
  /** The HTTP status of the response, or `open` for running watches, which the response counter does not include yet. */
  code: string;
  count: number;
}

const ANSWERED = 'apiserver_request_total';
const UNDER_WAY = 'apiserver_longrunning_requests';
const LABEL = /(\w+)="((?:[^"\\]|\\.)*)"/g;

/** Parses request counts from the /metrics text, skipping non-resource requests. */
export function readRequestCounts(metrics: string): RequestCount[] {
  return metrics
    .split('\n')
    .filter((line) => line.startsWith(`${ANSWERED}{`) || line.startsWith(`${UNDER_WAY}{`))
    .map(readLine)
    .filter(({ resource }) => resource !== '');
}

function readLine(line: string): RequestCount {
  const start = line.indexOf('{');
  const end = line.lastIndexOf('}');
  const labels: Partial<Record<string, string>> = Object.fromEntries(
    [...line.slice(start, end).matchAll(LABEL)].map(([, name = '', value = '']) => [name, value]),
  );
  const { verb = '', resource = '', subresource = '', code = '' } = labels;
  const isOpen = line.startsWith(UNDER_WAY);
  return { verb, resource, subresource, code: isOpen ? 'open' : code, count: Number(line.slice(end + 1)) };
}

/** Returns the requests made between two scrapes. Sums over all labels except the four in RequestCount, and omits zero counts. */
export function diffRequestCounts(
  before: readonly RequestCount[],
  after: readonly RequestCount[],
): RequestCount[] {
  const sums = new Map<string, RequestCount>();
  const add = (counts: readonly RequestCount[], sign: 1 | -1): void => {
    for (const each of counts) {
      const key = [each.resource, each.subresource, each.verb, each.code].join(' ');
      const sum = sums.get(key) ?? { ...each, count: 0 };
      sums.set(key, { ...sum, count: sum.count + sign * each.count });
    }
  };
  add(after, 1);
  add(before, -1);
  return [...sums]
    .filter(([, { count }]) => count !== 0)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, count]) => count);
}

const WRITES = new Set(['POST', 'PUT', 'PATCH', 'APPLY', 'DELETE', 'DELETECOLLECTION']);

export function isWrite({ verb }: RequestCount): boolean {
  return WRITES.has(verb);
}

export function sumRequests(counts: readonly RequestCount[]): number {
  return counts.reduce((sum, { count }) => sum + count, 0);
}

export function isRead({ verb }: Pick<RequestCount, 'verb'>): boolean {
  return verb === 'GET' || verb === 'LIST';
}
