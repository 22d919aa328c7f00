import { applyEdit } from '../analysis/edit/edit-text.ts';
import { connectAddress } from './address.ts';
import type { RequestForm } from './decision.ts';
import { Editor } from './editor.ts';
import { getElement, onFiles, showParts } from './elements.ts';
import { LogBox } from './log-box.ts';
import { TaskWorker } from './task-worker.ts';

/** The example policies, keyed by name. The build injects this value. */
declare const __EXAMPLES__: Readonly<Record<string, string>>;
const EXAMPLES = __EXAMPLES__;

/** The number of bytes to read in order to distinguish a log from a policy. */
const HEAD_BYTES = 64 * 1024;
const MAX_POLICY_BYTES = 1024 * 1024;
/** Matches an audit event or the NUL byte of a compressed file. */
const LOG_MARKER = /auditID|\0/;
/** Matches the `auditID` JSON key, including when it is escaped inside a wrapper string. */
const EVENT_IDS = /auditID\\*"\s*:/g;
const MANIFEST_HEADER = /^[ \t{]*["']?(?:apiVersion|kind)["']? *:/m;

export function startPage(): void {
  const main = getElement('main', HTMLElement);
  const example = getElement('example', HTMLSelectElement);
  const copy = getElement('copy', HTMLButtonElement);
  const compared = getElement('compared', HTMLElement);
  const request = getElement('request', HTMLInputElement);
  const user = getElement('user', HTMLInputElement);
  const groups = getElement('groups', HTMLInputElement);
  const readForm = (): RequestForm => ({ request: request.value, user: user.value, groups: groups.value });
  const busy = new Set<string>();
  /** The baseline text that edits are compared with. */
  let before = '';
  let minimumYaml: string | undefined;

  const onBusy = (name: string, isBusy: boolean): void => {
    if (isBusy) busy.add(name);
    else busy.delete(name);
    main.ariaBusy = String(busy.size > 0);
  };
  const checker = new TaskWorker(
    'check',
    ({ parts, notes, deciding }) => {
      showParts(parts);
      editor.mark(notes, deciding);
    },
    onBusy,
  );
  const comparer = new TaskWorker('compare', (changes) => showParts({ changes }), onBusy);
  const logBox = new LogBox(onBusy, () => check());

  const check = (): void => {
    saveState();
    checker.submit({ text: editor.text, asked: readForm(), minimum: minimumYaml, hasLog: logBox.hasLog });
  };
  const compare = (): void => {
    const after = editor.text;
    comparer.submit({ before, after });
    logBox.setPolicy({ before, after, isExample: Object.values(EXAMPLES).includes(after) });
  };
  const editor = new Editor(() => {
    copy.textContent = 'Copy';
    // Deselect an example once it is edited, so that the user can select it again.
    example.value = Object.keys(EXAMPLES).find((name) => EXAMPLES[name] === editor.text) ?? '';
    check();
    compare();
  });
  const setBaseline = (text: string, name: string): string => {
    before = text;
    compared.textContent = name;
    return text;
  };
  const compareWith = (text: string, name: string): void => {
    setBaseline(text, name);
    compare();
  };
  const load = (text: string, name: string): void => editor.replaceAll(setBaseline(text, name));
  const start = (text: string, name: string): void => editor.reset(setBaseline(text, name));
  const saveState = connectAddress({
    read: () => ({ text: editor.text, ...readForm() }),
    restore: (state, name) => {
      [request.value, user.value, groups.value] = [state.request, state.user, state.groups];
      start(state.text, name);
    },
    showExample: () => start(Object.values(EXAMPLES)[0] ?? '', 'the first example'),
  });
  /** Sends a single pasted audit event to the request field, and multiple events to the log panel. */
  const routeEvents = (text: string, events: number): void => {
    if (events > 1) {
      logBox.open([new File([text], 'the pasted log')]);
      return;
    }
    request.value = text.trim().replaceAll('\n', ' ');
    request.focus();
    check();
  };
  /** Loads the files that look like policies, and opens the remaining files as a log. */
  const open = async (files: readonly File[], onPolicy = load): Promise<void> => {
    const arePolicies = await Promise.all(files.map((file) => isPolicy(file, files.length === 1)));
    const [policy, other] = files.filter((_, index) => arePolicies[index]);
    const logs = files.filter((_, index) => !arePolicies[index]);
    if (policy) {
      onPolicy(await readTextFile(policy), policy.name);
      main.firstElementChild?.scrollIntoView({ block: 'nearest' });
    }
    if (other) compareWith(await readTextFile(other), other.name);
    if (logs.length > 0) logBox.open(logs);
  };

  example.prepend(...Object.keys(EXAMPLES).map((name) => new Option(name)));
  example.onchange = () => load(EXAMPLES[example.value] ?? '', `the example “${example.value}”`);
  for (const input of [request, user, groups]) input.oninput = check;
  onFiles('open', open);
  onFiles('open-minimum', async ([file]) => {
    minimumYaml = file && (await readTextFile(file));
    check();
  });
  onFiles('compare-file', (files) => open(files, compareWith));
  getElement('compare-now', HTMLButtonElement).onclick = () =>
    compareWith(editor.text, 'the text of a moment ago');
  copy.onclick = async () => {
    await navigator.clipboard.writeText(editor.text);
    copy.textContent = 'Copied';
  };

  handleClicks(main, editor);
  // A pasted policy replaces the editor's text, because inserting it into the middle of an example would produce invalid YAML.
  document.addEventListener('paste', (event) => {
    const text = event.clipboardData?.getData('text/plain').replace(/\r\n?/g, '\n') ?? '';
    const events = text.match(EVENT_IDS)?.length ?? 0;
    if (events > 0 && !(event.target instanceof HTMLInputElement)) {
      event.preventDefault();
      routeEvents(text, events);
      return;
    }
    const isPart =
      event.target instanceof HTMLInputElement ||
      (event.target instanceof HTMLTextAreaElement && !editor.isSelected && editor.text !== before);
    if (isPart || !MANIFEST_HEADER.test(text)) return;
    event.preventDefault();
    load(text, 'the pasted policy');
  });
  document.addEventListener('dragover', (event) => event.preventDefault());
  document.addEventListener('drop', (event) => {
    const files = [...(event.dataTransfer?.files ?? [])];
    if (files.length === 0) return;
    event.preventDefault();
    void open(files);
  });
}

/** Handles clicks in the rendered results: links select a line of the policy, and buttons edit the policy. */
function handleClicks(main: HTMLElement, editor: Editor): void {
  /** Applies the buttons' edits as a single undo step. */
  const write = (buttons: readonly HTMLElement[]): void => {
    const edits = buttons.map(({ dataset: { start, end, text = '' } }) => ({
      start: Number(start),
      end: Number(end),
      text: decodeURIComponent(text),
    }));
    for (const { dataset } of buttons) delete dataset.start;
    // Apply the edits in reverse, because each insertion lands before earlier insertions at the same offset.
    const after = edits.reduceRight(applyEdit, editor.text);
    const start = Math.min(...edits.map((edit) => edit.start));
    const end = Math.max(...edits.map((edit) => edit.end));
    editor.write({ start, end, text: after.slice(start, after.length - editor.text.length + end) });
    for (const button of buttons) {
      if (button.closest('#suggestions') === null) continue;
      button.textContent = 'Added';
      button.focus({ preventScroll: true });
    }
  };
  main.addEventListener('click', (event) => {
    const target = event.target instanceof Element ? event.target : main;
    const line = target.closest<HTMLElement>('[data-line]')?.dataset.line;
    if (line !== undefined) {
      event.preventDefault();
      editor.select(Number(line));
    }
    const button = target.closest<HTMLElement>('[data-start]');
    const offered = document.querySelectorAll<HTMLElement>('#suggestions [data-start]');
    if (button !== null) write([button]);
    else if (target.id === 'add-all' && offered.length > 0) write([...offered]);
  });
}

/** Whether a file is small, readable and free of audit events. If other files accompany it, it must also look like a manifest. */
async function isPolicy(file: File, isAlone: boolean): Promise<boolean> {
  const head = await file
    .slice(0, HEAD_BYTES)
    .text()
    .catch(() => '\0');
  return file.size <= MAX_POLICY_BYTES && !LOG_MARKER.test(head) && (isAlone || MANIFEST_HEADER.test(head));
}

/** Normalizes line endings in the same way as a textarea. */
async function readTextFile(file: File): Promise<string> {
  return (await file.text()).replace(/\r\n?/g, '\n');
}
