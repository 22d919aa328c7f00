import { gunzipSync, strFromU8 } from 'fflate';
import { connectAddressBar } from './address.ts';
import type { RequestForm } from './decision.ts';
import { handleResultClicks } from './edit-buttons.ts';
import { Editor } from './editor.ts';
import { getElement, onFilesSelected, updateElements } from './elements.ts';
import { LogPanel } from './log-box.ts';
import { connectTabs, isTabSelected, selectTab } from './tabs.ts';
import { TaskWorker } from './task-worker.ts';

/** The example policies by name, as gzipped and base64-encoded JSON. The build injects this value. */
declare const __EXAMPLES__: string;
const EXAMPLES = JSON.parse(strFromU8(gunzipSync(Buffer.from(__EXAMPLES__, 'base64')))) as Record<
  string,
  string
>;

/** The number of bytes to read in order to distinguish a log from a policy. */
const HEAD_BYTES = 64 * 1024;
const MAX_POLICY_BYTES = 1024 * 1024;
/** Matches text that identifies a log: an `auditID` key, or a NUL byte, which indicates a compressed file. */
const LOG_MARKER = /auditID|\0/;
/** Matches the `auditID` JSON key, even if the event is embedded in another JSON string and its quotes are escaped. */
const EVENT_IDS = /auditID\\*"\s*:/g;
const MANIFEST_HEADER = /^[ \t{]*["']?(?:apiVersion|kind)["']? *:/m;

export function startPage(): void {
  const main = getElement('main', HTMLElement);
  const example = getElement('example', HTMLSelectElement);
  const copy = getElement('copy', HTMLButtonElement);
  const fixAll = getElement('fix-all', HTMLButtonElement);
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
    ({ base, parts, notes, deciding, hasFixes }) => {
      updateElements(parts, base);
      fixAll.hidden = !hasFixes;
      editor.mark(base, notes, deciding);
    },
    onBusy,
  );
  const fixer = new TaskWorker(
    'fix',
    ({ base, text, summary }) => {
      if (!editor.write(base, text)) {
        updateElements({ fixed: 'The policy changed in the meantime, so nothing was fixed. Try again.' });
        return;
      }
      updateElements({ fixed: summary });
      // Move the focus, because the button disappears when nothing is left to fix.
      if (document.activeElement === fixAll) getElement('fixed', HTMLElement).focus({ preventScroll: true });
    },
    onBusy,
  );
  const comparer = new TaskWorker('compare', (changes) => updateElements({ changes }), onBusy);
  const logBox = new LogPanel(onBusy, () => check());

  const readInput = () => ({ text: editor.text, minimum: minimumYaml, hasLog: logBox.hasLog });
  const check = (): void => {
    saveState();
    checker.submit({ ...readInput(), asked: readForm() });
  };
  const compare = (): void => {
    const after = editor.text;
    comparer.submit({ before, after });
    logBox.setPolicy({ before, after, isExample: Object.values(EXAMPLES).includes(after) });
  };
  const onChange = (): void => {
    copy.textContent = 'Copy';
    updateElements({ fixed: '' });
    // Deselect an example once it is edited, so that the user can select it again.
    const { text } = editor;
    example.value = Object.keys(EXAMPLES).find((name) => EXAMPLES[name] === text) ?? '';
    check();
    compare();
  };
  const editor = new Editor(onChange, (text) => void setBaseline(text, 'the pasted policy'));
  const setBaseline = (text: string, name: string): string => {
    before = text;
    compared.textContent = name;
    return text;
  };
  const compareWith = (text: string, name: string): void => {
    setBaseline(text, name);
    compare();
  };
  const load = (text: string, name: string): void => {
    selectTab('policy');
    editor.replaceAll(setBaseline(text, name));
  };
  const start = (text: string, name: string): void => {
    selectTab('policy');
    editor.reset(setBaseline(text, name));
  };
  const saveState = connectAddressBar({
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
    selectTab('policy');
    request.focus();
    check();
  };
  /** Loads the files that look like policies, and opens the remaining files as a log. */
  const open = async (files: readonly File[], onPolicy = load): Promise<void> => {
    const isExpected = files.length === 1 && isTabSelected('policy');
    const arePolicies = await Promise.all(files.map((file) => isPolicy(file, isExpected)));
    const [policy, other] = files.filter((_, index) => arePolicies[index]);
    const logs = files.filter((_, index) => !arePolicies[index]);
    if (policy) {
      onPolicy(await readTextFile(policy), policy.name);
      editor.element.scrollIntoView({ block: 'nearest' });
    }
    if (other) compareWith(await readTextFile(other), other.name);
    if (logs.length > 0) logBox.open(logs);
  };

  example.prepend(...Object.keys(EXAMPLES).map((name) => new Option(name)));
  example.onchange = () => load(EXAMPLES[example.value] ?? '', `the example “${example.value}”`);
  for (const input of [request, user, groups]) input.oninput = check;
  onFilesSelected('open', open);
  onFilesSelected('open-minimum', async ([file]) => {
    minimumYaml = file && (await readTextFile(file));
    check();
  });
  onFilesSelected('compare-file', (files) => open(files, compareWith));
  getElement('compare-now', HTMLButtonElement).onclick = () =>
    compareWith(editor.text, 'an earlier version of your policy');
  fixAll.onclick = () => fixer.submit(readInput());
  getElement('undo', HTMLButtonElement).onclick = () => editor.undo();
  copy.onclick = async () => {
    await navigator.clipboard.writeText(editor.text);
    copy.textContent = 'Copied';
  };

  connectTabs();
  handleResultClicks(editor);
  // Handle undo outside the editor too, because the editor does not have the focus after a fix is applied or an example is loaded.
  document.addEventListener('keydown', (event) => {
    const isUndoKey = (event.ctrlKey || event.metaKey) && event.key.toLowerCase() === 'z';
    if (!isUndoKey || event.target === editor.element || event.target instanceof HTMLInputElement) return;
    event.preventDefault();
    if (event.shiftKey) editor.redo();
    else editor.undo();
  });
  // A pasted policy replaces the editor's text, because inserting it into the middle of an example would produce invalid YAML.
  const onPaste = (event: ClipboardEvent): void => {
    const text = event.clipboardData?.getData('text/plain').replace(/\r\n?/g, '\n') ?? '';
    const events = text.match(EVENT_IDS)?.length ?? 0;
    if (events > 0 && !(event.target instanceof HTMLInputElement)) {
      event.preventDefault();
      routeEvents(text, events);
      return;
    }
    const isPart =
      event.target instanceof HTMLInputElement ||
      (event.target === editor.element && !editor.isSelected && editor.text !== before);
    if (isPart || !MANIFEST_HEADER.test(text)) return;
    event.preventDefault();
    load(text, 'the pasted policy');
  };
  const onDrop = (event: DragEvent): void => {
    const files = [...(event.dataTransfer?.files ?? [])];
    if (files.length === 0) return;
    event.preventDefault();
    void open(files);
  };
  // Listen in the capture phase, because the editor would otherwise insert a pasted or dropped log into the policy.
  document.addEventListener('paste', onPaste, { capture: true });
  document.addEventListener('drop', onDrop, { capture: true });
  document.addEventListener('dragover', (event) => event.preventDefault());
}

/** Reports whether a file is small, readable and has no audit events. Unless `isExpected` is set, it must also look like a manifest. */
async function isPolicy(file: File, isExpected: boolean): Promise<boolean> {
  const head = await file
    .slice(0, HEAD_BYTES)
    .text()
    .catch(() => '\0');
  return (
    file.size <= MAX_POLICY_BYTES && !LOG_MARKER.test(head) && (isExpected || MANIFEST_HEADER.test(head))
  );
}

/** Normalizes line endings in the same way as the editor. */
async function readTextFile(file: File): Promise<string> {
  return (await file.text()).replace(/\r\n?/g, '\n');
}
