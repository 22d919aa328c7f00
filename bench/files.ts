import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { stringify } from 'yaml';
import { policyManifest } from '../test/support/fleet.ts';
import { measureCommand } from './measure/command.ts';
import { generateAuditLog } from './simulate/cluster/audit-log.ts';
import { PROGRAM } from './simulate/jq.ts';

const LOG_FILES = 10_000;
const POLICIES = 200;
const KINDS = [
  ['', 'configmaps'],
  ['apps', 'deployments'],
  ['', 'pods'],
  ['batch', 'jobs'],
  ['', 'secrets'],
  ['', 'services'],
  ['coordination.k8s.io', 'leases'],
] as const;

/** Compares `filter` on many small files with one large file, and `lint --fix` with `lint`. Yields one line for each comparison. */
export function* benchFiles(): Generator<string> {
  const folder = mkdtempSync(join(tmpdir(), 'audit-policy-bench-'));
  const write = (file: string, data: string | Buffer) => {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), data);
  };
  try {
    const lines = [...generateAuditLog(120, false)].map((line) => `${line}\n`);
    write('audit.log', lines.join(''));
    for (const [index, part] of Map.groupBy(lines, (_, line) =>
      Math.floor((line * LOG_FILES) / lines.length),
    )) {
      write(`plain/${index}.log`, part.join(''));
      write(`gzip/${index}.log.gz`, gzipSync(part.join('')));
    }
    for (let index = 0; index < POLICIES; index++)
      write(`policies/${index}.yaml`, stringify(policyManifest(`policy-${index}`, buildRules(index))));
    const filter = (path: string) => ['filter', join(folder, path), '--user', 'alice*', '-o', 'table'];
    const lint = ['lint', '--fail-on', 'never', join(folder, 'policies')];
    yield 'Ratios of CPU time:\n';
    yield compare(`filter on ${LOG_FILES} files, to one file`, filter('plain'), filter('audit.log'));
    yield compare('the same files with gzip, to one plain file', filter('gzip'), filter('audit.log'));
    yield compare(`lint --fix on ${POLICIES} policies, to lint`, [...lint, '--fix', '--dry-run'], lint, 1);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Returns 22 to 41 rules, as in a policy that has grown by one rule for each team. Some of the rules leak Secrets. */
function buildRules(policy: number): object[] {
  const teams = Array.from({ length: 20 + (policy % 20) }, (_, index) => {
    const [group, resource] = KINDS[index % KINDS.length]!;
    const [team, resources] = [`team-${policy}-${index}`, [{ group, resources: [resource] }]];
    return [
      {
        level: 'None',
        users: [`system:serviceaccount:${team}:operator`],
        verbs: ['get', 'list', 'watch'],
        resources,
      },
      {
        level: 'Request',
        namespaces: [team, `${team}-dev`],
        verbs: ['create', 'update', 'patch'],
        resources,
      },
      {
        level: 'RequestResponse',
        userGroups: [`oidc:${team}`],
        resources: [{ group: `${team}.example.com` }],
      },
    ][index % 3]!;
  });
  return [{ level: 'None', nonResourceURLs: ['/healthz*', '/readyz*'] }, ...teams, { level: 'Metadata' }];
}

/** Formats the median ratio of several pairs of runs. */
function compare(title: string, args: readonly string[], baseline: readonly string[], pairs = 3): string {
  const ratios = Array.from({ length: pairs }, () => measure(args) / measure(baseline));
  return `  ${title.padEnd(46)} ${ratios.sort((a, b) => a - b)[pairs >> 1]!.toFixed(1)}\n`;
}

function measure(args: readonly string[]): number {
  const run = measureCommand([process.execPath, PROGRAM, ...args], 1);
  if (run === undefined) throw new Error(`${args.join(' ')} failed.`);
  return run.cpuSeconds;
}
