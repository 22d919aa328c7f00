import type { HaltState } from '../../../src/cli/fleet/state/halt-state.ts';
import type { ClusterState } from '../../../src/cli/fleet/state/cluster-state.ts';

export function cluster(name: string, parts: Partial<ClusterState> = {}): ClusterState {
  const state = parts.state ?? 'InPlace';
  return {
    namespace: 'fleet',
    name,
    mode: 'writer',
    ok: state === 'InPlace',
    ready: 'True',
    state,
    message: '',
    kubernetesVersion: '1.34',
    policy: { name: 'p', hash: '11111111' },
    configMap: null,
    helmRelease: { name, hash: '11111111', rollOut: 'done' },
    delivered: true,
    consumed: 'yes',
    rolledOut: 'yes',
    running: runs('11111111'),
    since: null,
    wave: 0,
    soaksUntil: null,
    changes: [],
    wait: null,
    waitFacts: null,
    ...parts,
  };
}

export const queued = (name: string, parts: Partial<ClusterState> = {}) =>
  cluster(name, {
    state: 'ChangeQueued',
    message: `HelmRelease "${name}": it waits.`,
    ...(parts.state !== 'ChangeHeld' && { obstacle: 'none' }),
    ...behind(name),
    ...parts,
  });

const runs = (hash: string) => ({ confidence: 'confirmed', hash, from: null, to: null }) as const;
const behind = (name: string) =>
  ({
    delivered: false,
    running: runs('00000000'),
    helmRelease: { name, hash: '00000000', rollOut: 'done' },
  }) as const;

export const updating = (name: string, parts: Partial<ClusterState> = {}) =>
  cluster(name, {
    state: 'RollingOut',
    message: 'It is updating.',
    obstacle: 'none',
    rolledOut: 'no',
    running: { confidence: 'changing', hash: null, from: '00000000', to: '11111111' },
    ...parts,
  });

export const HALT: HaltState = {
  hash: '11111111',
  since: '2026-11-01T12:00:00.000Z',
  policies: [{ namespace: 'fleet', name: 'p' }],
  broke: { namespace: 'fleet', name: 'b', error: 'it is down' },
  endsBy: 'repair',
  revertCommands: ['kubectl audit-policy undo -n fleet p --to 00000000'],
  command: null,
};
