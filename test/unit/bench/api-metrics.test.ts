import {
  isWrite,
  readRequestCounts,
  diffRequestCounts,
  sumRequests,
} from '../../../bench/measure/api-metrics.ts';

const METRICS = `
# HELP apiserver_request_total [STABLE] Counter of apiserver requests
# TYPE apiserver_request_total counter
apiserver_request_total{code="200",component="apiserver",dry_run="",group="",resource="configmaps",scope="resource",subresource="",verb="PATCH",version="v1"} 3
apiserver_request_total{code="200",component="apiserver",dry_run="All",group="",resource="configmaps",scope="resource",subresource="",verb="PATCH",version="v1"} 2
apiserver_request_total{code="200",component="",dry_run="",group="",resource="",scope="",subresource="/metrics",verb="GET",version=""} 9
apiserver_request_total{code="409",component="apiserver",dry_run="",group="g{\\"}",resource="helmreleases",scope="resource",subresource="status",verb="APPLY",version="v2"} 1e+06
apiserver_longrunning_requests{component="apiserver",group="",resource="configmaps",scope="namespace",subresource="",verb="WATCH",version="v1"} 4
apiserver_request_duration_seconds_count{resource="configmaps",verb="PATCH"} 77
`;

describe('readRequestCounts', () => {
  test('readRequestCounts parses completed requests and open watches, whatever characters their labels contain', () => {
    expect(readRequestCounts(METRICS)).toEqual([
      { verb: 'PATCH', resource: 'configmaps', subresource: '', code: '200', count: 3 },
      { verb: 'PATCH', resource: 'configmaps', subresource: '', code: '200', count: 2 },
      { verb: 'APPLY', resource: 'helmreleases', subresource: 'status', code: '409', count: 1_000_000 },
      { verb: 'WATCH', resource: 'configmaps', subresource: '', code: 'open', count: 4 },
    ]);
  });
});

describe('diffRequestCounts', () => {
  const count = (verb: string, count: number) => ({
    verb,
    resource: 'configmaps',
    subresource: '',
    code: '200',
    count,
  });

  test('diffRequestCounts sums counts that differ only in irrelevant labels, and omits unchanged counts', () => {
    const before = [count('PATCH', 3), count('PATCH', 2), count('GET', 5)];
    const after = [count('PATCH', 4), count('PATCH', 6), count('GET', 5), count('POST', 1)];
    expect(diffRequestCounts(before, after)).toEqual([count('PATCH', 5), count('POST', 1)]);
  });

  test('a watch that has ended lowers the number of open watches', () => {
    const open = { ...count('WATCH', 2), code: 'open' };
    expect(diffRequestCounts([open], [{ ...open, count: 1 }])).toEqual([{ ...open, count: -1 }]);
  });
});

test('every mutating verb counts as a write', () => {
  const verbs = ['GET', 'LIST', 'WATCH', 'POST', 'PUT', 'PATCH', 'APPLY', 'DELETE', 'DELETECOLLECTION'];
  const counts = verbs.map((verb) => ({ verb, resource: 'events', subresource: '', code: '200', count: 1 }));
  expect(sumRequests(counts.filter(isWrite))).toBe(6);
});
