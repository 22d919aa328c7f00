import { Command } from 'commander';
import { addWebhookOptions } from '../../../src/cli/commands/manager/options.ts';
import { createWebhooks } from '../../../src/cli/commands/manager/services.ts';

const OPTIONS = {
  webhookBindAddress: { port: 9443 },
  webhookSecret: 'tls',
  webhookService: 'webhook',
  webhookConfiguration: 'webhooks',
  webhookLint: true,
  assumeKubernetesVersion: { major: 1, minor: 34 },
};

test('the webhook server is not created when its bind address is set to off', () =>
  expect(createWebhooks({ ...OPTIONS, webhookBindAddress: 'off' }, { env: {} })).toEqual([]));

test("the operator's namespace is required when the operator manages the webhook certificate, but not with --webhook-cert-dir", () => {
  expect(() => createWebhooks(OPTIONS, { env: {} })).toThrow('own namespace is unknown');
  expect(createWebhooks({ ...OPTIONS, namespace: 'system' }, { env: {} })).toHaveLength(1);
  expect(createWebhooks({ ...OPTIONS, webhookCertDir: '/tls' }, { env: {} })).toHaveLength(1);
});

describe('lint', () => {
  const parse = (...args: string[]) =>
    addWebhookOptions(new Command('manager'))
      .exitOverride()
      .configureOutput({ writeErr: () => undefined })
      .parse(args, { from: 'user' })
      .opts();

  test('--webhook-lint is enabled by default and can be disabled', () => {
    expect(parse()).toMatchObject({ webhookLint: true });
    expect(parse('--webhook-lint=false')).toMatchObject({ webhookLint: false });
    expect(parse('--webhook-lint')).toMatchObject({ webhookLint: true });
  });

  test('--webhook-lint-profile accepts several profiles, and lists the valid names if a profile is unknown', () => {
    const args = ['--webhook-lint-profile', 'cis', '--webhook-lint-profile=pci'];
    expect(parse(...args).webhookLintProfile).toEqual(['cis', 'pci']);
    expect(() => parse('--webhook-lint-profile', 'sic')).toThrow('Allowed are baseline, cis, stig,');
  });
});
