import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import { parse } from 'yaml';
import { readPolicySpec } from '../../../../src/policy/content.ts';
import { sha256Hex } from '../../../../src/policy/hash.ts';
import { resourcePath } from '../../../cluster-api/kinds.ts';
import { asArray, asString, dig } from '../../../support/json.ts';
import { secrets } from '../../../support/kinds.ts';
import { OLD_PATH } from '../migrate/starting-point.ts';
import type { Platform } from '../without-flux/platform.ts';

/** Both limits are from docs/reference/cluster-charts.md, which tells users of EC2 to compress the user data. */
export const MAX_POLICY_BYTES = 7_680;
const MAX_EC2_USER_DATA_BYTES = 16 * 1024;

/** Pads a preset to the largest policy. The added names contain hashes, because repeated text would vanish in gzip. */
export async function buildLargestRules(p: Platform): Promise<unknown[]> {
  const preset = asArray(dig(parse(await p.run('kubectl audit-policy generate gke')), 'rules'), 'rules');
  const users = ['u'];
  const rules = [{ level: 'Metadata', users }, ...preset];
  const countFreeBytes = () =>
    MAX_POLICY_BYTES -
    Buffer.byteLength(asString(readPolicySpec({ policy: { rules } }).accepted?.yaml, 'policy'));
  while (countFreeBytes() > 60)
    users.push(`system:serviceaccount:apps:${sha256Hex(users.join()).slice(0, 12)}`);
  users[0] = 'u'.repeat(1 + countFreeBytes());
  return rules;
}

/** Prints the size of each Machine's bootstrap data, and checks that EC2 would accept it after compression. */
export async function assertUserDataFits({ api, kubeadm }: Platform): Promise<void> {
  for (const { metadata, spec } of await api.list(resourcePath('Machine', 'default'))) {
    const secret = await api.get(
      secrets('default', asString(dig(spec, 'bootstrap', 'dataSecretName'), 'dataSecretName')),
    );
    const userData = Buffer.from(asString(secret.data?.value, 'value'), 'base64');
    const gzipped = gzipSync(userData).length;
    const own = Buffer.byteLength(kubeadm.nodes.get(metadata.name)?.files[OLD_PATH] ?? '');
    const sizes = `${metadata.name}: user data ${userData.length} bytes, gzipped ${gzipped}, own policy ${own}`;
    console.log(sizes);
    assert.ok(gzipped <= MAX_EC2_USER_DATA_BYTES, sizes);
  }
}
