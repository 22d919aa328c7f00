import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { isObject } from '../../../src/api/json.ts';
import { cacheRoot } from '../../control-plane/paths.ts';

/** Returns LuaJIT from the PATH, or installs it from conda-forge. Fluent Bit embeds LuaJIT. */
export async function findLua(): Promise<string> {
  if (spawnSync('luajit', ['-v']).status === 0) return 'luajit';
  const prefix = join(cacheRoot(), 'luajit');
  const program = join(prefix, 'bin', 'luajit');
  const channel = ['--override-channels', '--channel', 'conda-forge'];
  if (!existsSync(program))
    await promisify(execFile)('micromamba', [
      'create',
      '--yes',
      '--quiet',
      '--prefix',
      prefix,
      ...channel,
      'luajit',
    ]);
  return program;
}

/** Serializes an input for ask.lua as a single line of Lua. */
export function toLuaInput({
  text,
  lines,
  form,
}: {
  text: string;
  lines: readonly string[];
  form: string;
}): string {
  const records = lines.map(
    (line) => (form === 'parsed' ? tryParseObject(line) : undefined) ?? { log: line },
  );
  // Wrap each record in its own function, because a Lua function can hold only 65,536 constants.
  const makers = records.map((record) => `function() return ${toLuaValue(record)} end`);
  return `return ${toLuaValue(text)}, {${makers.join()}}`;
}

function tryParseObject(line: string): object | undefined {
  try {
    const value: unknown = JSON.parse(line);
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

function toLuaValue(value: unknown): string {
  if (typeof value === 'string')
    return `"${value.replaceAll(/["\\\p{Cc}]/gu, (char) => `\\u{${char.charCodeAt(0).toString(16)}}`)}"`;
  if (Array.isArray(value)) return `array{${value.map(toLuaValue).join()}}`;
  if (!isObject(value)) return value === null ? 'flb_null' : JSON.stringify(value);
  return `{${Object.entries(value)
    .map(([key, child]) => `[${toLuaValue(key)}]=${toLuaValue(child)}`)
    .join()}}`;
}
