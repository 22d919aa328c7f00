import { spawnSync } from 'node:child_process';
import { globSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { renderKrewManifest } from '../../../tools/release/krew.ts';
import { buildSbom, readNodeVersion } from '../../../tools/sbom.mjs';
import { CHECKS } from '../../long/checks.ts';

const FOLDER = '.github/workflows';

interface Step {
  uses?: string;
  run?: string;
  with?: Record<string, unknown>;
}
interface Job {
  /** Set instead of `steps` if the job calls another workflow. */
  uses?: string;
  needs?: string | string[];
  permissions?: Record<string, string>;
  'timeout-minutes'?: number;
  strategy?: { matrix: { include: { platform: string }[] } };
  steps: Step[];
}
interface Workflow {
  on: Record<string, unknown>;
  permissions: unknown;
  jobs: Record<string, Job>;
}

const workflows = readdirSync(FOLDER).map((file) => {
  const text = readFileSync(join(FOLDER, file), 'utf8');
  return { file, text, workflow: parse(text) as Workflow };
});
const jobs = workflows.flatMap(({ file, workflow }) =>
  Object.entries(workflow.jobs).map(([name, job]) => ({ at: `${file}: ${name}`, job })),
);
const runningJobs = jobs.filter(({ job }) => job.uses === undefined);
const steps = runningJobs.flatMap(({ at, job }) => job.steps.map((step) => ({ at, step })));
const findJob = (file: string, name: string): Job => {
  const job = workflows.find((one) => one.file === file)?.workflow.jobs[name];
  if (job === undefined) throw new Error(`no job ${name} in ${file}`);
  return job;
};
const findSteps = (job: Job, action: string) =>
  job.steps.filter(({ uses }) => uses?.startsWith(`${action}@`));

test('workflows have no default permissions, and each job declares its own', () => {
  expect(workflows.map(({ workflow }) => workflow.permissions)).toEqual(workflows.map(() => ({})));
  for (const { at, job } of jobs) expect([at, job.permissions]).toEqual([at, expect.any(Object)]);
});

test('pull request code runs without secrets', () => {
  const open = workflows.filter(({ workflow }) =>
    Object.keys(workflow.on).some((on) => on.startsWith('pull_request')),
  );
  expect(open).not.toEqual([]);
  expect(open.map(({ text }) => text).join()).not.toContain('secrets.');
});

test('workflow scripts do not contain expressions, and workflows do not read event data', () => {
  const pasted = steps.filter(({ step }) => step.run?.includes('${{') === true);
  expect(pasted.map(({ at }) => at)).toEqual([]);
  expect(workflows.map(({ text }) => text).join()).not.toContain('github.event.');
});

test('every action is pinned to one full commit hash, with the version noted next to it', () => {
  const versions = new Map<string, Set<string>>();
  for (const { text } of workflows) {
    for (const line of text.split('\n').filter((each) => /^\s*(- )?uses: (?!\.\/)/.test(each))) {
      const [, action = '', pin = ''] = /uses: ([\w./-]+)@([0-9a-f]{40} # v\d+\.\d+\.\d+)$/.exec(line) ?? [];
      expect([line, action]).not.toEqual([line, '']);
      versions.set(action, (versions.get(action) ?? new Set()).add(pin));
    }
  }
  expect(steps.filter(({ step }) => step.uses !== undefined).length).toBeGreaterThan(10);
  expect([...versions].filter(([, pins]) => pins.size > 1)).toEqual([]);
});

test('every job has a timeout, and checkout steps do not persist credentials', () => {
  for (const { at, job } of runningJobs) {
    expect([at, job['timeout-minutes']]).toEqual([at, expect.any(Number)]);
    for (const step of findSteps(job, 'actions/checkout'))
      expect([at, step.with?.['persist-credentials']]).toEqual([at, false]);
  }
});

test('no workflow ignores a failed step, a failure in a pipe or a skipped test', () => {
  for (const { text, workflow } of workflows) {
    expect(workflow).toMatchObject({ defaults: { run: { shell: 'bash' } } });
    expect(text).not.toMatch(/continue-on-error|\|\| true|test:long(?!.*--no-skip)/);
  }
});

test('the weekly matrix has every long test that needs no supplied programs, and fixes no seed', () => {
  const job = findJob('long-tests.yml', 'test');
  const check = CHECKS.filter(({ needsSuppliedPrograms }) => !needsSuppliedPrograms).map(({ name }) => name);
  expect(job.strategy).toMatchObject({ matrix: { check } });
  expect(JSON.stringify(job)).not.toContain('--seed');
});

test('the weekly workflow has a Go version that compiles every module, so that it downloads no second toolchain', () => {
  const [, installed] =
    /"go-version":"1\.(\d+)/.exec(JSON.stringify(findJob('long-tests.yml', 'test'))) ?? [];
  const required = globSync('test/**/go*.mod').map((file) =>
    Number(/^go 1\.(\d+)/m.exec(readFileSync(file, 'utf8'))?.[1]),
  );
  expect(Number(installed)).toBe(Math.max(...required));
});

test('running a section of a guide fails if the section is missing', () => {
  const { status, stderr } = spawnSync('tools/run-guide.sh', ['docs/install.md', 'Gone'], {
    encoding: 'utf8',
  });
  expect(status).toBe(1);
  expect(stderr).toContain('docs/install.md has no commands under "Gone"');
});

describe('a release', () => {
  test('a release restores no Go cache, which another workflow could have written', () =>
    expect(findSteps(findJob('release.yml', 'check'), 'actions/setup-go')).toMatchObject([
      { with: { cache: false } },
    ]));

  test('only one job can publish, and it starts after everything is built', () => {
    const writers = jobs.filter(
      ({ at, job }) => at.startsWith('release') && Object.values(job.permissions ?? {}).includes('write'),
    );
    expect(writers).toMatchObject([
      { at: 'release.yml: publish', job: { needs: ['check', 'long-tests', 'build'] } },
    ]);
    expect(findJob('release.yml', 'build').needs).toContain('executable');
  });

  test('publishing needs no stored secret, and stops before the first push if npm denies the workflow', () => {
    const job = findJob('release.yml', 'publish');
    expect([...new Set(JSON.stringify(job).match(/secrets\.\w+/g))]).toEqual(['secrets.GITHUB_TOKEN']);
    expect(job.permissions).toMatchObject({ 'id-token': 'write' });
    expect(job.steps.find(({ run }) => run !== undefined)?.run).toContain('npm publish');
  });

  test("no attestation is pushed to the registry, where it would compete with cosign's signature", () => {
    const attestations = findSteps(findJob('release.yml', 'publish'), 'actions/attest-build-provenance');
    expect(attestations).not.toEqual([]);
    expect(attestations.filter((step) => step.with?.['push-to-registry'])).toEqual([]);
  });

  test('jobs download only the artifacts that they name', () => {
    const downloads = runningJobs.flatMap(({ job }) => findSteps(job, 'actions/download-artifact'));
    expect(downloads).not.toEqual([]);
    expect(downloads.filter((step) => !(step.with?.name ?? step.with?.pattern))).toEqual([]);
  });

  test('the release workflow passes only build arguments that the Dockerfile declares', () => {
    const args = readFileSync('tools/release/build.sh', 'utf8').match(/(?<=--build-arg )\w+/g) ?? [];
    expect(args).toContain('VERSION');
    const declared = [...readFileSync('Dockerfile', 'utf8').matchAll(/^ARG (\w+)=/gm)].map(
      ([, name]) => name,
    );
    expect(args.filter((name) => !declared.includes(name))).toEqual([]);
  });

  test('the SBOM lists exactly the bundled packages', () => {
    const licenses =
      'Contains:\n\n@s/a 1.2.3 (MIT)\n\nText (c) 2020 (X)\n\n---\n\nb 2.0.0-rc.1 (0BSD)\n\nText\n';
    const document = buildSbom('9.9.9', licenses, readNodeVersion(process.execPath)) as {
      packages: object[];
      relationships: object[];
    };
    expect(document.packages).toMatchObject([
      { name: 'audit-policy-operator', versionInfo: '9.9.9' },
      { name: '@s/a', externalRefs: [{ referenceLocator: 'pkg:npm/%40s/a@1.2.3' }], licenseDeclared: 'MIT' },
      { name: 'b', versionInfo: '2.0.0-rc.1' },
      { name: 'node', versionInfo: process.versions.node },
    ]);
    expect(document.relationships).toHaveLength(4);
  });

  test('the krew manifest has a binary for each platform', () => {
    const job = findJob('release.yml', 'executable');
    const archives = (job.strategy?.matrix.include ?? []).map(({ platform }) => ({
      file: `audit-policy-operator-1.2.3-${platform}.tar.gz`,
      sha256: 'a'.repeat(64),
    }));
    expect(parse(renderKrewManifest('1.2.3', 'https://example.com/x/releases', archives))).toMatchObject({
      kind: 'Plugin',
      metadata: { name: 'audit-policy' },
      spec: {
        version: 'v1.2.3',
        homepage: 'https://example.com/x',
        platforms: [
          {
            selector: { matchLabels: { os: 'linux', arch: 'amd64' } },
            uri: 'https://example.com/x/releases/download/v1.2.3/audit-policy-operator-1.2.3-linux-amd64.tar.gz',
            sha256: 'a'.repeat(64),
            bin: 'audit-policy-operator',
          },
          { selector: { matchLabels: { os: 'linux', arch: 'arm64' } } },
          { selector: { matchLabels: { os: 'darwin', arch: 'arm64' } } },
        ],
      },
    });
    expect(() => renderKrewManifest('1', '', [{ file: 'x-windows-amd64.zip', sha256: '' }])).toThrow(
      'x-windows',
    );
  });
});
