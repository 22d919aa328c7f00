import { pino, stdSerializers, type DestinationStream, type Logger, type LoggerOptions } from 'pino';
import { getLogFields } from './log-scope.ts';

export type { Logger };

/**
 * Characters that JSON leaves unescaped but a terminal obeys: C1 controls, and invisible or
 * direction-changing characters.
 */
const UNSAFE = /[\u007f-\u009f\p{Cf}\p{Cs}\u2028\u2029]/gu;

/**
 * Writes one JSON object per line to standard output or to `destination`.
 * Values are escaped, so names from users can neither forge a line nor move a cursor. Objects of the API are
 * never logged whole.
 */
export function createLogger(level: string, destination?: DestinationStream): Logger {
  const options: LoggerOptions = {
    level,
    base: null,
    formatters: { level: (label) => ({ level: label }) },
    timestamp: pino.stdTimeFunctions.isoTime,
    mixin: getLogFields,
    serializers: { err: describeError, retryInMs: (ms: number) => Math.round(ms) },
    hooks: { streamWrite: (line) => line.replace(UNSAFE, escapeCodeUnits) },
  };
  return destination === undefined ? pino(options) : pino(options, destination);
}

function escapeCodeUnits(character: string): string {
  return character
    .split('')
    .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
    .join('');
}

/** The code and message of an API error are enough. Only unexpected errors need a stack. */
function describeError(error: unknown): unknown {
  if (error instanceof Error && 'code' in error && error.name === 'KubeError') {
    const status = 'status' in error ? error.status : undefined;
    return {
      type: error.name,
      code: error.code,
      ...(status === undefined ? {} : { status }),
      message: error.message,
    };
  }
  return error instanceof Error ? stdSerializers.err(error) : error;
}
