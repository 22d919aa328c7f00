import { existsSync, readFileSync } from 'node:fs';
import { listCopies, readDockerfile, findInstructions, parseExecForm } from '../../support/dockerfile.ts';

const dockerfile = readDockerfile();
const [base, build, image] = dockerfile.stages;

test('both base images can be pinned by digest, and have a tag by default', () => {
  for (const [stage, name] of [
    [build, 'NODE'],
    [base, 'BASE'],
  ] as const) {
    expect(stage?.from).toContain(`:\${${name}_TAG}\${${name}_DIGEST:+@\${${name}_DIGEST}}`);
    expect(dockerfile.args.get(`${name}_TAG`)).not.toBe('');
    expect(dockerfile.args.get(`${name}_DIGEST`)).toBe('');
  }
});

test('the image uses the Node.js major version from .nvmrc', () => {
  const major = readFileSync('.nvmrc', 'utf8').trim().split('.')[0] ?? '';
  expect(base?.from).toMatch(new RegExp(`^gcr\\.io/distroless/nodejs${major}-`));
  expect(dockerfile.args.get('NODE_TAG')).toMatch(new RegExp(`^${major}-`));
});

test('the image runs as a non-root user, without a shell', () => {
  expect(findInstructions(image, 'USER')).toEqual(['65532:65532']);
  expect(findInstructions(image, 'RUN')).toEqual([]);
  expect(findInstructions(image, 'ENTRYPOINT')[0]).toMatch(/^\[/);
  expect(parseExecForm(image, 'CMD')).toEqual(['manager']);
});

test('the image contains the bundled scripts, the licences and the SBOM', () => {
  expect(listCopies(dockerfile)).toEqual([
    { source: 'LICENSE', target: '/app/LICENSE' },
    { source: 'dist/start.mjs', target: '/app/start.mjs' },
    { source: 'dist/audit-policy-operator.mjs', target: '/app/audit-policy-operator.mjs' },
    { source: 'dist/ship.mjs', target: '/app/ship.mjs' },
    { source: 'dist/THIRD_PARTY_LICENSES.txt', target: '/app/THIRD_PARTY_LICENSES.txt' },
    { source: 'dist/sbom.spdx.json', target: '/app/sbom.spdx.json' },
  ]);
});

test('every file that the Dockerfile copies exists, and .dockerignore allows only those files', () => {
  const sources = [build, image]
    .flatMap((stage) => findInstructions(stage, 'COPY'))
    .filter((text) => !text.startsWith('--from'))
    .flatMap((text) => text.split(/\s+/).slice(0, -1));
  const [first, ...letThrough] = readFileSync('.dockerignore', 'utf8')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'));
  expect(first).toBe('*');
  expect(letThrough.map((line) => line.replace('!', '')).toSorted()).toEqual(sources.toSorted());
  expect(sources.filter((source) => !existsSync(source))).toEqual([]);
});

test('the image is labelled with the licence of the package', () => {
  const [labels = ''] = findInstructions(image, 'LABEL');
  const manifest = JSON.parse(readFileSync('package.json', 'utf8')) as { license: string };
  expect(labels).toContain(`org.opencontainers.image.licenses="${manifest.license}"`);
});

test('the image build cannot receive secrets, because it uses only known arguments and no environment variables', () => {
  const args = dockerfile.stages
    .flatMap((stage) => findInstructions(stage, 'ARG'))
    .concat([...dockerfile.args.keys()]);
  expect(args.map((text) => text.split('=')[0])).toEqual([
    'VERSION',
    'REVISION',
    'NODE_TAG',
    'NODE_DIGEST',
    'BASE_TAG',
    'BASE_DIGEST',
  ]);
  expect(dockerfile.stages.flatMap((stage) => findInstructions(stage, 'ENV'))).toEqual([]);
});
