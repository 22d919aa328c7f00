import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { sha256Hex } from '../../../src/policy/hash.ts';
import { resourcePath } from '../../cluster-api/kinds.ts';
import type { KubeObject } from '../../support/api.ts';
import { eventually } from '../../support/eventually.ts';
import { dig } from '../../support/json.ts';
import { namespaces } from '../../support/kinds.ts';
import { ensureTools } from '../../tools/build.ts';
import type { Management } from './management.ts';
import { formatManifests, INJECTION_LABEL } from './manifests.ts';

export const ANNOTATION = 'auditpolicy.dev/injected';

/** The namespace of one scenario. */
export class Tenant {
  readonly management: Management;
  readonly namespace: string;

  private constructor(management: Management, namespace: string) {
    this.management = management;
    this.namespace = namespace;
  }

  static async create(management: Management, name: string): Promise<Tenant> {
    await management.api.create(namespaces(), { metadata: { name } });
    await management.chart.publish(management.api, name, 'manifests');
    return new Tenant(management, name);
  }

  /** Runs a tool, with the documents as its `-f` file. Rejects with the tool's message. */
  async run(tool: 'kubectl' | 'helm' | 'helm3', args: string[], documents?: object[]): Promise<void> {
    const { dir, kubeconfig } = this.management.controlPlane;
    const file = join(dir, `${this.namespace}.yaml`);
    if (documents) writeFileSync(file, formatManifests(documents));
    const all = [...args, '-n', this.namespace, ...(documents ? ['-f', file] : [])];
    await promisify(execFile)((await ensureTools())[tool], all, {
      env: { HOME: dir, KUBECONFIG: kubeconfig },
    });
  }

  listControlPlanes(): Promise<KubeObject[]> {
    return this.management.api.list(resourcePath('KubeadmControlPlane', this.namespace));
  }

  /** Labels every control plane as a user does, and then sets or clears its policy as the operator does. */
  async inject(policy: string | null): Promise<void> {
    const { api, operatorApi } = this.management;
    const value = policy && `${sha256Hex(policy).slice(0, 8)} ${btoa(policy)}`;
    const patch = { metadata: { annotations: { [ANNOTATION]: value } } };
    for (const { metadata } of await this.listControlPlanes()) {
      const path = resourcePath('KubeadmControlPlane', this.namespace, metadata.name);
      if (policy) await api.mergePatch(path, { metadata: { labels: INJECTION_LABEL } });
      // The API server needs a few seconds to load the admission policies and the CRD's schema.
      await eventually(async () =>
        assertPolicy(
          await operatorApi.mergePatch(path, patch, { fieldManager: 'audit-policy-operator' }),
          policy,
        ),
      );
    }
  }
}

export function listFiles({ spec }: KubeObject): { path: string; content: string }[] {
  return (dig(spec, 'kubeadmConfigSpec', 'files') ?? []) as ReturnType<typeof listFiles>;
}

export function assertPolicy(plane: KubeObject, policy: string | null): void {
  const injected = listFiles(plane).filter(({ path }) =>
    path.startsWith('/etc/kubernetes/audit-policy-operator/'),
  );
  assert.deepEqual(
    injected.map(({ content }) => atob(content)),
    policy === null ? [] : [policy],
  );
}
