import { setTimeout as sleep } from 'node:timers/promises';
import { styleText } from 'node:util';
import { wrap } from './layout.ts';

type Style = Parameters<typeof styleText>[0];

export interface TerminalOptions {
  /** False disables colours, even if the terminal supports them. NO_COLOR and similar variables always apply. */
  color: boolean;
  /** Ends all pauses when it is aborted. */
  signal: AbortSignal;
}

const WIDEST = 110;
/** Reading time per printed line. It applies only on a terminal. */
const READING_MS = 600;
/** Interval at which a plain stream reports that long work is still running. */
const PLAIN_STATUS_MS = 30_000;

/** The output of the demo: a terminal with colours and pauses for reading, or a plain stream without them. */
export class Terminal {
  readonly #out = process.stdout;
  readonly #options: TerminalOptions;
  #scenes = 0;
  /** The time at which users will have read all printed lines. */
  #readAtMs = 0;
  /** The line at the bottom of a terminal that is overwritten. Empty if there is none. */
  #status = '';

  constructor(options: TerminalOptions) {
    this.#options = options;
  }

  heading(title: string): void {
    this.#print(this.#paint('bold', title));
  }

  /** Runs the work, and shows its state below all other lines. A plain stream gets an occasional line, and only for long work. */
  async showProgress<T>(state: () => string, work: () => Promise<T>, { isLong = false } = {}): Promise<T> {
    const started = performance.now();
    const show = (): void => {
      const text = `${Math.round((performance.now() - started) / 1_000)} s: ${state()}`;
      if (this.#out.isTTY) this.#setStatus(text);
      else if (isLong) this.say(text);
    };
    const timer = setInterval(show, this.#out.isTTY ? 1_000 : PLAIN_STATUS_MS);
    try {
      return await work();
    } finally {
      clearInterval(timer);
      this.#setStatus('');
    }
  }

  /** Begins a scene after a pause in which users can read the last one. */
  async scene(title: string): Promise<void> {
    await this.#pause();
    this.#scenes += 1;
    this.#print('', this.#paint(['bold', 'cyan'], `${this.#scenes}. ${title}`));
  }

  /** Begins a paragraph after a pause in which users can read the last one. */
  async paragraph(text: string): Promise<void> {
    await this.#pause();
    this.#print('');
    this.say(text);
  }

  say(text: string): void {
    this.#print(...wrap(text, this.#width()));
  }

  command(command: string): void {
    this.#print(`${this.#paint('magenta', '$')} ${this.#paint('bold', command)}`);
  }

  /** Shows a rule that an edit adds, as in a diff. */
  addedRule(rule: string): void {
    this.#print(this.#paint('yellow', `+   - ${rule}`));
  }

  /** Shows a line that an edit deletes, as in a diff. */
  deletedLine(line: string): void {
    this.#print(this.#paint('yellow', `-     ${line}`));
  }

  /** Shows the output of a command unchanged. */
  output(lines: readonly string[]): void {
    this.#print(...lines);
  }

  /** Shows the error of a command that is expected to fail. */
  error(text: string): void {
    this.#print(...wrap(text, this.#width()).map((line) => this.#paint('red', line)));
  }

  /**
   * Prints a statement that the demo has checked.
   * @throws Error if the statement is false
   */
  claim(statement: string, isTrue: boolean): void {
    if (!isTrue) throw new Error(`this claim is false: ${statement}`);
    const [first = '', ...rest] = wrap(statement, this.#width() - 2);
    this.#print(`${this.#paint('green', '✓')} ${first}`, ...rest.map((line) => `  ${line}`));
  }

  /** Prints an error to standard error. */
  failure(text: string): void {
    process.stderr.write(`\n${this.#paint('red', '✗')} ${text}\n\n`);
  }

  /** Pauses until users have had time to read all lines. A plain stream has no pauses. */
  async #pause(): Promise<void> {
    const ms = this.#out.isTTY ? Math.max(0, this.#readAtMs - performance.now()) : 0;
    await sleep(ms, undefined, { signal: this.#options.signal });
  }

  #print(...lines: string[]): void {
    const status = this.#status;
    this.#setStatus('');
    for (const line of lines) this.#out.write(`${line.trimEnd()}\n`);
    this.#setStatus(status);
    this.#readAtMs = Math.max(this.#readAtMs, performance.now()) + lines.length * READING_MS;
  }

  #setStatus(text: string): void {
    if (this.#status !== '') this.#out.write('\r\x1b[2K');
    this.#status = text;
    // A line that the terminal wraps could not be removed completely.
    if (text !== '') this.#out.write(this.#paint('dim', `… ${text}`.slice(0, this.#width() - 1)));
  }

  #width(): number {
    return Math.min(WIDEST, this.#out.isTTY && this.#out.columns > 0 ? this.#out.columns : WIDEST);
  }

  #paint(style: Style, text: string): string {
    return this.#options.color && text !== '' ? styleText(style, text, { stream: this.#out }) : text;
  }
}
