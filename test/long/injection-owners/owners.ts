import assert from 'node:assert/strict';
import { resourcePath } from '../../cluster-api/kinds.ts';
import { releaseManifest } from '../../support/fleet.ts';
import { helmReleases } from '../../support/kinds.ts';
import { listHelmDrifts, reconcileRelease } from '../gitops/drift.ts';
import { MANIFESTS_CHART } from './management.ts';
import { type Blueprint, buildClusterWithClass, buildControlPlane } from './manifests.ts';
import type { Tenant } from './tenant.ts';

/** A tool or controller that writes control planes. */
export interface Owner {
  /** Defaults to all shapes. */
  readonly shapes?: readonly Blueprint['shape'][];
  /** Creates or updates the control planes. A controller may finish later. */
  readonly write: (tenant: Tenant, blueprints: Blueprint[]) => Promise<void>;
  /** A further write that only this owner has, and that must not change a spec either. */
  readonly rewrite?: (tenant: Tenant) => Promise<void>;
}

const RELEASE = 'planes';

export const OWNERS: Record<string, Owner> = {
  'client-side': useKubectl('apply'),
  'server-side': useKubectl('apply', '--server-side'),
  replace: {
    // testReplaceAfterClearing covers the shape `bare`.
    shapes: ['files', 'audited'],
    async write(tenant, blueprints) {
      const isNew = (await tenant.listControlPlanes()).length === 0;
      await useKubectl(isNew ? 'create' : 'replace').write(tenant, blueprints);
    },
  },
  'helm-3': useHelm('helm3'),
  'helm-4': useHelm('helm'),
  'helm-controller': { write: applyRelease, rewrite: correctDrift },
  topology: {
    write: (tenant, blueprints) =>
      tenant.run('kubectl', ['apply', '--server-side'], blueprints.flatMap(buildClusterWithClass)),
  },
};

function useKubectl(...args: string[]): Owner {
  return { write: (tenant, blueprints) => tenant.run('kubectl', args, blueprints.map(buildControlPlane)) };
}

function useHelm(helm: 'helm' | 'helm3'): Owner {
  const upgrade = ['upgrade', '--install', RELEASE, MANIFESTS_CHART, '--history-max=0'];
  return {
    write: (tenant, blueprints) =>
      tenant.run(helm, upgrade, [{ manifests: blueprints.map(buildControlPlane) }]),
    // The first revision is older than any policy.
    rewrite: (tenant) => tenant.run(helm, ['rollback', RELEASE, '1', '--history-max=0']),
  };
}

async function applyRelease(
  { management: { api }, namespace }: Tenant,
  blueprints: Blueprint[],
): Promise<void> {
  const path = helmReleases(namespace, RELEASE);
  const spec = {
    chartRef: { kind: 'HelmChart', name: 'manifests' },
    driftDetection: { mode: 'enabled' },
    install: { disableWait: true },
    upgrade: { disableWait: true },
  };
  const values = { manifests: blueprints.map(buildControlPlane) };
  await api.apply(path, releaseManifest(RELEASE, values, spec), { fieldManager: 'test' });
  await reconcileRelease(api, path);
}

/** The injected files are no drift. A manual edit of the same list is drift, and Flux corrects it. */
async function correctDrift({ management: { api, controlPlane }, namespace }: Tenant): Promise<void> {
  const hasDrift = async () => {
    const before = listHelmDrifts(controlPlane.dir).length;
    await reconcileRelease(api, helmReleases(namespace, RELEASE));
    return listHelmDrifts(controlPlane.dir).length > before;
  };
  assert.equal(await hasDrift(), false, listHelmDrifts(controlPlane.dir).at(-1));
  for (const name of ['files-v1beta1', 'files-v1beta2'])
    await api.mergePatch(resourcePath('KubeadmControlPlane', namespace, name), {
      spec: { kubeadmConfigSpec: { files: [{ path: '/etc/manual', content: 'edit' }] } },
    });
  assert.equal(await hasDrift(), true, 'Flux has missed a manual edit');
}
