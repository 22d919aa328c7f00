import { resolve } from 'node:path';
import { Command } from 'commander';
import { apiFromKubeconfig } from '../support/api.ts';
import { installCrds } from '../support/install-crds.ts';
import { ensureBinaries } from './build.ts';
import { DEFAULT_VERSION } from './paths.ts';
import { startControlPlane } from './start.ts';

interface UpOptions {
  version?: string;
  auditPolicy?: string;
  dataDir?: string;
  port?: number;
}

const program = new Command('control-plane').description(
  'A real kube-apiserver and etcd on loopback, for tests, demo and bench.',
);
const versionHelp = `Kubernetes version (default: any patch release of ${DEFAULT_VERSION.slice(1, DEFAULT_VERSION.lastIndexOf('.'))})`;

program
  .command('build')
  .description('download or compile the binaries, once, and print their paths')
  .option('--version <version>', versionHelp)
  .action(async (options: { version?: string }) => {
    const { kubeApiserver, etcd } = await ensureBinaries({ ...options, allowConda: true });
    process.stdout.write(`${kubeApiserver}\n${etcd}\n`);
  });

program
  .command('up')
  .description('start, install the CRDs, print the KUBECONFIG line and wait for Ctrl-C')
  .option('--version <version>', versionHelp)
  .option(
    '--audit-policy <file>',
    'audit the API server itself by this policy, to audit.log beside the other logs',
    parsePath,
  )
  .option(
    '--data-dir <dir>',
    'keep everything there, and find it again next time (default: a temporary folder)',
    parsePath,
  )
  .option('--port <port>', 'port of the API server (default: a free one)', parsePort)
  .addHelpText('after', '\nExample:\n  npm run control-plane -- up --version 1.36.3\n')
  .action(up);

async function up({ version, auditPolicy, dataDir, port }: UpOptions): Promise<void> {
  const controlPlane = await startControlPlane({
    allowConda: true,
    ...(version === undefined ? {} : { version }),
    ...(auditPolicy === undefined ? {} : { auditPolicyFile: auditPolicy }),
    ...(dataDir === undefined ? {} : { dataDir }),
    ...(port === undefined ? {} : { port }),
  });
  try {
    const api = await apiFromKubeconfig(controlPlane.kubeconfig);
    const names = await installCrds(api);
    api.close();
    process.stderr.write(
      `kube-apiserver ${controlPlane.version} at ${controlPlane.url}, logs in ${controlPlane.dir}\n`,
    );
    process.stderr.write(`CRDs: ${names.join(', ')}\nCtrl-C stops it.\n`);
    process.stdout.write(`export KUBECONFIG=${controlPlane.kubeconfig}\n`);
    await stopSignal();
  } finally {
    await controlPlane.stop();
  }
}

/** Resolves at the first Ctrl-C or SIGTERM. Until then, a timer keeps the process alive. */
async function stopSignal(): Promise<void> {
  const keepAlive = setInterval(() => undefined, 2 ** 30);
  await new Promise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, resolve);
  });
  clearInterval(keepAlive);
}

/** The API server runs in another folder, and npm runs scripts in the project's root. INIT_CWD is where the user typed the path. */
function parsePath(path: string): string {
  return resolve(process.env.INIT_CWD ?? '', path);
}

function parsePort(text: string): number {
  const port = Number(text);
  if (!Number.isInteger(port) || port < 1 || port > 65535) throw new Error(`not a port: ${text}`);
  return port;
}

try {
  await program.parseAsync();
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}
