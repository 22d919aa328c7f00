import { chmodSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { run, TestFolder } from './run.ts';

const MIB = 1024 * 1024;
const files = new TestFolder();
afterAll(() => files.remove());

const pad = (bytes: number) => '#'.repeat(bytes);
const MISSING_KUBECONFIG = ['--kubeconfig', join(files.path, 'no-kubeconfig')];
const enrol = (folder: string) =>
  run(['enrol', join(files.path, folder), '--log=disposable', ...MISSING_KUBECONFIG]);

test.each([
  [32 * MIB, 'no-kubeconfig'],
  [32 * MIB + 1, 'more than 32 MiB'],
])('diff -k with %i bytes from kustomize stops at %s', async (bytes, cause) => {
  const built = files.write('built.yaml', pad(bytes));
  const kubectl = files.write('bin/kubectl', `#!/bin/sh\nexec /bin/cat '${built}'\n`);
  chmodSync(kubectl, 0o755);
  const { code, err } = await run(['diff', '-k', files.path, ...MISSING_KUBECONFIG], {
    env: { PATH: dirname(kubectl) },
  });
  expect([code, err]).toEqual([2, expect.stringContaining(cause)]);
});

test.each(['kustomization.yaml', 'base/policy.yaml', 'namespaces/a/clusters.yaml'])(
  'enrol rejects a %s of more than 1 MiB',
  async (file) => {
    const folder = file.replaceAll(/\W/g, '-');
    const path = files.write(`${folder}/${file}`, pad(MIB + 1));
    const { code, err } = await enrol(folder);
    expect([code, err]).toEqual([2, expect.stringContaining(`${path} is larger than 1 MiB`)]);
  },
);

test('enrol rejects a folder with more than 8 MiB of manifests', async () => {
  for (let index = 0; index < 8; index += 1) files.write(`many/namespaces/n${index}/a.yaml`, pad(MIB));
  expect((await enrol('many')).err).not.toContain('MiB');
  files.write('many/kustomization.yaml', pad(1));
  const { code, err } = await enrol('many');
  expect([code, err]).toEqual([2, expect.stringContaining('more than 8 MiB')]);
});
