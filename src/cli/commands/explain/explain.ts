import type { Command } from 'commander';
import { explain } from '../../../analysis/explain.ts';
import type { RequestSpec } from '../../../analysis/request-parsing/request-spec.ts';
import type { KubernetesVersion } from '../../../policy/kubernetes-version.ts';
import { collect, createOutputOption, createVersionOption } from '../../input/options.ts';
import type { CheckedPolicy } from '../../input/policies.ts';
import { readPolicies } from '../../input/read-policies.ts';
import {
  withUsageErrors,
  readSpecRequest,
  readEventRequests,
  readKubectlRequests,
  type RequestInputs,
} from '../../input/request-input.ts';
import { resolveRunningPolicy } from '../../input/running-policy.ts';
import { EXIT, UsageError, type Finish, type Io } from '../../io.ts';
import { printableLine, toJson } from '../../output/terminal.ts';
import { groupByRequest } from './events.ts';
import { explanationToJson, formatExplanation, findPolicyMismatch, type ExplainedRequest } from './text.ts';

interface Options {
  filename: string[];
  /** The username, or false if `--no-user` was given. */
  user?: string | false;
  group?: string[];
  verb?: string;
  resource?: string;
  subresource?: string;
  namespace?: string;
  name?: string;
  apiGroup?: string;
  apiVersion?: string;
  url?: string;
  event?: string;
  verbose?: boolean;
  kubernetesVersion?: KubernetesVersion;
  output: 'text' | 'json';
}

const help = (name: string) => `
Examples:
  $ ${name} explain -f policy.yaml -- kubectl get secrets -n prod
  $ ${name} explain -f policy.yaml --user alice --group dev \\
      --verb create --resource pods/exec -n prod --name web
  $ ${name} explain -f a.yaml --no-user --verb list --resource po
  $ ${name} explain -f a.yaml --user system:anonymous --url /livez
  $ tail -1 audit.log | ${name} explain -f policy.yaml --event -

The command never runs kubectl or sends a request. If a kubectl command sends
several requests, each is explained. Write resources as you would for kubectl:
deploy, pods/exec, ingresses.networking.k8s.io. Audit rules match the
authenticated user, not the user impersonated with kubectl --as. Groups that
kube-apiserver adds, such as system:authenticated, are added automatically. Pass
a certificate's groups yourself, for example --group system:nodes for a kubelet.
An invalid policy is still explained if kube-apiserver would start with it.
Exit code: 0 success, 1 a policy is invalid or part of the log is unreadable,
2 usage error or unusable input.`;

export function addExplain(program: Command, io: Io, finish: Finish): void {
  program.hook('preSubcommand', (_, subcommand) => {
    if (subcommand.name() === 'explain') checkCommandLine(io.programName, program.args);
  });
  const command = program.command('explain');
  const given = new Set<string>();
  for (const option of ['user', 'no-user']) command.on(`option:${option}`, () => given.add(option));
  command
    .description('Show which rule of a policy matches a request.')
    .argument('[kubectl...]', 'explain this kubectl command line, after --')
    .requiredOption(
      '-f, --filename <path>',
      'read policies from this file, folder or - (required); can be repeated',
      collect,
    )
    .option('--user <name>', 'assume this user (default: a user that no rule lists)')
    .option('--no-user', 'assume a failed login (401), which has no user')
    .option('--group <name>', 'add the user to this group; can be repeated', collect)
    .option(
      '--verb <verb>',
      'assume this verb: get, list, watch, create, update, patch, delete, deletecollection, …',
    )
    .option('--resource <resource>', 'assume a request for this resource, such as pods or pods/exec')
    .option('--subresource <name>', 'assume this subresource, such as exec, log or status')
    .option('-n, --namespace <name>', 'assume this namespace (default: cluster scope)')
    .option('--name <name>', 'assume this object name')
    .option('--api-group <group>', 'assume this API group (default: the group of the resource)')
    .option('--api-version <version>', 'assume this API version; no rule depends on it')
    .option('--url <url>', 'assume a request for this URL, such as /healthz')
    .option('--event <file>', 'explain the audit events (JSON) in this file, or - for standard input')
    .option('-v, --verbose', 'also show why each other rule does not match')
    .addOption(createVersionOption('check the policy for this version'))
    .addOption(createOutputOption())
    .addHelpText('after', help(io.programName))
    .action(async (line: string[], options: Options) => {
      if (given.size > 1)
        throw new UsageError('--user and --no-user contradict each other. Remove one of them.');
      const policies = await readPolicies(options.filename, options.kubernetesVersion, io);
      const inputs = await withUsageErrors(() => readRequests(line, options, policies, io));
      const explained: ExplainedRequest[] = [];
      for (const policy of policies) {
        const evaluated = resolveRunningPolicy(policy, io);
        if (evaluated === undefined) continue;
        for (const input of inputs.requests)
          explained.push({ policy, input: input, explanation: explain(evaluated, input.request) });
      }
      const hints = explained.some((result) => findPolicyMismatch(result) !== undefined)
        ? [RESTART_HINT]
        : [];
      for (const note of [...inputs.notes, ...hints]) io.err(`note: ${printableLine(note)}\n`);
      io.out(
        options.output === 'json'
          ? toJson({ requests: explained.map(explanationToJson) })
          : formatExplanations(explained, policies.length > 1, options.verbose === true),
      );
      const hasInvalid = policies.some(({ accepted }) => accepted === undefined);
      finish(hasInvalid || inputs.isDamaged === true ? EXIT.problems : EXIT.ok);
    });
}

