import { listColumns } from '../../../../../src/cli/commands/status/columns.ts';
import { evaluateClusterState } from '../../../../../src/cli/fleet/state/evaluate-cluster.ts';
import { toRunningRevision } from '../../../../../src/cli/fleet/state/running-revision.ts';
import { parseRolloutEntries } from '../../../../../src/operator/plan/objects/changes.ts';
import { settings, steady } from '../../../operator/plan/fixtures.ts';

const [OLD, NEW] = ['11111111', '22222222'];
const base = evaluateClusterState(steady, settings, false);

test.each([
  ['a confirmed rollout', [`${NEW}/done`], 'verified', NEW],
  ['a confirmed removal', ['none/done', `${OLD}/done`], 'verified', 'none'],
  ['a rollout that only Flux has finished', [`${NEW}/applied`], 'hidden', `${NEW}(unconfirmed)`],
  ["an older operator's record", [`${NEW}/done`], 'observable', `${NEW}(unconfirmed)`],
  ['a rollout in progress', [`${NEW}/rolling`, `${OLD}/done`], 'observable', `${OLD}→${NEW}`],
  ['a failed rollout', [`${NEW}/failed`, `${OLD}/done`], 'observable', `${OLD}→${NEW}`],
  ['a first rollout', [`${NEW}/rolling`], 'observable', `?→${NEW}`],
  ['a revert after a failure', [`${OLD}/rolling`, `${NEW}/failed`, `${OLD}/done`], 'observable', `?→${OLD}`],
  ['a rollout on nodes that cannot be observed', [`${NEW}/rolling`, `${OLD}/applied`], 'hidden', 'unknown'],
  ['a policy that is not consumed', [`${NEW}/notConsumed`], 'observable', 'unknown'],
  ['a cluster that never had a policy', [], 'observable', '-'],
])('shows the RUNNING column for %s', (_, entries, nodes, cell) => {
  const changes = parseRolloutEntries(entries.map((entry) => `${entry}/2026-11-01T11:55:00Z`).join(' '));
  const running = toRunningRevision(changes, {
    isVerified: nodes === 'verified',
    areNodesObservable: nodes !== 'hidden',
  });
  const column = listColumns(false, () => 0).find(({ header }) => header === 'RUNNING');
  expect(column?.cell({ ...base, running })).toBe(cell);
});

test('the default table starts with the cluster name and ends with the state, and -o wide shows more columns', () => {
  const headers = (isWide: boolean) =>
    listColumns(isWide, () => 0)
      .map(({ header }) => header)
      .join();
  expect(headers(false)).toBe('CLUSTER,RUNNING,DESIRED,AGE,STATE');
  expect(headers(true)).toBe('CLUSTER,POLICY,WAVE,RUNNING,DESIRED,DELIVERED,ROLLED OUT,AGE,STATE,STATUS');
});
