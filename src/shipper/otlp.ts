import type { IncomingHttpHeaders } from 'node:http';
import { ProtobufLogsSerializer } from '@opentelemetry/otlp-transformer';
import { at, type JsonObject } from '../api/json.ts';
import type { Answer } from './sender.ts';
import { parseObject } from './shorten.ts';

/** This module has the formats of https://opentelemetry.io/docs/specs/otlp/#otlphttp. */

export interface Origin {
  readonly cluster: string;
  readonly node: string;
}

export const PROTOBUF = 'application/x-protobuf';
const MAX_RETRY_AFTER_MS = 60_000;

/** The numbers of the fields in opentelemetry/proto/logs/v1/logs.proto. */
const [RESOURCE_LOGS, RESOURCE, SCOPE_LOGS, RECORD] = [1, 1, 2, 2];
const [TIME, BODY, OBSERVED_TIME] = [1, 5, 11];
const [ATTRIBUTE, KEY, VALUE, STRING] = [1, 1, 2, 1];
const TIMES_BYTES = 18;

const sharedBuffer = Buffer.allocUnsafe(2 ** 20);

/**
 * Encodes an ExportLogsServiceRequest, which is valid until the next call. OpenTelemetry's own encoder takes only strings, and converting
 * the events would cost more than everything else here. Each record is a nanosecond later than the one before, so a store keeps their order.
 */
export function encodeRequest(events: readonly Buffer[], origin: Origin, timeMs: number): Buffer {
  const resource = encodeResource(origin);
  const records = events.reduce((sum, { length }) => sum + measureField(measureRecord(length)), 0);
  const logs = resource.length + measureField(records);
  const size = measureField(logs);
  const buffer = size > sharedBuffer.length ? Buffer.allocUnsafe(size) : sharedBuffer;
  const view = new DataView(buffer.buffer, buffer.byteOffset, size);
  let end = writeHead(buffer, 0, RESOURCE_LOGS, logs);
  end = writeHead(buffer, end + resource.copy(buffer, end), SCOPE_LOGS, records);
  let time = BigInt(Math.round(timeMs)) * 1_000_000n;
  for (const event of events) {
    end = writeHead(buffer, end, RECORD, measureRecord(event.length));
    for (const field of [TIME, OBSERVED_TIME]) {
      buffer[end] = (field << 3) | 1;
      view.setBigUint64(end + 1, time, true);
      end += TIMES_BYTES / 2;
    }
    end = writeHead(buffer, writeHead(buffer, end, BODY, measureField(event.length)), STRING, event.length);
    buffer.set(event, end);
    end += event.length;
    time++;
  }
  return buffer.subarray(0, size);
}

function encodeResource({ cluster, node }: Origin): Buffer {
  const attributes = Object.entries({
    'k8s.cluster.name': cluster,
    'k8s.node.name': node,
    'service.name': 'audit',
    'service.instance.id': `${cluster}/${node}`,
  }).map(([key, value]) => {
    const text = encodeField(STRING, Buffer.from(value));
    return encodeField(ATTRIBUTE, encodeField(KEY, Buffer.from(key)), encodeField(VALUE, text));
  });
  return encodeField(RESOURCE, ...attributes);
}

function encodeField(field: number, ...parts: Buffer[]): Buffer {
  const [head, content] = [Buffer.allocUnsafe(6), Buffer.concat(parts)];
  return Buffer.concat([head.subarray(0, writeHead(head, 0, field, content.length)), content]);
}

/** Returns the size of a length-delimited field with this much content. */
const measureField = (bytes: number): number => 1 + Math.ceil((32 - Math.clz32(bytes | 1)) / 7) + bytes;
const measureRecord = (bytes: number): number => TIMES_BYTES + measureField(measureField(bytes));

/** Writes the number and the length of a field, and returns the index of its content. */
function writeHead(buffer: Buffer, start: number, field: number, bytes: number): number {
  let end = start;
  let rest = bytes;
  buffer[end++] = (field << 3) | 2;
  for (; rest > 127; rest >>>= 7) buffer[end++] = (rest & 127) | 128;
  buffer[end++] = rest;
  return end;
}

export interface Response {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** @param records the number of records in the request */
export function readAnswer({ body, headers, status }: Response, records: number, nowMs: number): Answer {
  const reason = `${status} ${body.toString()}`;
  if (status === 400 || status === 413) return { result: 'invalid', reason };
  if (status >= 300) {
    const result = status < 400 || status === 401 || status === 404 ? 'rejected' : 'busy';
    return { result, reason, retryAfterMs: readRetryAfter(headers['retry-after'] ?? '', nowMs) };
  }
  const decoded = decodeResponse(body, headers['content-type'] ?? '');
  // A login page or another program can also answer 200.
  if (decoded === undefined || Object.keys(decoded).some((key) => !/^partial_?success$/i.test(key)))
    return { result: 'rejected', reason: `the answer is not OTLP: ${reason}` };
  // Protobuf's JSON has two spellings of each name, and writes large integers as strings.
  const [partial] = Object.values(decoded);
  const rejected = Number(at(partial, 'rejectedLogRecords') ?? at(partial, 'rejected_log_records') ?? 0);
  const message = [at(partial, 'errorMessage'), at(partial, 'error_message')].join('');
  if (rejected === 0) return { result: 'accepted', reason: message };
  return { result: rejected < records ? 'partial' : 'invalid', reason: `${rejected} rejected: ${message}` };
}

function decodeResponse(body: Buffer, type: string): JsonObject | undefined {
  if (body.length === 0) return {};
  return type.startsWith(PROTOBUF)
    ? { ...ProtobufLogsSerializer.deserializeResponse(body) }
    : parseObject(body.toString());
}

/** The header has either seconds or a date. */
function readRetryAfter(header: string, nowMs: number): number {
  const ms = /^[\d.]+$/.test(header) ? Number(header) * 1000 : Date.parse(header) - nowMs;
  return Math.min(Math.max(ms || 0, 0), MAX_RETRY_AFTER_MS);
}
