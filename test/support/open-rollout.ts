import { sharedApi } from './api.ts';
import { createNamespace } from './namespace.ts';
import { install } from './rollout-steps.ts';
import { Scenario } from './scenario.ts';
import { POLL_MS, type EditPolicy } from './under-release.ts';

/** Returns a scenario whose operator is stopped. */
export async function createScenario(): Promise<Scenario> {
  const api = await sharedApi();
  const s = Scenario.adopt(api, await createNamespace(api, 'open'), {
    settings: { pollIntervalMs: POLL_MS },
  });
  await s.operator.stop();
  return s;
}

/** Installs the clusters `<policy>-canary` and `<policy>-next`, and edits the policy until the canary has the edit in its values. */
export async function beginEdit(
  s: Scenario,
  policy: string,
  rules: unknown,
  hash: string,
  editPolicy: EditPolicy = (...args) => s.fleet.editPolicy(...args),
): Promise<void> {
  await s.fleet.createPolicy(policy);
  await Promise.all([
    install(s, `${policy}-canary`, { policy }),
    install(s, `${policy}-next`, { policy, wave: 1 }),
  ]);
  await editPolicy(policy, rules);
  await s.waitForHash(`${policy}-canary`, hash);
}
