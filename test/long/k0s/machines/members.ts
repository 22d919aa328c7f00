import { parseMembers } from '../../machines/etcd.ts';
import type { AnySite } from '../../machines/site.ts';

/** Unlike `k0s etcd member-list`, etcdctl shows which members vote. */
const LIST = `cd /var/lib/k0s/pki; pgrep -x etcd >/dev/null
etcdctl --endpoints=https://127.0.0.1:2379 --cacert=etcd/ca.crt --cert=apiserver-etcd-client.crt --key=apiserver-etcd-client.key member list`;

/** Returns the member list of the oldest node whose etcd responds. */
export async function readMemberList(site: AnySite): Promise<string> {
  const errors = [];
  for (const { node } of site.provider.hosts.values())
    try {
      return await node.run(LIST);
    } catch (error) {
      errors.push(error);
    }
  throw new AggregateError(errors, 'no etcd member responds');
}

export async function countVoters(site: AnySite): Promise<number> {
  return parseMembers(await readMemberList(site)).filter(({ isLearner }) => !isLearner).length;
}

/** Records each change in the number of voting members. */
export function recordVoters(site: AnySite): Disposable {
  let previous = 0;
  const sample = async (): Promise<void> => {
    const count = await countVoters(site).catch(() => previous);
    if (count !== previous) site.record(`  voting members: ${count}`);
    previous = count;
  };
  return setInterval(() => void sample(), 3000);
}
