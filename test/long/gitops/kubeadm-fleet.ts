import assert from 'node:assert/strict';
import { sha256Hex } from '../../../src/policy/hash.ts';
import { resourcePath } from '../../cluster-api/kinds.ts';
import { KubeadmStandIn } from '../../cluster-api/kubeadm.ts';
import { startManagers } from '../../cluster-api/manager.ts';
import type { ControlPlane } from '../../control-plane/start.ts';
import type { Api } from '../../support/api.ts';
import { RELEASE } from '../../support/chart.ts';
import { dig } from '../../support/json.ts';
import { auditPolicies } from '../../support/kinds.ts';
import { findCondition } from '../history.ts';
import { MOTD } from '../injection-owners/manifests.ts';
import { until } from './management.ts';

/** Returns a function that stops the managers. */
export async function startClusterApi(api: Api, controlPlane: ControlPlane): Promise<() => Promise<void>> {
  const managers = Object.values(await startManagers(controlPlane, api));
  return async () => {
    await Promise.all(managers.map((manager) => manager.stop()));
  };
}

/** Returns the UIDs of the three admission policies for injection and of their bindings. Rejects if one is missing. */
export function readAdmissionUids(api: Api): Promise<unknown[]> {
  const paths = ['policies', 'policybindings'].flatMap((plural) => [
    `mutatingadmission${plural}/${RELEASE}-injection-v1`,
    `validatingadmission${plural}/${RELEASE}-injection-v1`,
    `validatingadmission${plural}/${RELEASE}-injection-v1-operator`,
  ]);
  return Promise.all(
    paths.map(async (path) => (await api.get(`/apis/admissionregistration.k8s.io/v1/${path}`)).metadata.uid),
  );
}

/** Boots and observes the Machines of one-node clusters in the namespace `fleet`. */
export class KubeadmFleet {
  readonly #api: Api;
  readonly #names: readonly string[];
  readonly #kubeadm: KubeadmStandIn;

  constructor(api: Api, names: readonly string[]) {
    this.#api = api;
    this.#names = names;
    this.#kubeadm = new KubeadmStandIn(api, 'fleet');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#kubeadm.stop();
  }

  /** Equal generations prove that no spec has changed, not even for a moment. */
  async readGenerations(): Promise<unknown[]> {
    const planes = await this.#api.list(resourcePath('KubeadmControlPlane', 'fleet'));
    return planes.map(({ metadata: { name, uid, generation } }) => ({ name, uid, generation }));
  }

  /** Waits until the operator reports that every cluster runs the policy `baseline`, and returns its hash. */
  waitForRollout(): Promise<string> {
    return until(async () => {
      const policy = await this.#api.get(auditPolicies('fleet', 'baseline'));
      assert.equal(
        dig(findCondition(policy, 'RolledOut'), 'reason'),
        'Succeeded',
        JSON.stringify(policy.status),
      );
      return String(policy.status?.hash);
    }, 450_000);
  }

  /**
   * Waits until each cluster has booted exactly these Machines since its creation, and Cluster API plans no other.
   * @param expected for each Machine, the content of the owner's file and the policy's hash, such as `first none`
   */
  async waitForBoots(...expected: string[]): Promise<void> {
    for (const name of this.#names)
      await until(async () => {
        const boots = [...this.#kubeadm.nodes]
          .filter(([machine]) => machine.startsWith(`${name}-`))
          .map(
            ([, { files, policy }]) =>
              `${files[MOTD]?.trim()} ${policy ? sha256Hex(policy).slice(0, 8) : 'none'}`,
          );
        assert.deepEqual({ name, boots }, { name, boots: expected });
        const plane = await this.#api.get(resourcePath('KubeadmControlPlane', 'fleet', name));
        const { observedGeneration, replicas, readyReplicas, upToDateReplicas } = plane.status ?? {};
        assert.deepEqual(
          [observedGeneration, replicas, readyReplicas, upToDateReplicas],
          [plane.metadata.generation, 1, 1, 1],
          JSON.stringify(plane.status),
        );
      });
  }
}
