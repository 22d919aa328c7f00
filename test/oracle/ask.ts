import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { Readable } from 'node:stream';
import { ensureOracle, type OracleVersion } from './build.ts';

/**
 * Sends all queries to the oracle in one run and returns the answers in order. A query is a test vector without `expect`: {kind: 'render' |
 * 'policy' | 'decode' | 'evaluate', ...}. Rejects with the oracle's message if a query cannot be parsed.
 */
export async function askOracle(questions: readonly object[], version?: OracleVersion): Promise<unknown[]> {
  const child = spawn(await ensureOracle(version), { stdio: ['pipe', 'pipe', 'pipe'] });
  const closed = once(child, 'close');
  const lines = Readable.from(
    (function* () {
      for (const question of questions) yield `${JSON.stringify(question)}\n`;
    })(),
  );
  // If the oracle fails, it closes its stdin. Its message on stderr gives the reason.
  const asking = pipeline(lines, child.stdin).catch(() => undefined);
  const [answered, complaint] = await Promise.all([text(child.stdout), text(child.stderr), asking, closed]);
  if (child.exitCode !== 0)
    throw new Error(`the oracle failed (${String(child.exitCode)}): ${complaint.trim()}`);
  return answered
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => readExpectation(JSON.parse(line)));
}

function readExpectation(answer: unknown): unknown {
  if (typeof answer === 'object' && answer !== null && 'expect' in answer) return answer.expect;
  throw new Error('the oracle answered without `expect`');
}
