import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { eventually } from '../support/eventually.ts';
import { dig } from '../support/json.ts';
import { COLLECTOR_ENV } from './examples.ts';
import { assertShortened, buildEvent, buildLargeEvents } from './large-events.ts';
import { RunningExample, type ReadConfig, type StoredRecord } from './running.ts';

export const MAX_LOKI_EVENT_BYTES = 256_000;
export const LOKI_ENV = { ...COLLECTOR_ENV, MAX_EVENT_BYTES: '250000' };
export const PATIENCE = { timeoutMs: 180_000 };

export const readAuditId = (line: string): string => String(dig(JSON.parse(line), 'auditID'));

/** An audit log in a temporary folder, and an example that ships the log to its store. */
export class Shipment {
  readonly root = mkdtempSync(join(tmpdir(), 'collector-examples-'));
  readonly example = new RunningExample();
  readonly #log: string;
  readonly #expected: string[] = [];

  constructor(log: string) {
    this.#log = this.root + log;
    mkdirSync(dirname(this.#log), { recursive: true });
  }

  /** Appends lines to the log. The store must get those in `expected`. */
  write(lines: readonly string[], expected = lines): void {
    appendFileSync(this.#log, lines.map((line) => `${line}\n`).join(''));
    this.#expected.push(...expected.map(readAuditId));
  }

  /** Lets the store answer with `status`, and waits until the store has rejected the events that `write` appends. */
  async reject(status: number, write: () => void): Promise<void> {
    this.example.status = status;
    write();
    await eventually(() => assert.equal(this.example.answers.at(-1), status), PATIENCE);
  }

  /** Waits until the store has all expected events and no others, and returns them by their audit ID. */
  async waitUntilStored(): Promise<Map<string, StoredRecord>> {
    return await eventually(() => {
      const stored = new Map(this.example.records.map((record) => [readAuditId(record.body), record]));
      assert.deepEqual([...stored.keys()].sort(), this.#expected.toSorted());
      return stored;
    }, PATIENCE);
  }

  async stop(): Promise<void> {
    await this.example.stop();
    rmSync(this.root, { recursive: true });
  }
}

export interface Subject {
  program: string;
  readConfig: ReadConfig;
  log: string;
}

async function withShipment(
  { program, readConfig, log }: Subject,
  check: (shipment: Shipment) => Promise<void>,
): Promise<void> {
  const shipment = new Shipment(log);
  try {
    await shipment.example.prepare(program, readConfig(shipment.root), join(shipment.root, 'state'));
    await check(shipment);
  } finally {
    await shipment.stop();
  }
}

const buildEvents = (prefix: string): string[] =>
  Array.from({ length: 50 }, (_, index) => buildEvent(`${prefix}-${index}`));

/** The store answers 401, 400 and 404, and the collector is stopped and then killed. Afterwards, the store must get every event. */
export async function assertSurvivesRejections(subject: Subject): Promise<void> {
  await withShipment(subject, async (shipment) => {
    const { example } = shipment;
    void example.run();
    for (const status of [401, 400, 404])
      await shipment.reject(status, () => shipment.write(buildEvents(`during-${status}`)));
    for (const [signal, status] of [
      ['SIGTERM', 403],
      ['SIGKILL', 500],
    ] as const) {
      await example.stop(signal);
      await shipment.reject(status, () => void example.run());
    }
    example.status = 200;
    shipment.write(buildEvents('afterwards'));
    await shipment.waitUntilStored();
  });
}

/** Asserts that padded requests reach the store in their shortened form, and within the default limits of VictoriaLogs. */
export async function assertShipsPaddedEvents(subject: Subject): Promise<void> {
  await withShipment(subject, async (shipment) => {
    const padded = buildLargeEvents(2_200_000);
    const small = [
      buildEvent('small'),
      buildEvent('many-fields', { requestObject: { items: Array.from({ length: 2000 }, () => 'a') } }),
      buildEvent('long-keys', {
        requestObject: { ['a'.repeat(10_000)]: Array.from({ length: 500 }, () => 'a') },
      }),
    ];
    shipment.write([...padded, ...small]);
    void shipment.example.run();
    const stored = await shipment.waitUntilStored();
    for (const line of padded) assertShortened(line, stored.get(readAuditId(line))!.body);
    for (const line of small) assert.equal(stored.get(readAuditId(line))!.body, line);
    for (const [id, record] of stored) {
      assert.ok(Object.keys(record.labels).length < 1000, `${id} has too many fields`);
      assert.equal(record.labels['k8s.cluster.name'], 'edge-1');
    }
  });
}

/** An event above Loki's limit blocks the queue until the user sets MAX_EVENT_BYTES. Then the queued events must arrive as Loki needs them. */
export async function assertFitsLoki(subject: Subject): Promise<void> {
  await withShipment(subject, async (shipment) => {
    const { example } = shipment;
    const padded = buildEvent('padded', { userAgent: 'a'.repeat(300_000) });
    example.maxEventBytes = MAX_LOKI_EVENT_BYTES;
    shipment.write([padded, buildEvent('small')]);
    void example.run();
    await eventually(() => assert.ok(example.answers.includes(400)), PATIENCE);
    await example.stop();
    void example.run(LOKI_ENV);
    const stored = await shipment.waitUntilStored();
    assertShortened(padded, stored.get('padded')!.body);
    assert.deepEqual([...example.tenants], ['audit']);
    for (const { hasTime, labels } of stored.values())
      assert.deepEqual([hasTime, labels['service.name']], [false, 'audit']);
  });
}
