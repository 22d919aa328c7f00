import type { Command } from 'commander';
import { addAssumedVersionOption, type AssumedVersionOption } from '../../input/options.ts';
import type { Io } from '../../io.ts';
import { follow, type ChangeHandler, type ItemSource, type NamespacedName } from '../read/follow.ts';
import { Printer, type View } from './printer.ts';
import type { Fleet } from '../read/read-fleet.ts';
import { addOutputOption, addScopeOptions, type OutputFormat, type ScopeOptions } from '../read/session.ts';

export interface ShowOptions extends ScopeOptions, AssumedVersionOption {
  output?: OutputFormat;
  headers?: boolean;
  watch?: boolean;
  /** The number of milliseconds after which the command stops watching. */
  timeout?: number;
}

export function addShowOptions(command: Command): Command {
  addOutputOption(addScopeOptions(command), ['wide', 'json', 'yaml', 'name']);
  return addAssumedVersionOption(command)
    .option('--no-headers', 'print only the rows of the table')
    .option('-w, --watch', 'keep running, and print changes');
}

export function createFleetSource<T extends NamespacedName>(
  fleet: Fleet,
  read: () => Promise<readonly T[]>,
): ItemSource<T> {
  return {
    clock: fleet.session.clock,
    read,
    follow: (known, onChange, signal) => follow(fleet, known, read, onChange, signal),
  };
}

export interface ShowHooks<T> {
  /** Returns additional top-level fields for JSON and YAML output. */
  summary?: (items: readonly T[]) => Promise<object>;
  /** Returns the text to print above the table. */
  heading?: (items: readonly T[]) => Promise<string>;
  isComplete?: (items: readonly T[]) => boolean | Promise<boolean>;
  onTimeout?: () => void;
}

/** Prints the items and returns their final state. With `--watch`, keeps printing changes until done or interrupted. */
export async function show<T extends NamespacedName>(
  view: View<T>,
  source: ItemSource<T>,
  options: ShowOptions,
  io: Io,
  { summary, heading, ...hooks }: ShowHooks<T> = {},
): Promise<readonly T[]> {
  const printer = new Printer(view, options, io);
  const items = await source.read();
  const isTable = options.output === undefined || options.output === 'wide';
  if (heading && isTable && options.headers !== false) io.out(await heading(items));
  if (options.watch !== true) {
    // Like kubectl, do not print headers if there are no rows.
    if (items.length > 0 || !isTable) printer.printAll(items, await summary?.(items));
    return items;
  }
  if (options.output === 'json' || options.output === 'yaml') printer.printChanged(items);
  else printer.printAll(items);
  return watchItems(source, items, { ...options, ...hooks }, io, (changed) => {
    if (changed.length > 0) printer.printChanged(changed);
  });
}

/** Prints changes until the items are complete, the time is up or the user interrupts. Returns the final items. */
export async function watchItems<T>(
  source: ItemSource<T>,
  known: readonly T[],
  { isComplete = () => false, onTimeout, timeout = Infinity }: ShowHooks<T> & { timeout?: number },
  io: Io,
  print: ChangeHandler<T>,
): Promise<readonly T[]> {
  let items = known;
  const complete = new AbortController();
  if (await isComplete(items)) complete.abort();
  const stop = AbortSignal.any([
    io.stopSignal(),
    complete.signal,
    ...(io.outputEnded ? [io.outputEnded] : []),
  ]);
  const onChange: ChangeHandler<T> = async (changed, all) => {
    await print(changed, all);
    items = all;
    if (await isComplete(items)) complete.abort();
  };
  const timer = source.clock.setTimeout(() => {
    onTimeout?.();
    complete.abort();
  }, timeout);
  try {
    if (!stop.aborted) await source.follow(items, onChange, stop);
  } finally {
    timer.cancel();
  }
  return items;
}
