import { getList, getString } from '../../../api/json.ts';
import { readIdentity } from '../../../framework/runtime/object-identity.ts';
import type { StoreItem } from '../../../framework/runtime/store.ts';

/** The certificate-related fields of a webhook configuration. */
export interface WebhookConfiguration extends StoreItem {
  /** The webhooks that call this operator's Service, each with its index in the list. */
  ownWebhooks: readonly { index: number; caBundle: string }[];
}

export interface ServiceName {
  namespace: string;
  name: string;
}

export function readConfiguration(raw: unknown, service: ServiceName): WebhookConfiguration {
  const { key, resourceVersion } = readIdentity(raw);
  const ownWebhooks = getList(raw, 'webhooks').flatMap((webhook, index) => {
    const isOurs =
      getString(webhook, 'clientConfig', 'service', 'name') === service.name &&
      getString(webhook, 'clientConfig', 'service', 'namespace') === service.namespace;
    const encoded = getString(webhook, 'clientConfig', 'caBundle') ?? '';
    return isOurs ? [{ index, caBundle: Buffer.from(encoded, 'base64').toString('utf8') }] : [];
  });
  return { key, resourceVersion, ownWebhooks };
}

/** Reports whether all of the operator's webhooks trust a PEM-encoded CA certificate. */
export function trustsCa(configuration: WebhookConfiguration | undefined, authority: string): boolean {
  return configuration?.ownWebhooks.every(({ caBundle }) => caBundle.includes(authority.trim())) ?? true;
}

/**
 * Builds a JSON patch that updates every outdated `caBundle` and nothing else. The patch is empty if all bundles are current, and fails if
 * the configuration has changed since it was read.
 */
export function createBundlePatch(
  { ownWebhooks, resourceVersion }: WebhookConfiguration,
  bundle: string,
): object[] {
  const outdated = ownWebhooks.filter(({ caBundle }) => caBundle !== bundle);
  if (outdated.length === 0) return [];
  const value = Buffer.from(bundle).toString('base64');
  return [
    { op: 'test', path: '/metadata/resourceVersion', value: resourceVersion },
    ...outdated.map(({ index }) => ({ op: 'add', path: `/webhooks/${index}/clientConfig/caBundle`, value })),
  ];
}
