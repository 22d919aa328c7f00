import { pino, stdSerializers, type DestinationStream, type Logger, type LoggerOptions } from 'pino';
import { getLogFields } from './log-scope.ts';

export type { Logger };

/** Characters that JSON does not escape but terminals interpret: C1 controls, and invisible or bidirectional formatting characters. */
const UNSAFE_CHARS = /[\u007f-\u009f\p{Cf}\p{Cs}\u2028\u2029]/gu;

/**
 * Creates a logger that writes one JSON object per line to stdout or `destination`. Values are escaped, so user-supplied names cannot forge
 * log lines or inject terminal sequences. API objects are never logged in full.
 */
export function createLogger(level: string, destination?: DestinationStream): Logger {
  const options: LoggerOptions = {
    level,
    base: null,
    formatters: { level: (label) => ({ level: label }) },
    timestamp: pino.stdTimeFunctions.isoTime,
    mixin: getLogFields,
    serializers: { err: describeError, retryInMs: (ms: number) => Math.round(ms) },
    hooks: { streamWrite: (line) => line.replace(UNSAFE_CHARS, escapeCodeUnits) },
  };
  return destination === undefined ? pino(options) : pino(options, destination);
}

function escapeCodeUnits(character: string): string {
  return character
    .split('')
    .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
    .join('');
}

/** API errors are logged with their code and message only. Unexpected errors include a stack trace. */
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
