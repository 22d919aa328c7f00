import { formatFleetDiff } from '../../../../src/cli/commands/diff/fleet-output.ts';
import { isDifferent, type FleetDiff } from '../../../../src/cli/commands/diff/fleet.ts';
import type { EditImpact } from '../../../../src/cli/fleet/forecast/forecast.ts';
import type { Commit, Site, View } from './site.ts';

/** Long enough for all three updates. A closed window stays closed for longer. */
const MAX_MINUTES = 60;
const BLOCKED = /^(?:none|blocked)|hold|pause|consent|halt ends|\(next:/;

/** The minute after the commit in which the operator first changed each cluster's revision. */
type Writes = Partial<Record<string, number>>;

/** Previews a commit, applies it, and fails if the operator's writes contradict the printed forecast. */
export async function expectTrueForecast(
  site: Site,
  commit: Commit,
  view: View = {},
): Promise<{ text: string; writes: Writes }> {
  const { model } = site;
  const diff = await site.diff(commit, view);
  const text = formatFleetDiff(diff);
  const writes: Writes = {};
  const start = model.now;
  model.onValues = ({ name }) => (writes[name] ??= model.now - start);
  await site.apply(commit);
  while (model.now < start + MAX_MINUTES && Object.keys(writes).length < model.clusters.size) {
    await site.pass(1);
    // After a fix, the user deletes the node that the earlier revision broke.
    for (const cluster of model.clusters.values()) {
      const { deadNode, name, values } = cluster;
      if (
        deadNode === undefined ||
        (writes[name] ?? Infinity) + 2 > model.now - start ||
        model.getFault(values) !== 'none'
      )
        continue;
      cluster.removeEtcdMember(deadNode.name);
      cluster.deleteNode(deadNode.name);
    }
  }
  const faults = [...model.clusters.values()]
    // A commit that changes only one ClusterDeployment says nothing about the other clusters.
    .filter(({ name }) => ['rules', 'policy', name].some((key) => key in commit))
    .filter(({ namespace }) => namespace === (view.namespace ?? namespace))
    .flatMap(({ name }) => listFaults(name, diff, text, writes).map((fault) => `${name} ${fault}`));
  if (faults.length > 0)
    throw new Error(
      `${faults.join('; ')}. Writes: ${JSON.stringify(writes)}\n${text.replace(/^[^]*?(?=^Policy )/m, '')}`,
    );
  return { text, writes };
}

function listFaults(name: string, diff: FleetDiff, text: string, writes: Writes): string[] {
  const readRow = (cluster: string) =>
    new RegExp(`^  (?:\\w+/)?${cluster} +\\S+ +\\S+ +(.*)`, 'm').exec(text)?.[1] ?? 'none';
  const [said, minute = Infinity] = [readRow(name), writes[name]];
  const own = diff.clusters.find((cluster) => cluster.name === name);
  const isWritten = minute < Infinity;
  if (own === undefined || BLOCKED.test(said)) return isWritten ? [`was written despite "${said}"`] : [];
  const earlier = diff.clusters
    .filter(({ schedule }) => (schedule.wave ?? Infinity) < (own.schedule.wave ?? -Infinity))
    .filter(({ namespace }) => namespace === own.namespace || !text.includes('--rollout-scope=namespace'));
  const getSoakMinutes = ({ schedule }: EditImpact) => (schedule.soakSeconds ?? 0) / 60;
  const isTooEarly = earlier.some(
    (other) =>
      readRow(other.name).startsWith('in its') &&
      minute <= (writes[other.name] ?? MAX_MINUTES) + getSoakMinutes(other),
  );
  const mayWait = earlier.some(
    (other) =>
      getSoakMinutes(other) >= MAX_MINUTES || (other.inPlace !== other.wanted && !(other.name in writes)),
  );
  return [
    isWritten && !isDifferent(diff) && 'was written after exit code 0',
    said.startsWith('immediately') && minute > 1 && 'had to wait',
    /^(?:waits|after)/.test(said) && minute === 0 && 'did not wait',
    isTooEarly && 'did not wait for an earlier wave and its soak time',
    !isWritten && !mayWait && !said.startsWith('waits') && 'was never written',
  ].filter((fault) => typeof fault === 'string');
}
