import { InvalidArgumentError, type Command } from 'commander';
import type { ClusterClass } from '../cluster-class/class.ts';
import { generatePatches, type GeneratedPatches } from '../cluster-class/generate.ts';
import { fetchClusterClass, findClusterClass } from '../cluster-class/read.ts';
import { readLogSettings, type LogSettings } from '../cluster-class/settings.ts';
import { addConnectionOptions, withSession, type ConnectionOptions } from '../fleet/read/session.ts';
import { readInputs } from '../input/files.ts';
import { collect, parseCount, parseNamespace, parseObjectName } from '../input/options.ts';
import { EXIT, UsageError, type Finish, type Io } from '../io.ts';
import { printableLine } from '../output/terminal.ts';
import { toYaml } from '../output/yaml.ts';

interface Options extends ConnectionOptions, LogSettings {
  filename?: string[];
  namespace?: string;
  patch?: boolean;
}

const help = (name: string) => `
Examples:
  $ ${name} class-patch -f examples/argo-cd/fleet/class.yaml
  $ ${name} class-patch -n fleet standard --patch > patch.yaml

Reads a ClusterClass and its kubeadm or RKE2 control-plane template, and prints
the entry for spec.patches that passes a Cluster's policy to kube-apiserver.
Run it again whenever you change the template or the other patches. It keeps
the log options of the class's existing entry.
If the class already sets a policy, see "${name} docs migrate".
Exit code: 0 success, 2 usage error, unusable input, or a class that cannot be
patched safely.`;

export function addClassPatch(program: Command, io: Io, finish: Finish): void {
  addConnectionOptions(
    program
      .command('class-patch')
      .description('Print the patch that lets a ClusterClass use audit policies without Flux.')
      .argument('[class]', 'read the ClusterClass with this name', parseObjectName)
      .option(
        '-f, --filename <path>',
        'read this file or folder instead of the cluster; can be repeated',
        collect,
      )
      .option(
        '-n, --namespace <name>',
        'read this namespace (default: the namespace of the context)',
        parseNamespace,
      )
      .option('--patch', 'print a JSON patch for the ClusterClass, for kubectl patch or kustomize')
      .option(
        '--log-path <path>',
        'write the log to this file on the node, or "-" for standard output',
        parseLogPath,
        '-',
      )
      .option('--log-max-age <days>', 'keep rotated files for this long', parseCount(0), 30)
      .option('--log-max-backup <count>', 'keep this many rotated files', parseCount(0), 10)
      .option('--log-max-size <megabytes>', 'rotate the file at this size', parseCount(1), 100),
  )
    .addHelpText('after', help(io.programName))
    .action(async (name: string | undefined, options: Options, command: Command) => {
      const isGiven = (key: string) => command.getOptionValueSource(key) === 'cli';
      const clusterClass = await read(name, options, io);
      const kept = Object.entries(readLogSettings(clusterClass)).filter(([key]) => !isGiven(key));
      const log: LogSettings = { ...options, ...Object.fromEntries(kept) };
      if (['logMaxAge', 'logMaxBackup', 'logMaxSize'].some(isGiven) && log.logPath === '-')
        throw new UsageError('only a file can be rotated. Set --log-path.');
      const generated = generatePatches(clusterClass, log);
      for (const warning of generated.warnings) io.err(`warning: ${printableLine(warning)}\n`);
      io.out(
        options.patch
          ? toYaml([buildJsonPatch(clusterClass, generated)])
          : formatEntries(clusterClass, generated),
      );
      finish(EXIT.ok);
    });
}

async function read(name: string | undefined, options: Options, io: Io): Promise<ClusterClass> {
  if (options.filename !== undefined)
    return findClusterClass(await readInputs(options.filename, io), name, options.namespace);
  if (name === undefined)
    throw new UsageError('no ClusterClass given. Specify its name, or its files with -f.');
  return withSession(options, io, ({ client, namespace }) =>
    fetchClusterClass(client, options.namespace ?? namespace, name),
  );
}

/** Several entries are separate documents, so that they cannot be pasted into one place by mistake. */
function formatEntries({ patches }: ClusterClass, { entries }: GeneratedPatches): string {
  const documents = entries.map(({ before, entry, index }) => {
    const place =
      before === undefined
        ? 'at the END of'
        : index === 0
          ? 'at the START of'
          : `directly BEFORE "${printableLine(before)}" in`;
    return `# Add this entry ${place} spec.patches.\n${toYaml([[entry]])}`;
  });
  return [
    ...patches
      .filter(({ isOurs }) => isOurs)
      .map(({ name }) => `# Delete the existing entry "${printableLine(name)}".\n`),
    documents.join('---\n'),
  ].join('');
}

/** The tests make the patch fail if the list has changed since, instead of deleting the wrong entries. */
function buildJsonPatch({ patches }: ClusterClass, { entries }: GeneratedPatches): object[] {
  const path = '/spec/patches';
  if (patches.length === 0)
    return [
      { op: 'test', path, value: null },
      { op: 'add', path, value: entries.map(({ entry }) => entry) },
    ];
  const removals = [...patches.entries()].reverse().flatMap(([index, { isOurs, name }]) =>
    isOurs
      ? [
          { op: 'test', path: `${path}/${index}/name`, value: name },
          { op: 'remove', path: `${path}/${index}` },
        ]
      : [],
  );
  const additions = entries.flatMap(({ before, entry, index }) => [
    ...(before !== undefined && index > 0
      ? [{ op: 'test', path: `${path}/${index}/name`, value: before }]
      : []),
    { op: 'add', path: `${path}/${before === undefined ? '-' : index}`, value: entry },
  ]);
  return [...removals, ...additions];
}

/** The path becomes part of the user data, and its folder is mounted over the same folder of kube-apiserver's container. */
function parseLogPath(text: string): string {
  if (text === '-' || /^(?!\/(?:etc|usr|dev)\/)(?:\/\w[\w.-]*){2,}$/.test(text)) return text;
  throw new InvalidArgumentError('Write "-", or a path like /var/log/kubernetes/audit/audit.log.');
}
