import { INVALID_CANARY_WAVE, type ClusterAuditPolicy } from '../../../operator/plan/objects/audit-policy.ts';
import { LAST_WAVE, type ClusterDeployment } from '../../../operator/plan/objects/cluster-deployment.ts';
import { formatDuration } from '../../../text/format.ts';

/** A changed annotation that decides the order of a rollout. `from` and `to` are text for people. */
export interface SettingChange {
  kind: 'ClusterAuditPolicy' | 'ClusterDeployment';
  namespace: string;
  name: string;
  setting: 'soak' | 'canary-wave' | 'wave';
  from: string;
  to: string;
}

type Subject = Pick<SettingChange, 'kind' | 'name' | 'namespace'>;

/** @param subject the policy, or a cluster that switches from one policy to another */
export function comparePolicySettings(
  subject: Subject,
  before: ClusterAuditPolicy | undefined,
  after: ClusterAuditPolicy | undefined,
): SettingChange[] {
  if (before === undefined || after === undefined) return [];
  return [
    ...compareSetting(subject, 'soak', formatSoak(before), formatSoak(after)),
    ...compareSetting(subject, 'canary-wave', formatCanaryWave(before), formatCanaryWave(after)),
  ];
}

export function compareWaves(
  before: ClusterDeployment | undefined,
  after: ClusterDeployment,
): SettingChange[] {
  const format = ({ wave }: ClusterDeployment) => (wave === LAST_WAVE ? '(invalid)' : String(wave));
  return before
    ? compareSetting({ ...after, kind: 'ClusterDeployment' }, 'wave', format(before), format(after))
    : [];
}

function compareSetting(
  { kind, name, namespace }: Subject,
  setting: SettingChange['setting'],
  from: string,
  to: string,
): SettingChange[] {
  return from === to ? [] : [{ kind, namespace, name, setting, from, to }];
}

function formatSoak({ soakMs }: ClusterAuditPolicy): string {
  if (soakMs === undefined) return '(invalid)';
  return soakMs === 0 ? '(none)' : formatDuration(soakMs);
}

function formatCanaryWave({ canaryWave }: ClusterAuditPolicy): string {
  return canaryWave === INVALID_CANARY_WAVE ? '(invalid)' : String(canaryWave ?? '(none)');
}
