import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { createLogger } from '../../../src/framework/observability/logger.ts';
import { Copier } from '../../../src/shipper/copier.ts';
import { readShippedMs } from '../../../src/shipper/progress.ts';
import { Sender, type Answer } from '../../../src/shipper/sender.ts';
import { State } from '../../../src/shipper/state.ts';

export const POD_LOG = 'kube-system_kube-apiserver-node-1_0a1b/kube-apiserver/0.log';
export const ACCEPTED = { result: 'accepted', reason: '' } as const;
export const INVALID = { result: 'invalid', reason: '400' } as const;

/** Wraps a line as containerd does, in pieces of `size` bytes. */
export function toRecords(line: string, size = 16_384, stream = 'stdout'): Buffer[] {
  const bytes = Buffer.from(line);
  return Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) => {
    const tag = (index + 1) * size < bytes.length ? 'P' : 'F';
    const piece = bytes.subarray(index * size, (index + 1) * size);
    return Buffer.concat([
      Buffer.from(`2026-12-01T10:00:00.123456789Z ${stream} ${tag} `),
      piece,
      Buffer.from('\n'),
    ]);
  });
}

/** The shipper's two halves on real files, without timers, so that a test decides each step. */
export class Rig implements Disposable {
  readonly root = mkdtempSync(join(tmpdir(), 'audit-policy-shipper-'));
  readonly stored: string[] = [];
  answer: (events: readonly string[]) => Answer = () => ACCEPTED;
  freeShare = (): number => 1;
  /** The folder or file that the next process reads. */
  source = 'logs';
  state!: State;
  copier!: Copier;
  sender!: Sender;
  readonly #log: string;
  readonly #rotated: string[] = [];
  #rotations = 0;

  constructor(log = 'audit.log') {
    this.#log = join(this.root, 'logs', log);
    mkdirSync(dirname(this.#log), { recursive: true });
    writeFileSync(this.#log, '');
    this.#start();
  }

  /** Forgets everything that is only in memory. */
  kill(): void {
    this.copier.close();
    this.#start();
  }

  write(...parts: (string | Buffer)[]): void {
    for (const part of parts) appendFileSync(this.#log, part);
  }

  rotate(): void {
    const number = String(this.#rotations++);
    const path = this.#log.endsWith(POD_LOG)
      ? `${this.#log}.20261201-${number.padStart(6, '0')}`
      : this.#log.replace(/\.log$/, `-2026-12-01T10-00-00.${number.padStart(3, '0')}.log`);
    renameSync(this.#log, path);
    writeFileSync(this.#log, '');
    this.#rotated.push(path);
  }

  compress(): void {
    for (const [index, path] of this.#rotated.entries()) {
      if (path.endsWith('.gz')) continue;
      writeFileSync((this.#rotated[index] = `${path}.gz`), gzipSync(readFileSync(path)));
      rmSync(path);
    }
  }

  deleteRotated(): void {
    for (const path of this.#rotated.splice(0)) rmSync(path);
  }

  /** Copies and sends until nothing is left, or the store has rejected `rejections` requests. */
  async ship(rejections = 0): Promise<void> {
    for (let left = rejections; left >= 0;) {
      await this.copier.copy();
      const outcome = await this.sender.sendNext();
      if (outcome === 'idle') break;
      if (outcome !== undefined) left--;
    }
    this.copier.save();
  }

  /** Reports whether a guard whose hold begins now would let go. */
  async catchUp(): Promise<boolean> {
    const startMs = Date.now();
    for (let pass = 0; pass < 3; pass++) await this.ship();
    return Math.round(readShippedMs(this.state.folder)) >= startMs;
  }

  readSetAside(): string[] {
    const folder = join(this.root, 'state/set-aside');
    return readdirSync(folder).flatMap((name) =>
      readFileSync(join(folder, name), 'utf8').split('\n').slice(0, -1),
    );
  }

  [Symbol.dispose](): void {
    this.copier.close();
    rmSync(this.root, { recursive: true });
  }

  #start(): void {
    const state = (this.state = new State(join(this.root, 'state'), () => this.freeShare()));
    const [logger, { signal }] = [createLogger('silent'), new AbortController()];
    this.copier = new Copier({
      folders: [join(this.root, this.source)],
      node: 'node-1',
      state,
      logger,
      signal,
      onCopied: () => undefined,
      waitForSender: () => Promise.resolve(),
    });
    const send = (batch: readonly Buffer[]) => {
      const events = batch.map(String);
      const answer = this.answer(events);
      if (answer.result === 'accepted') this.stored.push(...events);
      return Promise.resolve(answer);
    };
    this.sender = new Sender({ state, maxEventBytes: 250_000, send, onSetAside: () => undefined });
  }
}
