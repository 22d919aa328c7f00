import { Worker } from 'node:worker_threads';
import type { ChangeWork, ColdWork, FromWorker, ToWorker } from './messages.ts';

/** Runs the baseline ("floor") client in its own thread, so that measuring does not slow it down. */
export interface FloorWorker {
  tell(message: ToWorker): void;
  /** Resolves with the thread's CPU seconds, or rejects if the thread fails. */
  readonly done: Promise<number>;
  /** Terminates the thread, whether or not it has finished. */
  end(): Promise<void>;
}

/** Starts a worker, and resolves once it is ready for a command. */
export async function startFloorWorker(
  file: 'cold-worker.ts' | 'change-worker.ts',
  workerData: ColdWork | ChangeWork,
): Promise<FloorWorker> {
  const worker = new Worker(new URL(file, import.meta.url), { workerData });
  const waitForMessage = (type: FromWorker['type']): Promise<FromWorker> =>
    new Promise((resolve, reject) => {
      worker.on('message', (message: FromWorker) => {
        if (message.type === type) resolve(message);
      });
      worker.once('error', reject);
      worker.once('exit', () => {
        reject(new Error(`the floor's ${file} ended early`));
      });
    });
  const done = waitForMessage('done').then((message) => (message.type === 'done' ? message.cpuSeconds : 0));
  done.catch(() => undefined);
  await waitForMessage('ready');
  return {
    tell: (message) => {
      worker.postMessage(message);
    },
    done,
    end: async () => {
      await worker.terminate();
    },
  };
}
