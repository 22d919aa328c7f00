import { CAPI_CLUSTER_VERSIONS } from '../../api/kinds.ts';
import { renderMinimum } from '../../report/minimum.ts';
import { tableOf, tableText } from '../fleet/compliance-table.ts';
import { demandsOf, summaryOf } from '../fleet/compliance.ts';
import type { ClusterState } from '../fleet/cluster-state.ts';
import type { Fleet } from '../fleet/read-fleet.ts';
import { readRunning } from '../fleet/running-policy.ts';
import type { Selection, ShowOptions } from '../fleet/show.ts';
import { readMinimums } from '../input/minimum.ts';
import { type Io, UsageError, VERSION } from '../io.ts';
import { requireTarget, writeWhole } from '../output/files.ts';
import { printableLine, toJson } from '../output/terminal.ts';
import { toYaml } from '../output/yaml.ts';

export interface MinimumOptions extends ShowOptions {
  minimum?: string;
  report?: string;
}

/** Prints the table, and returns whether the clusters pass. */
type ShowMinimum = (fleet: Fleet, states: readonly ClusterState[], selection: Selection) => Promise<boolean>;

/**
 * Reads the file of `status --minimum`, so that a mistake is reported before the fleet is read. Undefined without the option.
 * @throws UsageError
 */
export async function prepareMinimum(options: MinimumOptions, io: Io): Promise<ShowMinimum | undefined> {
  const { minimum: path, output, report } = options;
  if (path === undefined && report !== undefined) throw new UsageError('--report needs --minimum.');
  if (path === undefined) return undefined;
  if (output === 'name' || output === 'wide') throw new UsageError(`--minimum has no -o ${output}.`);
  if (report !== undefined) await requireTarget(report, [path]);
  const minimums = await readMinimums(path, io);
  if (minimums.flatMap((minimum) => demandsOf(minimum, [])).length === 0)
    throw new UsageError(`--minimum ${printableLine(path)}: demands nothing. Add a rule above level None.`);
  return async (fleet, states, selection) => {
    const running = await readRunning(fleet, states);
    const demands = minimums.flatMap((minimum) => demandsOf(minimum, running));
    const summary = summaryOf(demands, running.length);
    const table = tableOf(demands, running, scopeText(fleet, selection));
    const clusters = running.map(({ revisions, ...cluster }) => ({
      ...cluster,
      revisions: revisions.map(({ name, hash }) => ({ policy: name, hash })),
    }));
    const whole = { summary, demands, clusters };
    io.out(output === 'json' ? toJson(whole) : output === 'yaml' ? toYaml([whole]) : tableText(table));
    if (report !== undefined) {
      const { address, clock } = fleet.session;
      const about = { program: `audit-policy-operator ${VERSION}`, atMs: clock.now() };
      await writeWhole(report, renderMinimum(table, `Minimum ${path}, management cluster ${address}`, about));
    }
    // As in `status`, a policy that Flux has applied passes where the nodes cannot be seen.
    return summary.result === 'kept' || summary.result === 'unconfirmed';
  };
}

/** Says which clusters were read, so that a part is not taken for the fleet. */
function scopeText({ unreadable }: Fleet, { namespace, selector, names }: Selection): string {
  const limits = [
    namespace !== undefined && `namespace ${namespace}`,
    selector !== undefined && `labels ${selector}`,
    names.length > 0 && `names ${names.join(' ')}`,
    unreadable.includes(CAPI_CLUSTER_VERSIONS[0].plural) && 'those with a ClusterDeployment',
  ].filter((limit) => limit !== false);
  return limits.length === 0 ? '' : printableLine(` (only ${limits.join(', ')})`);
}
