import { UnclearRequest } from './request-spec.ts';

export interface KubectlLine {
  command: string;
  /** The positional arguments after the command, excluding anything after `--`. */
  args: readonly string[];
  /** The flag values, keyed by long name. A boolean flag has the value "true". */
  flags: ReadonlyMap<string, readonly string[]>;
}

const words = (text: string): string[] => text.split(/\s+/);

const VALUE_FLAGS = new Set(
  words(
    `namespace selector output filename kustomize container field-selector as as-group as-uid context cluster kubeconfig user token server
     request-timeout v cache-dir certificate-authority client-certificate client-key tls-server-name replicas current-replicas
     resource-version image type patch patch-file subresource to-revision revision timeout grace-period for tail since since-time port
     target-port name from-literal from-file from-env-file from field-manager sort-by label-columns raw chunk-size audience duration
     env labels verb resource resource-name clusterrole role serviceaccount group max min cpu cpu-percent limits requests protocol
     external-ip hard scopes schedule restart profile copy-to target custom pod-selector skip-wait-for-delete-timeout retries
     max-log-requests limit-bytes bound-object-kind bound-object-name bound-object-uid rule class default-backend annotation
     api-group categories address pod-running-timeout username password cert value docker-server docker-username docker-password
     docker-email overrides applyset prune-allowlist template api-version aggregation-rule annotations as-user-extra cluster-ip
     concurrency description detach-keys image-pull-policy keys kuberc load-balancer-ip log-flush-frequency max-unavailable memory
     min-available namespaces non-resource-url output-directory override-type preemption-policy profile-output session-affinity
     set-image types verbs vmodule`,
  ),
);

const BOOLEAN_FLAGS = new Set(
  words(
    `all-namespaces watch watch-only all force now wait recursive show-labels no-headers stdin tty quiet follow previous timestamps
     all-containers server-side force-conflicts prune overwrite local list dry-run ignore-not-found save-config edit record rm expose
     attach interactive show-events show-managed-fields show-kind insecure-skip-tls-verify client output-watch-events
     windows-line-endings no-preserve share-processes ignore-daemonsets delete-emptydir-data disable-eviction containers sum prefix
     warnings-as-errors match-server-version disable-compression namespaced validate cascade keep-liveness create-annotation
     leave-stdin-open replace append-hash help no-prune all-pods allow-missing-template-keys arguments-only cached command
     global-default ignore-errors insecure-skip-tls-verify-backend keep-annotations keep-init-containers keep-labels keep-readiness
     keep-startup openapi-patch output-patch privileged resolve same-node server-print show-capacity show-secrets show-swap
     use-protocol-buffers remove-extra-permissions remove-extra-subjects`,
  ),
);

/** Maps short flags to their long names. `LOGS_SHORT_FLAGS` overrides the flags that differ for `kubectl logs`. */
const SHORT_FLAGS: Readonly<Record<string, string>> = {
  n: 'namespace',
  l: 'selector',
  o: 'output',
  f: 'filename',
  k: 'kustomize',
  c: 'container',
  s: 'server',
  v: 'v',
  p: 'patch',
  L: 'label-columns',
  A: 'all-namespaces',
  w: 'watch',
  R: 'recursive',
  i: 'stdin',
  t: 'tty',
  q: 'quiet',
  h: 'help',
};
const LOGS_SHORT_FLAGS: Readonly<Record<string, string>> = { ...SHORT_FLAGS, f: 'follow', p: 'previous' };

export function withoutKubectl(line: readonly string[]): string[] {
  return /(?:^|\/)(?:kubectl|oc|k)$/.test(line[0] ?? '') ? line.slice(1) : [...line];
}

/** Parses a kubectl command line. Throws UnclearRequest on an unknown flag, since there is no way to tell if the flag takes a value. */
export function parseKubectl(line: readonly string[]): KubectlLine {
  const all = withoutKubectl(line);
  const end = all.indexOf('--');
  const rest = end < 0 ? all : all.slice(0, end);
  const flags = new Map<string, string[]>();
  const args: string[] = [];
  const add = (name: string, value: string): void => {
    flags.set(name, [...(flags.get(name) ?? []), value]);
  };
  while (rest.length > 0) {
    const word = rest.shift() ?? '';
    if (word === '-' || !word.startsWith('-')) args.push(word);
    else if (word.startsWith('--')) readLongFlag(word.slice(2), rest, add);
    else readShortFlags(word.slice(1), args[0] === 'logs' ? LOGS_SHORT_FLAGS : SHORT_FLAGS, rest, add);
  }
  const [command = '', ...others] = args;
  return { command, args: others, flags };
}

type AddFlag = (name: string, value: string) => void;

function readLongFlag(text: string, rest: string[], add: AddFlag): void {
  const equals = text.indexOf('=');
  if (equals >= 0) add(text.slice(0, equals), text.slice(equals + 1));
  else if (VALUE_FLAGS.has(text)) add(text, takeValue(`--${text}`, rest));
  else if (BOOLEAN_FLAGS.has(text)) add(text, 'true');
  else throw new UnclearRequest(`unknown kubectl flag --${text}. If it takes a value, write --${text}=VALUE`);
}

/** Parses forms such as `-n prod`, `-nprod` and `-it`. */
function readShortFlags(
  letters: string,
  names: Readonly<Record<string, string>>,
  rest: string[],
  add: AddFlag,
): void {
  for (let i = 0; i < letters.length; i++) {
    const letter = letters.charAt(i);
    const name = Object.hasOwn(names, letter) ? names[letter] : undefined;
    if (name === undefined) throw new UnclearRequest(`unknown kubectl flag -${letter}. Write its long form`);
    if (!VALUE_FLAGS.has(name)) add(name, 'true');
    else {
      const attached = letters.slice(i + 1).replace(/^=/, '');
      add(name, attached === '' ? takeValue(`-${letter}`, rest) : attached);
      return;
    }
  }
}

function takeValue(flag: string, rest: string[]): string {
  const value = rest.shift();
  if (value === undefined) throw new UnclearRequest(`the kubectl flag ${flag} needs a value`);
  return value;
}

/** Splits a command line as a shell would, without expanding or running anything. Throws UnclearRequest for shell operators. */
export function splitShellWords(text: string): string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote = '';
  for (let i = 0; i < text.length; i++) {
    const character = text.charAt(i);
    const isEscape = character === '\\' && quote !== "'";
    if (isEscape && text[i + 1] === '\n') i++;
    else if (isEscape && i + 1 < text.length) word = (word ?? '') + text.charAt(++i);
    else if (quote !== '' && character === quote) quote = '';
    else if (quote === '' && (character === '"' || character === "'")) {
      quote = character;
      word ??= '';
    } else if (quote === '' && WHITESPACE.has(character)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (quote !== "'" && SHELL_OPERATORS.has(character) && (quote === '' || character === '`')) {
      throw new UnclearRequest(
        `the command line contains ${character}, which is shell syntax. Pass a single kubectl command`,
      );
    } else word = (word ?? '') + character;
  }
  if (quote !== '')
    throw new UnclearRequest(`the command line has an opening ${quote} without a closing one`);
  return word === undefined ? words : [...words, word];
}

const WHITESPACE = new Set([' ', '\t', '\n', '\r']);
const SHELL_OPERATORS = new Set(['|', '&', ';', '<', '>', '`', '(', ')']);