const RESTART_HINT =
  'kube-apiserver reads its policy file only when it starts. After a change, restart it. verify shows which policy it runs';

const SPEC_OPTIONS = [
  'verb',
  'resource',
  'subresource',
  'namespace',
  'name',
  'apiVersion',
  'url',
] as const satisfies (keyof Options)[];

/** Returns the requests to explain, which come from audit events, a kubectl command line or flags. */
function readRequests(
  line: readonly string[],
  options: Options,
  policies: readonly CheckedPolicy[],
  io: Io,
): RequestInputs | Promise<RequestInputs> {
  const { event, user, group, apiGroup } = options;
  /** These flags can be combined with a kubectl command. */
  const common: RequestSpec = {
    ...(user === false ? { noUser: true } : user === undefined ? {} : { user }),
    ...(group === undefined ? {} : { groups: group }),
    ...(apiGroup === undefined ? {} : { apiGroup }),
  };
  const given = SPEC_OPTIONS.filter((name) => options[name] !== undefined);
  if (event !== undefined) {
    if (line.length > 0 || given.length > 0 || Object.keys(common).length > 0)
      throw new UsageError(
        '--event already describes the request. Remove the kubectl command and the other options of the request.',
      );
    return readEventRequests(event, io);
  }
  if (line.length > 0) {
    const [first] = given;
    if (first !== undefined) {
      const alternative = first === 'namespace' || first === 'subresource' ? ', or write it after --' : '';
      throw new UsageError(
        `the kubectl command already describes the request. Remove --${toKebabCase(first)}${alternative}.`,
      );
    }
    return readKubectlRequests(line, common, policies, io);
  }
  if (given.length === 0)
    throw new UsageError('no request given. Use --verb and --resource, --url, --event, or -- kubectl …');
  const fields = Object.fromEntries(given.map((name) => [name, options[name]]));
  return readSpecRequest({ ...common, ...fields });
}

function toKebabCase(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

function formatExplanations(
  explained: readonly ExplainedRequest[],
  hasMany: boolean,
  isVerbose: boolean,
): string {
  return groupByRequest(explained)
    .map(
      ({ shown, notes }) =>
        (hasMany ? `${shown.policy.title}: ` : '') + formatExplanation(shown, notes, isVerbose),
    )
    .join('\n');
}

const MAX_LENGTH = 300;

/**
 * Rejects a command line that is missing `-f`. Also rejects kubectl flags that are not preceded by `--`, because they would be parsed as
 * this program's flags.
 * @param words the arguments, starting with the subcommand. Commander strips a `--` that is not preceded by an option.
 * @throws UsageError showing the corrected command line
 */
function checkCommandLine(program: string, [command = '', ...words]: readonly string[]): void {
  if (words.includes('--help') || words.includes('-h')) return;
  const start = words.findIndex((word, i) => word === '--' || (isKubectl(word) && !takesValue(words[i - 1])));
  const own = start < 0 ? words : words.slice(0, start);
  const kubectl = words.slice(own.length + (words[start] === '--' ? 1 : 0));
  const reject = (problem: string, options: readonly string[]) => {
    const line = [program, command, ...options, ...(start < 0 ? [] : ['--', ...kubectl])].join(' ');
    return new UsageError(`${problem}: ${line.length > MAX_LENGTH ? `${line.slice(0, MAX_LENGTH)}…` : line}`);
  };
  if (!own.some((word) => /^(?:-v?f|--filename(?:=|$))/.test(word))) {
    const file = own.findIndex((word, i) => !word.startsWith('-') && !takesValue(own[i - 1]));
    throw reject(
      'specify the policy with -f',
      file < 0 ? ['-f', 'policy.yaml', ...own] : own.toSpliced(file, 0, '-f'),
    );
  }
  if (words[start] !== '--' && kubectl.some((word) => word.startsWith('-') && word !== '-'))
    throw reject('a kubectl command with options needs -- before it. Write', own);
}

const BOOLEAN_FLAGS = ['--no-user', '-v', '--verbose', '--'];

function isKubectl(word: string): boolean {
  return word === 'kubectl' || word.endsWith('/kubectl');
}

/** Whether a word is an option that takes a value. All options take one, except those in BOOLEAN_FLAGS. */
function takesValue(before: string | undefined): boolean {
  return before?.startsWith('-') === true && !before.includes('=') && !BOOLEAN_FLAGS.includes(before);
}
