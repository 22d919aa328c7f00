import { readObjects } from '../../../analysis/embedded/objects.ts';
import { at } from '../../../api/json.ts';
import { CONFIG_MAPS } from '../../../api/kinds.ts';
import { PROOF_NAMES, SHIPPING_PROOF } from '../../../api/shipping.ts';
import { isKubeError } from '../../../framework/kube/errors.ts';
import { readObjectMeta } from '../../../operator/plan/objects/object-meta.ts';
import type { Session } from '../../fleet/read/session.ts';
import type { Input } from '../../input/files.ts';

const nameProof = (configMap: unknown) => JSON.stringify(at(configMap, 'data') ?? '').match(PROOF_NAMES)?.[0];

/** The forecast uses today's proofs, which new settings end. All namespaces of a folder share those settings, so one is compared. */
export async function warnAboutShipping({ client }: Session, inputs: readonly Input[]): Promise<string[]> {
  const documents = inputs.flatMap(({ text }) => text.split(/^---$/m));
  const copies = documents.filter(
    (text) => text.includes(`name: ${SHIPPING_PROOF}\n`) && text.search(PROOF_NAMES) >= 0,
  );
  const { value } = readObjects(copies[0] ?? '')[0] ?? {};
  if (at(value, 'kind') !== CONFIG_MAPS.kind) return [];
  const live = await client.find(CONFIG_MAPS, readObjectMeta(value)).catch((error: unknown) => {
    if (!isKubeError(error, 'Forbidden')) throw error;
  });
  if (live === undefined || nameProof(live) === nameProof(value)) return [];
  return [
    "These files change the shipper's address, image or log folders. Every shipper restarts, and an edit waits as LogNotShipped until its cluster has shipped again, which this forecast does not show.",
  ];
}
