import { isTime } from '../go-time.ts';

/** The resolved value of an untagged plain scalar in YAML 1.1. `merge` represents `<<`, which is only special when used as a key. */
export type PlainScalar =
  | { kind: 'null'; value: null }
  | { kind: 'bool'; value: boolean }
  | { kind: 'int'; value: number | bigint }
  | { kind: 'float'; value: number }
  | { kind: 'timestamp' | 'str' | 'merge'; value: string };

const NULL_WORDS = new Set(['', '~', 'null', 'Null', 'NULL']);
const TRUE_WORDS = new Set(['y', 'Y', 'yes', 'Yes', 'YES', 'true', 'True', 'TRUE', 'on', 'On', 'ON']);
const FALSE_WORDS = new Set(['n', 'N', 'no', 'No', 'NO', 'false', 'False', 'FALSE', 'off', 'Off', 'OFF']);
const FLOAT_WORDS = new Map<string, number>([
  ...['.nan', '.NaN', '.NAN'].map((word): [string, number] => [word, NaN]),
  ...['.inf', '.Inf', '.INF', '+.inf', '+.Inf', '+.INF'].map((word): [string, number] => [word, Infinity]),
  ...['-.inf', '-.Inf', '-.INF'].map((word): [string, number] => [word, -Infinity]),
]);

const DECIMAL_FLOAT = /^[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?$/;
const GO_LEADING_DOT_FLOAT = /^\.[0-9](?:_?[0-9])*(?:[eE][-+]?[0-9](?:_?[0-9])*)?$/;
const BASE_60 = /^[-+]?[0-9][0-9_]*(?::[0-5]?[0-9])+(?:\.[0-9_]*)?$/;
/** Matches the four layouts that yaml.v2 passes to Go's `time.Parse`. Only the layouts with a `T` separator include a time zone. */
const TIMESTAMP =
  /^([0-9]{4})-([0-9]{1,2})-([0-9]{1,2})(?:(?:[Tt](?=[0-9:.,]*[-+Z])| +(?=[0-9:.,]*$))([0-9]{1,2}):([0-9]{1,2}):([0-9]{1,2})(?:[.,][0-9]+)?(?:Z|[-+]([0-9]{2}):([0-9]{2}))?)?$/;

const MIN_INT64 = -(2n ** 63n);
export const MAX_INT64 = 2n ** 63n - 1n;
const MAX_UINT64 = 2n ** 64n - 1n;

/**
 * Resolves an untagged plain scalar like `resolve` in go.yaml.in/yaml/v2 v2.4.4, which both kube-apiserver and sigs.k8s.io/yaml use.
 * Integers above 2^53 become bigints, and base-60 numbers remain strings. Timestamps are not parsed into dates, because only the emitter
 * needs to recognize them.
 */
export function resolvePlainScalar(text: string): PlainScalar {
  if (NULL_WORDS.has(text)) return { kind: 'null', value: null };
  if (TRUE_WORDS.has(text)) return { kind: 'bool', value: true };
  if (FALSE_WORDS.has(text)) return { kind: 'bool', value: false };
  if (text === '<<') return { kind: 'merge', value: text };
  const word = FLOAT_WORDS.get(text);
  if (word !== undefined) return { kind: 'float', value: word };
  const first = text[0] ?? '';
  if (first === '.') return parseLeadingDotFloat(text) ?? { kind: 'str', value: text };
  if (first === '+' || first === '-' || (first >= '0' && first <= '9')) {
    if (isTime(TIMESTAMP.exec(text))) return { kind: 'timestamp', value: text };
    const plain = text.replaceAll('_', '');
    return parseInteger(plain) ?? parseDecimalFloat(plain) ?? { kind: 'str', value: text };
  }
  return { kind: 'str', value: text };
}

/** Resolves a tagged scalar, or returns undefined if the value does not match the tag. As in yaml.v2, unknown tags yield strings. */
export function resolveTagged(tag: string, text: string): PlainScalar | undefined {
  const [, type] = /^tag:yaml\.org,2002:(null|bool|int|float|timestamp|binary)$/.exec(tag) ?? [];
  if (type === undefined) return { kind: 'str', value: text };
  if (type === 'binary') return decodeBinary(text.replaceAll(/[\r\n]/g, ''));
  const scalar = resolvePlainScalar(text);
  if (type === 'float' && scalar.kind === 'int' && scalar.value <= MAX_INT64)
    return { kind: 'float', value: Number(scalar.value) };
  return scalar.kind === type ? scalar : undefined;
}

/** Decodes base64. Data that is not valid UTF-8 is rejected, because converting it to a string would corrupt it. */
function decodeBinary(base64: string): PlainScalar | undefined {
  const value = Buffer.from(base64, 'base64').toString();
  return Buffer.from(value).toString('base64') === base64 ? { kind: 'str', value } : undefined;
}

/** Reports whether text looks like a base-60 number, such as `12:30:45`. yaml.v2 reads these as strings but quotes them on output. */
export function isBase60Float(text: string): boolean {
  return BASE_60.test(text);
}

function parseLeadingDotFloat(text: string): PlainScalar | undefined {
  return GO_LEADING_DOT_FLOAT.test(text) ? parseFiniteFloat(text.replaceAll('_', '')) : undefined;
}

function parseDecimalFloat(plain: string): PlainScalar | undefined {
  return DECIMAL_FLOAT.test(plain) ? parseFiniteFloat(plain) : undefined;
}

/** Go's `ParseFloat` fails on overflow, in which case the scalar remains a string. */
function parseFiniteFloat(digits: string): PlainScalar | undefined {
  const value = Number(digits);
  return Number.isFinite(value) ? { kind: 'float', value } : undefined;
}

/** Mirrors Go's `ParseInt` and `ParseUint` with base 0, plus yaml.v2's own `0b` handling, which allows a sign after the prefix. */
function parseInteger(plain: string): PlainScalar | undefined {
  const signedBinary = /^0b([-+])([01]+)$/.exec(plain);
  if (signedBinary) return toInt64(signedBinary[1] ?? '', parseMagnitude('0b', signedBinary[2] ?? ''));
  const parts = /^([-+]?)(?:0[xX]([0-9a-fA-F]+)|0[bB]([01]+)|0[oO]?([0-7]+)|([1-9][0-9]*|0))$/.exec(plain);
  if (!parts) return undefined;
  const [, sign = '', hex, decodeBinary, octal, decimal = ''] = parts;
  if (hex !== undefined) return toInt64(sign, parseMagnitude('0x', hex));
  if (decodeBinary !== undefined) return toInt64(sign, parseMagnitude('0b', decodeBinary));
  return toInt64(sign, octal === undefined ? parseMagnitude('', decimal) : parseMagnitude('0o', octal));
}

/** Keeps at most 66 significant digits, which is enough to overflow 64 bits. This stops a huge input from creating a huge bigint. */
function parseMagnitude(prefix: string, digits: string): bigint {
  const significant = digits.replace(/^0+/, '').slice(0, 66);
  return significant === '' ? 0n : BigInt(prefix + significant);
}

function toInt64(sign: string, magnitude: bigint): PlainScalar | undefined {
  const value = sign === '-' ? -magnitude : magnitude;
  if (value < MIN_INT64 || value > (sign === '' ? MAX_UINT64 : MAX_INT64)) return undefined;
  return { kind: 'int', value: Number.isSafeInteger(Number(value)) ? Number(value) : value };
}
