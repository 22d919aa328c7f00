import { join } from 'node:path';
import type { Collector } from '../../src/logs/collectors/collector-text.ts';
import type { AuditPolicy } from '../../src/policy/types.ts';

/** Names that a configuration file or a script could misinterpret as syntax. */
export const UNUSUAL_NAMES = [
  'a$b',
  '$$',
  '${env:HOME}',
  "it's #1",
  'say "hi"',
  'back\\slash\\',
  '{{ level }}',
  '\\{{ level \\}}',
  'two\nlines: [',
  'tab\tand bell\u0007',
  'zero\u200bwidth\ufeff and \u{fffff}',
  'jörg@例え.jp',
  '😀',
  "' or true or '",
  'log.cache["event"]',
];

/**
 * Returns the path of the verified configuration for `EVERY_CONDITION`. `npm run test:long` writes the file after checking it against the
 * real collector.
 */
export function getVerifiedPath(collector: Collector): string {
  return join(
    import.meta.dirname,
    'proved',
    { otel: 'otel.yaml', vector: 'vector.vrl', 'fluent-bit': 'fluent-bit.lua' }[collector],
  );
}

/** A policy with every kind of condition. */
export const EVERY_CONDITION: AuditPolicy = {
  omitStages: ['RequestReceived'],
  omitManagedFields: true,
  rules: [
    {
      level: 'None',
      users: ['system:kube-proxy'],
      verbs: ['watch'],
      resources: [{ resources: ['endpoints', 'services'] }],
    },
    { level: 'None', nonResourceURLs: ['/healthz*', '/version', '/a b*c'] },
    { level: 'Metadata', users: UNUSUAL_NAMES },
    { level: 'Metadata', userGroups: ['auditors', "it's a $group"], omitStages: ['ResponseStarted'] },
    {
      level: 'Metadata',
      resources: [
        { resources: ['secrets', 'configmaps', 'serviceaccounts/token'] },
        { group: 'authentication.k8s.io', resources: ['tokenreviews'] },
      ],
    },
    { level: 'Request', namespaces: ['kube-system', ''], omitManagedFields: false },
    {
      level: 'Request',
      resources: [
        { group: '*', resources: ['*/status'] },
        { resources: ['pods/*', 'events'], resourceNames: ['web', 'controller-leader'] },
        { group: 'apps' },
      ],
    },
    { level: 'RequestResponse', resources: [{ group: '*', resources: ['*'] }] },
    { level: 'Metadata', verbs: ['get', 'post'] },
  ],
};
