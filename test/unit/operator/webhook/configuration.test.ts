import {
  createBundlePatch,
  readConfiguration,
  trustsCa,
} from '../../../../src/operator/webhook/certificates/configuration.ts';

const SERVICE = { namespace: 'system', name: 'webhook' };
const BUNDLE = 'NEW\nOLD\n';
const base64 = (text: string) => Buffer.from(text).toString('base64');
const webhook = (clientConfig: object) => ({ name: 'w', clientConfig });
const read = (...webhooks: object[]) =>
  readConfiguration({ metadata: { name: 'c', resourceVersion: '7' }, webhooks }, SERVICE);

test("only webhooks that call the operator's Service get the CA bundle", () => {
  const found = read(
    webhook({ service: SERVICE }),
    webhook({ service: { ...SERVICE, name: 'other' } }),
    webhook({ service: { ...SERVICE, namespace: 'other' } }),
    webhook({ url: 'https://x' }),
    webhook({ service: SERVICE, caBundle: base64('OLD\n') }),
    webhook({ service: SERVICE, caBundle: base64(BUNDLE) }),
  );
  const value = base64(BUNDLE);
  expect(createBundlePatch(found, BUNDLE)).toEqual([
    { op: 'test', path: '/metadata/resourceVersion', value: '7' },
    { op: 'add', path: '/webhooks/0/clientConfig/caBundle', value },
    { op: 'add', path: '/webhooks/4/clientConfig/caBundle', value },
  ]);
});

test('a webhook that already has the current CA bundle is not patched', () => {
  expect(createBundlePatch(read(webhook({ service: SERVICE, caBundle: base64(BUNDLE) })), BUNDLE)).toEqual(
    [],
  );
  expect(createBundlePatch(read(), BUNDLE)).toEqual([]);
});

test("a CA is considered trusted if all of the operator's webhooks include it, or if there is no webhook configuration", () => {
  const right = webhook({ service: SERVICE, caBundle: base64(BUNDLE) });
  expect(trustsCa(read(right, right), 'NEW\n')).toBe(true);
  expect(trustsCa(read(right, webhook({ service: SERVICE })), 'NEW\n')).toBe(false);
  expect(trustsCa(undefined, 'NEW\n')).toBe(true);
});
