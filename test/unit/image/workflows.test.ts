import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { krewManifest } from '../../../tools/release/krew.ts';
import { sbom } from '../../../tools/release/sbom.ts';

const FOLDER = '.github/workflows';

interface Step {
  uses?: string;
  run?: string;
  with?: Record<string, unknown>;
}
interface Job {
  permissions?: Record<string, string>;
  'timeout-minutes'?: number;
  needs?: string | string[];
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
const steps = jobs.flatMap(({ at, job }) => job.steps.map((step) => ({ at, step })));
const jobOf = (file: string, name: string): Job => {
  const job = workflows.find((one) => one.file === file)?.workflow.jobs[name];
  if (job === undefined) throw new Error(`no job ${name} in ${file}`);
  return job;
};
const usesOf = (job: Job, action: string) => job.steps.filter(({ uses }) => uses?.startsWith(`${action}@`));
const runsOf = (job: Job) => job.steps.map(({ run }) => run ?? '').join('\n');

test('workflows have no permissions, and each job declares its own', () => {
  expect(workflows.map(({ workflow }) => workflow.permissions)).toEqual(workflows.map(() => ({})));
  for (const { at, job } of jobs) expect([at, job.permissions]).toEqual([at, expect.any(Object)]);
});

test('only jobs that publish have write permissions, each for its own target', () => {
  const writes = jobs
    .map(
      ({ at, job }) =>
        [at, Object.entries(job.permissions ?? {}).filter(([, to]) => to === 'write')] as const,
    )
    .filter(([, found]) => found.length > 0)
    .map(([at, found]) => `${at}: ${found.map(([what]) => what).join(' ')}`);
  expect(writes).toEqual([
    'ci.yml: page: pages id-token',
    'release.yml: image: packages id-token attestations artifact-metadata',
    'release.yml: chart: packages id-token attestations artifact-metadata',
    'release.yml: cli: contents id-token attestations',
  ]);
  expect(jobs.flatMap(({ job }) => Object.keys(job.permissions ?? {}))).not.toContain('actions');
});

test('code of a pull request runs without secrets', () => {
  const events = workflows.flatMap(({ workflow }) => Object.keys(workflow.on));
  expect(events.toSorted()).toEqual([
    'pull_request',
    'push',
    'push',
    'schedule',
    'schedule',
    'workflow_dispatch',
    'workflow_dispatch',
  ]);
  const open = workflows.filter(({ workflow }) => 'pull_request' in workflow.on);
  expect(open.map(({ text }) => text).join()).not.toContain('secrets.');
});

test('no script contains a workflow expression, and no workflow reads event data', () => {
  const pasted = steps.filter(({ step }) => step.run?.includes('${{') === true);
  expect(pasted.map(({ at }) => at)).toEqual([]);
  expect(workflows.map(({ text }) => text).join()).not.toContain('github.event.');
});

test('every action is pinned by its full commit, with its version behind it, the same everywhere', () => {
  const versions = new Map<string, Set<string>>();
  for (const { text } of workflows) {
    for (const line of text.split('\n').filter((each) => /^\s*(- )?uses:/.test(each))) {
      const [, action = '', pin = ''] = /uses: ([\w./-]+)@([0-9a-f]{40} # v\d+\.\d+\.\d+)$/.exec(line) ?? [];
      expect([line, action]).not.toEqual([line, '']);
      versions.set(action, (versions.get(action) ?? new Set()).add(pin));
    }
  }
  expect(steps.filter(({ step }) => step.uses !== undefined).length).toBeGreaterThan(10);
  expect([...versions].filter(([, pins]) => pins.size > 1)).toEqual([]);
});

test('each job has a time limit, and no checkout keeps its token', () => {
  for (const { at, job } of jobs) {
    expect([at, job['timeout-minutes']]).toEqual([at, expect.any(Number)]);
    for (const step of usesOf(job, 'actions/checkout'))
      expect([at, step.with?.['persist-credentials']]).toEqual([at, false]);
  }
});

test('the page is published after all tests, and never for a pull request', () => {
  const job = jobOf('ci.yml', 'page');
  expect(job).toMatchObject({
    needs: ['test', 'image'],
    if: "github.event_name == 'push' && github.ref == 'refs/heads/main'",
  });
  expect(runsOf(job)).toContain('node src/page/build.mjs');
  expect(runsOf(jobOf('release.yml', 'cli'))).toContain('node src/page/build.mjs out');
});

describe('a release', () => {
  const image = jobOf('release.yml', 'image');
  const chart = jobOf('release.yml', 'chart');
  const cli = jobOf('release.yml', 'cli');

  test('comes after all tests', () => {
    expect(runsOf(jobOf('release.yml', 'check'))).toContain('.ci/run');
    for (const job of [image, chart, cli]) expect([job.needs].flat()).toContain('check');
  });

  test('builds the image for two platforms on pinned bases, with an SBOM', () => {
    const [build] = usesOf(image, 'docker/build-push-action');
    expect(build?.with).toMatchObject({
      platforms: 'linux/amd64,linux/arm64',
      sbom: true,
      provenance: 'mode=max',
    });
    const args = String(build?.with?.['build-args']).trim().split('\n');
    const declared = [...readFileSync('Dockerfile', 'utf8').matchAll(/^ARG (\w+)=/gm)].map(
      ([, name]) => name,
    );
    expect(args.map((text) => text.split('=')[0]).filter((name) => !declared.includes(name))).toEqual([]);
    expect(args).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/^NODE_DIGEST=/),
        expect.stringMatching(/^BASE_DIGEST=/),
      ]),
    );
  });

  test.each([
    ['image', image],
    ['chart', chart],
    ['CLI', cli],
  ])('attests where the %s comes from, and signs it', (_, job) => {
    expect(usesOf(job, 'actions/attest-build-provenance')).toHaveLength(1);
    expect(runsOf(job)).toMatch(/cosign sign(-blob)? --yes/);
  });

  test('the CLI comes with an SBOM, checksums and a krew manifest', () => {
    expect(runsOf(cli)).toContain('node tools/release/sbom.ts');
    expect(runsOf(cli)).toContain('SHA256SUMS');
    expect(runsOf(cli)).toContain('node tools/release/krew.ts');
  });

  test('the SBOM has what the bundle has', () => {
    const licenses =
      'Contains:\n\n@s/a 1.2.3 (MIT)\n\nText (c) 2020 (X)\n\n---\n\nb 2.0.0-rc.1 (0BSD)\n\nText\n';
    const document = sbom('9.9.9', licenses) as { packages: object[]; relationships: object[] };
    expect(document.packages).toMatchObject([
      { name: 'audit-policy-operator', versionInfo: '9.9.9' },
      { name: '@s/a', externalRefs: [{ referenceLocator: 'pkg:npm/%40s/a@1.2.3' }], licenseDeclared: 'MIT' },
      { name: 'b', versionInfo: '2.0.0-rc.1' },
    ]);
    expect(document.relationships).toHaveLength(3);
  });

  test('krew finds a program for each platform', () => {
    const job = jobOf('release.yml', 'executable');
    const archives = (job.strategy?.matrix.include ?? []).map(({ platform }) => ({
      file: `audit-policy-operator-1.2.3-${platform}.tar.gz`,
      sha256: 'a'.repeat(64),
    }));
    expect(parse(krewManifest('1.2.3', 'https://example.com/x/releases', archives))).toMatchObject({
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
          { selector: { matchLabels: { os: 'darwin', arch: 'amd64' } } },
          { selector: { matchLabels: { os: 'darwin', arch: 'arm64' } } },
        ],
      },
    });
    expect(runsOf(job)).toContain('executable.sh out/audit-policy-operator\n');
    expect([cli.needs].flat()).toContain('executable');
    expect(() => krewManifest('1', '', [{ file: 'x-windows-amd64.zip', sha256: '' }])).toThrow('x-windows');
  });
});
