import { at, getList, getString } from '../../../../api/json.ts';
import { findFlag, toArgs } from '../../../../operator/plan/objects/api-server/config.ts';

/** A tenant chooses the keys, and one invalid toleration would invalidate the guard of every cluster. */
const KEY =
  /^(?:(?=[^/]{1,253}\/)[a-z\d](?:[a-z\d-]*[a-z\d])?(?:\.[a-z\d](?:[a-z\d-]*[a-z\d])?)*\/)?(?![^/]{64})[A-Za-z\d](?:[\w.-]*[A-Za-z\d])?$/;
const MAX_TAINTS = 16;
/** A guard that tolerated the cordon would return to a drained node. */
const CORDON = 'node.kubernetes.io/unschedulable';

/** Returns the keys of the NoSchedule taints that a kubeadm, RKE2 or k0s control plane gives its nodes. */
export function readTaintKeys(controlPlane: unknown): string[] {
  const spec = at(controlPlane, 'spec');
  const registrations = ['initConfiguration', 'joinConfiguration'].map((field) =>
    at(spec, 'kubeadmConfigSpec', field, 'nodeRegistration'),
  );
  const objects = [...registrations, at(spec, 'machineTemplate'), at(spec, 'machineTemplate', 'spec')]
    .flatMap((each) => getList(each, 'taints'))
    .map((taint) => `${getString(taint, 'key') ?? ''}:${getString(taint, 'effect') ?? ''}`);
  const kubeletFlags = [
    ...registrations.map((each) => at(each, 'kubeletExtraArgs')),
    at(spec, 'agentConfig', 'kubelet', 'extraArgs'),
  ].map((flags) => findFlag(toArgs(flags), 'register-with-taints') ?? '');
  const k0sFlags = [
    ...getList(spec, 'k0sConfigSpec', 'args')
      .join(' ')
      .matchAll(/taints[= ]["']?([^\s"']+)/g),
  ];
  const texts = [
    ...objects,
    ...kubeletFlags,
    ...getList(spec, 'agentConfig', 'nodeTaints').map(String),
    ...k0sFlags.map(([, taints = '']) => taints),
  ];
  const keys = texts
    .flatMap((text) => text.split(','))
    .flatMap((taint) => /^\s*([^=:]{1,317})(?:=[^:]*)?:NoSchedule\s*$/.exec(taint)?.[1] ?? []);
  return [...new Set(keys)].filter((key) => KEY.test(key) && key !== CORDON).slice(0, MAX_TAINTS);
}
