import { holdsInjectedPolicy } from '../objects/config-map.ts';
import { findRestoredCanary, type Objects } from './restore.ts';

/** Injection counts as a control-plane kind, because no other delivery path tests the injected files. Canaries and pending tests store this name. */
export const INJECTED_KIND = 'Injected';

export function findKind(facts: Objects & { isAwaitingCluster?: boolean }): string | undefined {
  const { configMap, target } = facts;
  // A restore creates the ConfigMap before the control plane.
  if (target ? target.injection : holdsInjectedPolicy(configMap)) return INJECTED_KIND;
  return (facts.isAwaitingCluster ? findRestoredCanary(facts) : facts.capiCluster?.controlPlane)?.kind;
}
