import { readClusterAuditPolicy } from '../../../../../src/operator/plan/objects/audit-policy.ts';
import { inheritDelays } from '../../../../../src/operator/plan/objects/distribution.ts';

const read = (wave?: string) =>
  readClusterAuditPolicy({ metadata: { annotations: { 'auditpolicy.dev/canary-wave': wave } } });

test.each([
  ['-1', undefined, -1],
  [undefined, '-1', -1],
  ['-1', '5', -1],
  ['5', '-1', -1],
  [undefined, undefined, undefined],
])(
  "the stricter canary wave wins: a source with %s and KCM's copy with %s give %s",
  (source, copy, expected) =>
    expect(inheritDelays(read(copy), 'kcm-system', read(source)).canaryWave).toBe(expected),
);
