import { InvalidArgumentError, type Command, type Option } from 'commander';
import { toEnvName } from '../../input/options.ts';
import { EXIT, UsageError, type Finish, type Io } from '../../io.ts';
import { addManagerOptions, type ManagerOptions } from './options.ts';

const help = (name: string) => `
Example:
  $ ${name} manager --kubeconfig ~/.kube/config --dry-run

Every option is also an environment variable: --dry-run is
AUDIT_POLICY_DRY_RUN=true. The option overrides the variable; an empty option or
variable counts as not set. The log goes to standard output, one JSON object a
line.
Exit code: 0 stopped by SIGINT or SIGTERM, 2 wrong usage or unusable kubeconfig,
70 a bug in the program.`;

/** `manager`: runs the controllers against a management cluster until it is stopped. */
export function addManager(program: Command, io: Io, finish: Finish): void {
  addManagerOptions(
    program.command('manager').description('Run the controllers against a management cluster.'),
  )
    .addHelpText('after', help(io.programName))
    .hook('preAction', (_, command) => readEnvironment(command, io.env))
    .action(async (options: ManagerOptions) => {
      // Loaded late: this is most of the program, and its help needs none of it.
      const { manage } = await import('./manage.ts');
      await manage(options, io);
      finish(EXIT.ok);
    });
}

/**
 * Fills in the options that were not given on the command line. An empty variable counts as not set, since charts write the
 * default that way. (Commander reads the environment, too, but takes any value of a switch for true.)
 * @throws UsageError naming the variable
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
