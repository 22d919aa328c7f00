import type { MessagePort, Worker } from 'node:worker_threads';
import type { AuditPolicy } from '../../../policy/types.ts';
import { SeenEvents } from '../../../simulate/duplicates.ts';
import { type LogPart, LogReader } from '../../../simulate/log-reader.ts';

/** Tells a thread of the program to read blocks of a log. */
export interface ReaderThreadTask {
  kind: 'reader';
  policies: readonly AuditPolicy[];
  /** The memory of `SeenEvents`, which all threads share. */
  seen: SharedArrayBuffer;
}

/** Complete lines of a file. */
interface Block {
  bytes: Uint8Array<ArrayBuffer>;
  file: string;
  linesBefore: number;
}

/** A thread returns its table at this size and starts another, so that only the main thread folds names. */
const MAX_ROWS = 10_000;
/** The block that a thread reads, and those that wait for it. */
const MAX_BLOCKS = 3;

/** Reads blocks in a thread. It answers each request: with its table if that is full or the log ends, otherwise with null. */
export function serveReader(port: MessagePort, { policies, seen }: ReaderThreadTask): void {
  const createReader = (): LogReader => new LogReader(policies, Infinity, new SeenEvents(seen));
  let reader = createReader();
  port.on('message', (request: Block | 'end') => {
    if (request !== 'end') {
      const lines = reader.open(request.file);
      lines.linesRead = request.linesBefore;
      lines.lines(Buffer.from(request.bytes.buffer));
      lines.end();
    }
    const isDue = request === 'end' || reader.log.table.rows.length >= MAX_ROWS;
    port.postMessage(isDue ? reader.toPart() : null);
    if (isDue) reader = createReader();
  });
}

/** Threads that read blocks of a log, and whose tables are added to that of a reader. */
export class ReaderThreads {
  readonly #threads: { worker: Worker; requests: number }[];
  #failure: Error | undefined;
  #wake = (): void => undefined;

  constructor(workers: readonly Worker[], reader: LogReader) {
    this.#threads = workers.map((worker) => ({ worker, requests: 0 }));
    const fail = (error: Error): void => {
      this.#failure ??= error;
      this.#wake();
    };
    for (const thread of this.#threads) {
      thread.worker.on('error', fail);
      thread.worker.on('exit', (code) => fail(new Error(`a thread ended too early, with code ${code}`)));
      thread.worker.on('message', (part: LogPart | null) => {
        if (part !== null) reader.addPart(part);
        thread.requests--;
        this.#wake();
      });
    }
  }

  /** Sends a copy of a block to the idlest thread. Returns false if all are busy. */
  offer(block: Buffer, file: string, linesBefore: number): boolean {
    const [idlest] = this.#threads.toSorted((a, b) => a.requests - b.requests);
    if (idlest === undefined || idlest.requests >= MAX_BLOCKS) return false;
    const bytes = new Uint8Array(block);
    idlest.requests++;
    idlest.worker.postMessage({ bytes, file, linesBefore } satisfies Block, [bytes.buffer]);
    return true;
  }

  /**
   * Resolves when all requests are answered.
   * @throws the error of a thread
   */
  async idle(): Promise<void> {
    while (this.#failure === undefined && this.#threads.some(({ requests }) => requests > 0))
      await new Promise<void>((resolve) => (this.#wake = resolve));
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Resolves when the reader has the tables of all threads. */
  async finish(): Promise<void> {
    for (const thread of this.#threads) {
      thread.requests++;
      thread.worker.postMessage('end');
    }
    await this.idle();
  }

  async stop(): Promise<void> {
    await Promise.all(this.#threads.map(({ worker }) => worker.terminate()));
  }
}
