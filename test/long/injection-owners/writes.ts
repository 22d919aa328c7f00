import assert from 'node:assert/strict';
import { eventually } from '../../support/eventually.ts';
import { dig } from '../../support/json.ts';
import { MOTD, SHAPES, VERSIONS } from './manifests.ts';
import type { Owner } from './owners.ts';
import { assertPolicy, listFiles, type Tenant } from './tenant.ts';

const POLICIES = { set: 'rules: [{level: Metadata}]', changed: 'rules: [{level: Request}]', cleared: null };

/** Checks that only an owner's real edit changes a spec, after the policy is set, changed and cleared. */
export async function testWrites(tenant: Tenant, { shapes = SHAPES, write, rewrite }: Owner): Promise<void> {
  const blueprints = shapes.flatMap((shape) =>
    VERSIONS.map((version) => ({ name: `${shape}-${version}`, namespace: tenant.namespace, shape, version })),
  );

  /** A new label makes every owner send a request, and shows when the request has arrived. */
  async function writeAll(step: string, motd = 'first'): Promise<void> {
    await write(
      tenant,
      blueprints.map((each) => ({ ...each, labels: { step }, motd })),
    );
    await eventually(async () => {
      const steps = (await tenant.listControlPlanes()).map(({ metadata }) => metadata.labels?.step);
      assert.deepEqual(
        steps,
        blueprints.map(() => step),
      );
    });
  }

  await writeAll('created');
  for (const { metadata } of await tenant.listControlPlanes())
    assert.match(
      JSON.stringify(dig(metadata, 'managedFields')),
      new RegExp(`/${metadata.name.split('-')[1]}"`),
    );

  for (const [step, policy] of Object.entries(POLICIES)) {
    console.log(`  ${step}`);
    await tenant.inject(policy);
    const specs = await readSpecs(tenant);
    for (const action of [() => writeAll(step), () => writeAll(step), () => rewrite?.(tenant)]) {
      await action();
      assert.deepEqual(await readSpecs(tenant), specs);
    }
    if (step !== 'changed') continue;

    await writeAll('edited', 'second');
    for (const plane of await tenant.listControlPlanes()) {
      assertPolicy(plane, policy);
      const motd = listFiles(plane).find(({ path }) => path === MOTD)?.content;
      assert.equal(motd, plane.metadata.name.startsWith('bare') ? undefined : 'second');
    }
    await writeAll('reverted');
    assert.deepEqual(await readSpecs(tenant), specs);
  }
}

/** Omits the Machines' labels, because the topology controller copies the test's label there. They replace no Machine. */
async function readSpecs(tenant: Tenant): Promise<unknown[]> {
  return (await tenant.listControlPlanes()).map(({ metadata: { name, uid }, spec }) => ({
    name,
    uid,
    spec: { ...spec, machineTemplate: dig(spec, 'machineTemplate', 'spec') },
  }));
}
