import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Collector } from '../../src/logs/collectors/collector-text.ts';
import { findLua, toLuaInput } from './fluent-bit/lua.ts';
import { go } from '../control-plane/go.ts';
import { cacheRoot } from '../control-plane/paths.ts';

/** A configuration from `renderCollectorConfig`, and the log lines to run through it. */
export interface CollectorInput {
  text: string;
  lines: readonly string[];
  form: Form;
}

/** How a receiver delivers an event: as text, as a map, or as text with its fields copied into attributes. */
export type Form = 'text' | 'parsed' | 'attributes';

/** Builds the collector from `otel/main.go` and returns the path of the binary. Go recompiles only what has changed. */
export async function buildOtel(): Promise<string> {
  const program = join(cacheRoot(), 'bin', 'otel');
  const cwd = join(import.meta.dirname, 'otel');
  await go(['build', '-trimpath', '-o', program, '.'], { cwd, nice: true, env: { CGO_ENABLED: '0' } });
  return program;
}

async function buildVector(): Promise<string> {
  const target = join(cacheRoot(), 'vector');
  const args = ['cargo', 'build', '--release', '--locked', '--target-dir', target];
  const cwd = join(import.meta.dirname, 'vector');
  const [status] = (await once(spawn('nice', args, { cwd, stdio: 'inherit' }), 'close')) as [number | null];
  if (status !== 0) throw new Error(`cargo failed (${String(status)}). This test needs Rust 1.100 or newer.`);
  return join(target, 'release', 'vector-filter');
}

/** For each input, yields the collector's output lines in order, with null for each dropped line. */
export async function* runCollector(
  collector: Collector,
  inputs: Iterable<CollectorInput>,
): AsyncGenerator<(string | null)[]> {
  const isLua = collector === 'fluent-bit';
  const program = await { otel: buildOtel, vector: buildVector, 'fluent-bit': findLua }[collector]();
  const child = spawn(program, [isLua ? join(import.meta.dirname, 'fluent-bit', 'ask.lua') : 'ask'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const closed = once(child, 'close');
  const answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  for (const input of inputs) {
    child.stdin.write(`${isLua ? toLuaInput(input) : JSON.stringify(input)}\n`);
    const answer = await answers.next();
    if (answer.done) throw new Error(`the collector failed for\n${input.text}`);
    yield JSON.parse(answer.value) as (string | null)[];
  }
  child.stdin.end();
  await closed;
}
