import { InvalidArgumentError, type Command, type Option } from 'commander';
import { toEnvName } from '../../input/options.ts';
import { EXIT, UsageError, type Finish, type Io } from '../../io.ts';
import { addManagerOptions, type ManagerOptions } from './options.ts';

const help = (name: string) => `
Example:
  $ ${name} manager --kubeconfig ~/.kube/config --dry-run

Every option has an environment variable, such as AUDIT_POLICY_DRY_RUN=true for
--dry-run. The option overrides the variable. Empty options and variables are
ignored. Logs are written to standard output as one JSON object per line.
Exit code: 0 stopped by SIGINT or SIGTERM, 2 usage error or unusable kubeconfig,
70 a bug in the program.`;

export function addManager(program: Command, io: Io, finish: Finish): void {
  addManagerOptions(
    program.command('manager').description('Run the controllers against a management cluster.'),
  )
    .addHelpText('after', help(io.programName))
    .hook('preAction', (_, command) => readEnvironment(command, io.env))
    .action(async (options: ManagerOptions) => {
      // Import lazily, because this module pulls in most of the program and `--help` does not need it.
      const { manage } = await import('./manage.ts');
      await manage(options, io);
      finish(EXIT.ok);
    });
}

/**
 * Reads options from environment variables unless they were given as flags. Empty variables are ignored, because Helm charts use an empty
 * value to mean the default. Commander's built-in support is not used, since it treats any value of a boolean option as true.
 * @throws UsageError if a variable has an invalid value
 */
export function readEnvironment(command: Command, env: Io['env']): void {
  for (const option of command.options) {
    const variable = toEnvName(option.name());
    const text = env[variable];
    const key = option.attributeName();
    if (text === undefined || text === '' || command.getOptionValueSource(key) === 'cli') continue;
    command.setOptionValueWithSource(key, parse(option, variable, text), 'env');
  }
}

function parse({ parseArg }: Option, variable: string, text: string): unknown {
  try {
    return parseArg ? parseArg<unknown>(text, undefined) : text;
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    throw new UsageError(`environment variable ${variable} is ${JSON.stringify(text)}. ${error.message}`);
  }
}
