import type { Versions } from './edits.ts';
import { element, onFiles, show } from './elements.ts';
import { TaskWorker } from './task-worker.ts';

/** The first minute of a log, in gzip and base64. The build fills it in. */
declare const __EXAMPLE_LOG__: string;

/** The text of the editor, and the text that it is compared with. */
export interface EditedPolicy extends Versions {
  /** The editor has an untouched example, so the user has no policy yet. */
  isExample: boolean;
}

/** The part of the page that takes an audit log and shows its figures. */
export class LogBox {
  readonly #worker: TaskWorker<'log'>;
  #files: readonly File[] = [];
  #policy: EditedPolicy = { before: '', after: '', isExample: true };

  constructor(onBusy: (name: string, isBusy: boolean) => void) {
    const stop = element('stop', HTMLButtonElement);
    this.#worker = new TaskWorker(
      'log',
      (answer) => show({ ...answer }),
      (name, isBusy) => {
        stop.hidden = !isBusy;
        onBusy(name, isBusy);
      },
    );
    stop.onclick = () => {
      this.#files = [];
      this.#worker.stop();
      show({ status: 'Stopped. Open the log again for new figures.' });
    };
    onFiles('open-log', (files) => this.open(files));
    element('try-log', HTMLButtonElement).onclick = () =>
      this.open([new File([Buffer.from(__EXAMPLE_LOG__, 'base64')], 'example.log.gz')]);
  }

  /** Replaces the log. */
  open(files: readonly File[]): void {
    this.#files = files;
    this.#worker.stop();
    show({ status: 'Reading the log', headline: '', suggestions: '', report: '' });
    element('log-box', HTMLElement).scrollIntoView();
    this.#ask();
  }

  /** Call it whenever one of the texts changes. */
  setPolicy(policy: EditedPolicy): void {
    this.#policy = policy;
    this.#ask();
  }

  #ask(): void {
    if (this.#files.length > 0) this.#worker.ask({ files: this.#files, ...this.#policy });
  }
}
