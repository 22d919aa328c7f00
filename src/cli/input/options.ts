import { InvalidArgumentError, Option, type Command } from 'commander';
import { PROFILES, type Profile } from '../../analysis/lint/rule.ts';
import { isObjectName } from '../../api/names.ts';
import { parseGoDuration } from '../../text/format.ts';
import {
  formatVersion,
  NEWEST_TESTED,
  OLDEST_TESTED,
  parseKubernetesVersion,
  type KubernetesVersion,
} from '../../policy/kubernetes-version.ts';

export interface InputOptions {
  filename?: string[];
}

/** Adds files, folders and standard input, as arguments or by -f as in kubectl. */
export function addInputOptions(command: Command): Command {
  return command
    .argument('[files...]', 'files, folders (read recursively), or - for standard input')
    .option('-f, --filename <path>', 'read this file or folder, as in kubectl; can be repeated', collect);
}

export interface KubeconfigOptions {
  kubeconfig?: string;
  context?: string;
}

export function addKubeconfigOptions(command: Command): Command {
  return command
    .option(
      '--kubeconfig <file>',
      'use this kubeconfig (default: KUBECONFIG, then the Pod’s ServiceAccount, then ~/.kube/config)',
    )
    .option('--context <name>', 'use this context of the kubeconfig (default: its current one)');
}

export interface AssumedVersionOption {
  assumeKubernetesVersion: KubernetesVersion;
}

export function addAssumedVersionOption(command: Command): Command {
  return command.addOption(
    new Option(
      '--assume-kubernetes-version <version>',
      'assume this version for clusters that do not report theirs',
    )
      .argParser(parseVersion)
      .default(OLDEST_TESTED, formatVersion(OLDEST_TESTED)),
  );
}

/** @param help differs from the default where warnings for older versions are not shown */
export function createVersionOption(
  help = `check for this version (default: ${formatVersion(NEWEST_TESTED)}, with warnings for older ones)`,
): Option {
  return new Option('--kubernetes-version <version>', help).argParser(parseVersion);
}

export function listPaths({ filename = [] }: InputOptions, args: readonly string[]): string[] {
  return [...filename, ...args];
}

/** Collects the values of an option that can be repeated. */
export function collect(value: string, before: readonly string[] | undefined): string[] {
  return [...(before ?? []), value];
}

/* Parsers for commander. Each throws an InvalidArgumentError that shows a correct value. */

/** `1.34`, `v1.34.2+k0s.0` */
function parseVersion(text: string): KubernetesVersion {
  const version = parseKubernetesVersion(text);
  if (version === undefined) throw new InvalidArgumentError('Write it like 1.34 or v1.34.2.');
  return version;
}

/** Parses Go's duration strings, as Flux writes them: `90s`, `1h30m`. @returns milliseconds */
export function parseDuration(text: string): number {
  const ms = parseGoDuration(text);
  if (ms === undefined) throw new InvalidArgumentError('Write it like 30s, 10m or 1h30m.');
  return ms;
}

/** Parses a whole number of this range. */
export function parseCount(minimum: number, maximum = Infinity): (text: string) => number {
  return (text) => {
    const count = Number(text);
    if (!/^\d+$/.test(text) || !Number.isSafeInteger(count) || count < minimum) {
      throw new InvalidArgumentError(`Must be a whole number, ${minimum} or more.`);
    }
    if (count > maximum) throw new InvalidArgumentError(`Must be at most ${maximum}.`);
    return count;
  };
}

/** Parses a positive number. */
export function parseAmount(text: string): number {
  const amount = Number(text);
  if (!/^\d+(\.\d+)?$/.test(text) || !(amount > 0)) throw new InvalidArgumentError('Write it like 5 or 0.5.');
  return amount;
}

/** Parses the booleans of Go programs, which charts and scripts use. */
export function parseBoolean(text: string): boolean {
  if (['true', '1'].includes(text.toLowerCase())) return true;
  if (['false', '0'].includes(text.toLowerCase())) return false;
  throw new InvalidArgumentError('Must be true, false, 1 or 0.');
}

/** Parses namespaces, separated by commas, and adds them to those given before. */
export function parseNamespaces(text: string, before: readonly string[] = []): string[] {
  const names = text.split(',').map((name) => parseNamespace(name.trim()));
  return [...new Set([...before, ...names])];
}

/** Accepts a DNS subdomain. */
export function parseObjectName(text: string): string {
  if (!isObjectName(text))
    throw new InvalidArgumentError('Must be the name of an object: lower-case letters, digits, - and dots.');
  return text;
}

/** Accepts a DNS label. */
export function parseNamespace(text: string): string {
  if (!isObjectName(text) || text.length > 63 || text.includes('.'))
    throw new InvalidArgumentError('Must be the name of a namespace: lower-case letters, digits and -.');
  return text;
}

/** Parses names of lint profiles, separated by commas, and adds them to those given before. */
export function parseProfiles(text: string, before: readonly Profile[] = []): Profile[] {
  const known = Object.keys(PROFILES) as Profile[];
  const profiles = text.split(',').map((part) => {
    const profile = known.find((name) => name === part.trim());
    if (profile === undefined) throw new InvalidArgumentError(`Allowed are ${known.join(', ')}.`);
    return profile;
  });
  return [...new Set([...before, ...profiles])];
}

/** Returns the environment variable of an option of `manager`: `AUDIT_POLICY_DRY_RUN` for `dry-run`. */
export function toEnvName(option: string): string {
  return `AUDIT_POLICY_${option.replaceAll('-', '_').toUpperCase()}`;
}
