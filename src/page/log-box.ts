import { getElement, onFilesSelected, updateElements } from './elements.ts';
import type { LogTaskInput, LogTaskOutput } from './log.ts';
import { selectTab } from './tabs.ts';
import { TaskWorker } from './task-worker.ts';

/** The first minute of an audit log, gzipped and base64-encoded. The build injects this value. */
declare const __EXAMPLE_LOG__: string;

type EditedPolicy = Pick<LogTaskInput, 'text' | 'before' | 'isExample'>;

/** The panel where the user loads an audit log and sees its statistics. */
export class LogPanel {
  readonly #stop = getElement('stop', HTMLButtonElement);
  readonly #price = getElement('price', HTMLInputElement);
  readonly #worker: TaskWorker<'log'>;
  readonly #onLog: () => void;
  #files: readonly File[] = [];
  #logId = 0;
  #hasLog = false;
  #policy: EditedPolicy = { text: '', before: undefined, isExample: true };

  constructor(onBusy: (name: string, isBusy: boolean) => void, onLog: () => void) {
    this.#onLog = onLog;
    this.#worker = new TaskWorker('log', (answer) => this.#show(answer), onBusy);
    this.#stop.onclick = () => this.#reset([], 'Stopped. Open the log again to analyze it.');
    this.#price.oninput = () => this.#requestAnalysis();
    onFilesSelected('open-log', (files) => this.open(files));
    getElement('try-log', HTMLButtonElement).onclick = () =>
      this.open([new File([Buffer.from(__EXAMPLE_LOG__, 'base64')], 'example.log.gz')]);
    getElement('log-box', HTMLElement).addEventListener('click', scrollToTarget);
    getElement('show-policy', HTMLButtonElement).onclick = () => selectTab('policy');
  }

  get hasLog(): boolean {
    return this.#hasLog;
  }

  open(files: readonly File[]): void {
    this.#reset(files, 'Reading the log');
    selectTab('log');
  }

  /** Must be called whenever the policy or its baseline changes. */
  setPolicy(policy: EditedPolicy): void {
    this.#policy = policy;
    getElement('show-policy', HTMLElement).hidden = policy.isExample;
    this.#requestAnalysis();
  }

  #reset(files: readonly File[], status: string): void {
    this.#worker.stop();
    this.#show({ status, headline: '', chart: '', suggestions: '', report: '' });
    this.#stop.hidden = files.length === 0;
    this.#files = files;
    this.#logId++;
    this.#requestAnalysis();
  }

  #requestAnalysis(): void {
    if (this.#files.length === 0) return;
    const price = this.#price.valueAsNumber;
    this.#worker.submit({
      logId: this.#logId,
      files: this.#files,
      ...this.#policy,
      pricePerGb: price >= 0 ? price : undefined,
    });
  }

  #show({ base, ...answer }: LogTaskOutput): void {
    updateElements(answer, base);
    const isReading = answer.headline === undefined;
    this.#stop.hidden = !isReading;
    if (isReading) return;
    const hasLog = answer.headline !== '';
    if (!hasLog) this.#files = [];
    if (hasLog === this.#hasLog) return;
    this.#hasLog = hasLog;
    getElement('pricing', HTMLElement).hidden = !hasLog;
    this.#onLog();
  }
}

/** Scrolls to a report link's target without changing the URL, because the URL fragment may contain a policy. */
function scrollToTarget(event: MouseEvent): void {
  const link = event.target instanceof Element ? event.target.closest('a') : null;
  const target = link && document.getElementById(link.hash.slice(1));
  if (!target) return;
  event.preventDefault();
  target.tabIndex = -1;
  target.focus({ preventScroll: true });
  target.scrollIntoView();
}
