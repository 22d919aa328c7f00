import type { TASKS, TaskName } from './tasks.ts';

type TaskInput<Name extends TaskName> = Parameters<(typeof TASKS)[Name]>[0];
type TaskOutput<Name extends TaskName> = Parameters<Parameters<(typeof TASKS)[Name]>[1]>[0];

/** Workers run a copy of the page's inline script, because a page opened from disk cannot load another script file. */
const script =
  'document' in globalThis ? URL.createObjectURL(new Blob([document.currentScript?.textContent ?? ''])) : '';

/** Runs a task in a Web Worker. While the worker is busy, only the most recently submitted input is queued. */
export class TaskWorker<Name extends TaskName> {
  readonly #name: Name;
  readonly #onOutput: (output: TaskOutput<Name>) => void;
  readonly #onBusy: (name: Name, isBusy: boolean) => void;
  /** The worker is started on first use, because each worker has to parse the whole script. */
  #worker: Worker | undefined;
  #isBusy = false;
  #next: TaskInput<Name> | undefined;

  constructor(
    name: Name,
    onOutput: (output: TaskOutput<Name>) => void,
    onBusy: (name: Name, isBusy: boolean) => void,
  ) {
    this.#name = name;
    this.#onOutput = onOutput;
    this.#onBusy = onBusy;
  }

  submit(input: TaskInput<Name>): void {
    if (this.#isBusy) this.#next = input;
    else (this.#worker ??= this.#start()).postMessage(input);
    this.#isBusy = true;
    this.#onBusy(this.#name, true);
  }

  /** Cancels the running task by terminating the worker. */
  stop(): void {
    if (!this.#isBusy) return;
    this.#next = undefined;
    this.#worker?.terminate();
    this.#worker = undefined;
    this.#end();
  }

  #start(): Worker {
    const worker = new Worker(script, { name: this.#name });
    worker.onmessage = ({ data }: MessageEvent<TaskOutput<Name> | undefined>) => {
      if (data === undefined) this.#end();
      else this.#onOutput(data);
    };
    return worker;
  }

  #end(): void {
    const next = this.#next;
    this.#isBusy = false;
    this.#next = undefined;
    if (next === undefined) this.#onBusy(this.#name, false);
    else this.submit(next);
  }
}
