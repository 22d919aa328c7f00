import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ensureBinaries } from '../../control-plane/build.ts';
import { cacheRoot } from '../../control-plane/paths.ts';
import { restoreEnvAfterEach } from '../../support/environment.ts';

const NO_GO = 'go is not on PATH';

let folder: string;
let lines: string[];
const log = (line: string): void => void lines.push(line);

restoreEnvAfterEach();
/** Sets up a machine with an empty cache, without the official archive, and without Go. */
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'audit-policy-conda-'));
  lines = [];
  mkdirSync(join(folder, 'bin'));
  Object.assign(process.env, {
    PATH: join(folder, 'bin'),
    XDG_CACHE_HOME: folder,
    XDG_DATA_HOME: folder,
    AUDIT_POLICY_OFFLINE: '1',
  });
  // Under Jest, the cache refuses to download missing tools.
  delete process.env.JEST_WORKER_ID;
  delete process.env.KUBEBUILDER_ASSETS;
});
afterEach(() => rmSync(folder, { recursive: true }));

function addProgram(name: string, script: string): void {
  writeFileSync(join(folder, 'bin', name), `#!/bin/sh\nPATH=/usr/bin:/bin\n${script}\n`, { mode: 0o755 });
}

/** Returns the script of a package manager that records its arguments, and installs programs with this exit code. */
const installer = (exitCode = 0): string => `
echo "$@" >> "${folder}/calls"
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/bin" && cd "$2/bin"
for name in kube-apiserver etcd etcdctl; do printf '#!/bin/sh\\nexit ${exitCode}\\n' > $name; chmod +x $name; done`;

const calls = (): string[] => readFileSync(join(folder, 'calls'), 'utf8').trimEnd().split('\n');

test.each(['micromamba', 'mamba', 'conda'])(
  '%s installs the binaries only once, and only from conda-forge',
  async (name) => {
    addProgram(name, installer());
    const binaries = await ensureBinaries({ allowConda: true, log });
    expect(readdirSync(dirname(binaries.etcd)).sort()).toEqual(['etcd', 'kube-apiserver']);
    expect(await ensureBinaries({ allowConda: true, log })).toEqual(binaries);
    expect(calls()).toEqual([expect.stringContaining('--override-channels --channel conda-forge')]);
    expect(lines).toEqual([`downloading kube-apiserver v1.34.3 and etcd from conda-forge with ${name}`]);
  },
);

test('conda binaries are never used in tests or when a specific version is requested, even if they are cached', async () => {
  addProgram('micromamba', installer());
  await ensureBinaries({ allowConda: true, log });
  await expect(ensureBinaries({ log })).rejects.toThrow(NO_GO);
  await expect(ensureBinaries({ allowConda: true, version: '1.36.3', log })).rejects.toThrow(NO_GO);
  expect(calls()).toHaveLength(1);
});

test.each([
  [
    'a failed download',
    () => 'printf "\\nDownload error\\nPlease report the error" >&2; exit 1',
    /^conda failed: Download error$/,
  ],
  ['a program that does not start', () => installer(1), /^conda failed: .*kube-apiserver --version$/],
])(
  'the error from %s is logged, the cache stays empty, and a Go build is tried next',
  async (_, script, message) => {
    addProgram('conda', script());
    await expect(ensureBinaries({ allowConda: true, log })).rejects.toThrow(NO_GO);
    expect(lines.at(-1)).toMatch(message);
    expect(readdirSync(join(cacheRoot(), 'bin'))).toEqual([]);
  },
);
