import { readdirSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { generateAuditLog } from '../../../../../bench/simulate/cluster/audit-log.ts';
import { PRESETS } from '../../../../../src/analysis/presets/all.ts';
import { KUBERNETES_APIS, toAuditPolicy } from '../../../../../src/analysis/presets/preset.ts';
import { decodePolicyManifestSpec } from '../../../../../src/policy/decode/manifest.ts';
import { readPolicyFile } from '../../../../../src/policy/content.ts';
import { compilePolicy } from '../../../../../src/policy/evaluate.ts';
import type { AuditPolicy } from '../../../../../src/policy/types.ts';
import { computeOutcome } from '../../../../../src/logs/simulate/model/outcome.ts';
import type { RecordedEvent } from '../../../../../src/logs/simulate/model/recorded-event.ts';
import { describeSaving } from '../../../../../src/logs/simulate/evaluate/saving-text.ts';
import { read, simulate } from '../events.ts';

/** The number of random logs to test. `AUDIT_POLICY_TEST_SEEDS=100` takes several minutes. */
const SEEDS = Number(process.env.AUDIT_POLICY_TEST_SEEDS ?? 2);
const MINUTES = 1;

const loadRecordingPolicy = (name: string): AuditPolicy => {
  const { accepted } = readPolicyFile(readFileSync(`examples/recording/${name}.yaml`, 'utf8'));
  if (accepted === undefined) throw new Error(`${name} is refused`);
  return accepted.policy;
};
const METADATA = loadRecordingPolicy('metadata');

const POLICIES: readonly (readonly [name: string, policy: AuditPolicy])[] = [
  ['metadata', METADATA],
  ['bodies', loadRecordingPolicy('bodies')],
  ...PRESETS.map((preset) => {
    const built = preset.build({ knownApis: KUBERNETES_APIS, groups: ['system:masters'] });
    return [preset.name, toAuditPolicy(built)] as const;
  }),
  ...readdirSync('examples/policies').map((file) => {
    const manifest = parse(readFileSync(`examples/policies/${file}`, 'utf8')) as { spec: unknown };
    const { policy } = decodePolicyManifestSpec(manifest.spec);
    if (policy === undefined) throw new Error(`${file} cannot be decoded`);
    return [file, policy] as const;
  }),
];

function measureOutput(policy: AuditPolicy, events: readonly RecordedEvent[]): number {
  const decide = compilePolicy(policy);
  return events.reduce((sum, event) => sum + (computeOutcome(event, decide(event.request))?.bytes ?? 0), 0);
}

test.each(Array.from({ length: SEEDS }, (_, seed) => seed))(
  'simulate never claims that a policy reduces or increases the volume when the full log shows the opposite (seed %i)',
  (seed) => {
    const first = (seed * 7) % POLICIES.length;
    const compared = [...POLICIES.slice(first), ...POLICIES.slice(0, first)];
    const names = compared.map(([name]) => name);
    const policies = compared.map(([, policy]) => policy);
    const events = [...generateAuditLog(MINUTES, true, seed)].flatMap((line) => read(line) ?? []);
    const truth = policies.map((policy) => measureOutput(policy, events));
    const said = simulate([...generateAuditLog(MINUTES, false, seed)], { policies, recordedWith: METADATA });
    const claims = said.comparisons.map((comparison) => {
      const { before, amount, after } = describeSaving(comparison, said.policies, names);
      return { text: before + amount + after, saved: (truth[0] ?? 0) - (truth[comparison.to] ?? 0) };
    });
    expect(claims).toHaveLength(POLICIES.length - 1);
    const isFalse = ({ text, saved }: (typeof claims)[number]): boolean =>
      !text.includes(' between ') && (saved < 0 ? /saves| less than/ : / more than/).test(text);
    expect(claims.filter(isFalse)).toEqual([]);
  },
);
