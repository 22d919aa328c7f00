import * as fc from 'fast-check';
import { condense } from '../../../src/shipper/condense.ts';
import { prepareEvents } from '../../../src/shipper/events.ts';
import { LineDecoder, MAX_LINE_BYTES } from '../../../src/shipper/lines.ts';
import { MIN_EVENT_BYTES, shortenEvent } from '../../../src/shipper/shorten.ts';
import {
  assertShortened,
  buildEvent,
  buildLargeEvents,
  buildUnparsableEvents,
} from '../../collectors/large-events.ts';
import { toRecords } from './rig.ts';

const splitEvents = (lines: Buffer) =>
  prepareEvents(lines, { maxEventBytes: 250_000 }).map(({ bytes }) => String(bytes));

/** Restarts the decoder from its saved state after each chunk. */
function decode(bytes: Buffer, size: number, isPodLog = true): Buffer {
  let decoder = new LineDecoder(isPodLog);
  const output: Buffer[] = [];
  for (let start = 0; start < bytes.length; start += size) {
    output.push(...decoder.push(bytes.subarray(start, start + size)));
    decoder = new LineDecoder(isPodLog, decoder.save());
  }
  return Buffer.concat([...output, ...decoder.endLog()]);
}

const words = fc.constantFrom(
  '2026-12-01T10:00:00Z',
  ' ',
  'stdout',
  'stderr',
  ' F ',
  ' P ',
  ':',
  '\r',
  '\0',
  '😀',
  '{',
  ' stdout F ',
);
const sizes = fc.integer({ min: 1, max: 200 });

test("a Pod's log gives exactly its standard output, whatever the lines contain", async () => {
  const lines = fc.array(
    fc.record({
      text: fc.string({ unit: words, minLength: 1 }),
      stream: fc.constantFrom('stdout', 'stderr'),
    }),
  );
  await fc.assert(
    fc.property(lines, sizes, sizes, (written, recordSize, chunkSize) => {
      const log = Buffer.concat(written.flatMap(({ text, stream }) => toRecords(text, recordSize, stream)));
      const expected = written.filter(({ stream }) => stream === 'stdout').map(({ text }) => `${text}\n`);
      expect(decode(log, chunkSize).toString()).toBe(expected.join(''));
    }),
  );
});

test('any bytes give the same whole lines in any chunks, and do not hide the next event', async () => {
  const noise = fc.array(
    fc.oneof(
      fc.uint8Array({ maxLength: 4 }),
      fc.oneof(words, fc.constant('\n')).map((word) => Buffer.from(word)),
    ),
    { size: 'large' },
  );
  const event = buildEvent('next');
  await fc.assert(
    fc.property(noise, sizes, (parts, size) => {
      const log = Buffer.concat([...parts, Buffer.from('\n'), ...toRecords(event, 100)]);
      const output = decode(log, size);
      expect(output.equals(decode(log, log.length))).toBe(true);
      expect(splitEvents(output).at(-1)).toBe(event);
    }),
  );
});

test("an event in another event's body stays there", () => {
  const line = buildEvent('outer', { requestObject: JSON.parse(buildEvent('inner')) as unknown });
  expect(splitEvents(Buffer.from(`${line}\n`))).toEqual([line]);
});

test.each([250_000, 1_900_000])('an event above %d bytes keeps who did what', (bytes) => {
  for (const line of [...buildLargeEvents(bytes), ...buildUnparsableEvents('a'.repeat(bytes))]) {
    const short = shortenEvent(line, bytes);
    assertShortened(line, short);
    expect(Buffer.byteLength(short)).toBeLessThanOrEqual(bytes);
    expect(short).not.toContain('HUSH');
  }
});

test('every event fits the smallest limit', () => {
  for (const line of buildLargeEvents(250_000)) {
    const short = shortenEvent(line, MIN_EVENT_BYTES);
    expect(Buffer.byteLength(short)).toBeLessThanOrEqual(MIN_EVENT_BYTES);
    expect(JSON.parse(short)).toMatchObject({ verb: 'update', responseStatus: { code: 200 } });
  }
});

test.each([
  [
    'many items',
    { responseObject: { items: Array(MAX_LINE_BYTES / 1024 + 9000).fill({ a: 'a'.repeat(999) }) } },
  ],
  [
    'a long uid, and a body that imitates a result',
    {
      objectRef: { resource: 'pods', uid: '"'.repeat(9e6), apiGroup: 'apps' },
      requestObject: {
        metadata: { uid: '"'.repeat(9e6) },
        responseStatus: { code: 403 },
        stageTimestamp: '2001',
      },
    },
  ],
])('a line above the limit for memory keeps its own fields: %s', (_, fields) => {
  const line = buildEvent('huge', fields);
  const read = decode(Buffer.from(`${line}\n`), 2 ** 24 + 2 ** 20, false);
  expect(read.length).toBeLessThan(line.length);
  const [sent] = splitEvents(read);
  assertShortened(line, sent!);
  expect(JSON.parse(sent!)).not.toHaveProperty('requestObject');
});

test('an event that is condensed at any place keeps everything but its bodies', async () => {
  const texts = fc.string({ unit: fc.constantFrom('"', '\\', '\u0001', '{', ']', 'u', 'é', ':') });
  await fc.assert(
    fc.property(fc.jsonValue({ stringUnit: 'binary' }), texts, fc.nat(), (body, text, length) => {
      const fields = {
        userAgent: text,
        responseStatus: { code: 422, details: { causes: [{ text }, body] } },
      };
      const line = Buffer.from(buildEvent('a', { ...fields, requestObject: [text, body, text] }));
      const at = line.length - (length % 400);
      const whole = condense(Buffer.concat([condense(line.subarray(0, at)), line.subarray(at)]));
      const responseStatus = { code: 422, details: { causes: [] } };
      expect(whole.toString()).toBe(
        `\t${buildEvent('a', { userAgent: text, responseStatus, requestObject: [] })}`,
      );
    }),
  );
});

test('a padded address keeps its command', () => {
  const line = buildEvent('a', { requestURI: `/exec?x=${'a'.repeat(260_000)}&command=reboot` });
  expect(shortenEvent(line, 250_000)).toContain('command=reboot');
});

test('a damaged event keeps its request, and any other line its beginning', () => {
  const line = buildEvent('torn', { requestObject: { data: 'a'.repeat(300_000) } }).slice(0, 290_000);
  expect(JSON.parse(shortenEvent(line, 250_000))).toMatchObject({
    auditID: 'torn',
    responseStatus: { code: 200 },
  });
  expect(shortenEvent('€'.repeat(300_000), 240_000)).toBe('€'.repeat(80_000));
});
