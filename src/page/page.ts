import { gunzipSync, strFromU8 } from 'fflate';
import { connectAddressBar } from './address.ts';
import type { RequestForm } from './decision.ts';
import { handleResultClicks } from './edit-buttons.ts';
import { Editor } from './editor.ts';
import { getElement, onFilesSelected, updateElements } from './elements.ts';
import { countEvents, hasRules, isPolicyFile, isWholePolicy } from './input-kind.ts';
import { LogPanel } from './log-box.ts';
import { connectTabs, isTabSelected, selectTab } from './tabs.ts';
import { TaskWorker } from './task-worker.ts';

/** The example policies by name, as gzipped and base64-encoded JSON. The build injects this value. */
declare const __EXAMPLES__: string;
const EXAMPLES = JSON.parse(strFromU8(gunzipSync(Buffer.from(__EXAMPLES__, 'base64')))) as Record<
  string,
  string
>;

const [FIRST_EXAMPLE = ''] = Object.values(EXAMPLES);
const PASTED = 'the pasted policy';

/** Reports whether replacing a text would lose nothing of the user's. */
const isDisposable = (text: string): boolean => text.trim() === '' || Object.values(EXAMPLES).includes(text);

export function startPage(): void {
  const main = getElement('main', HTMLElement);
  const example = getElement('example', HTMLSelectElement);
  const copy = getElement('copy', HTMLButtonElement);
  const fixAll = getElement('fix-all', HTMLButtonElement);
  const compared = getElement('compared', HTMLElement);
  const status = getElement('link-status', HTMLElement);
  const removeMinimum = getElement('remove-minimum', HTMLButtonElement);
  const request = getElement('request', HTMLInputElement);
  const user = getElement('user', HTMLInputElement);
  const groups = getElement('groups', HTMLInputElement);
  const readForm = (): RequestForm => ({ request: request.value, user: user.value, groups: groups.value });
  const busy = new Set<string>();
  /** The baseline text that edits are compared with. */
  let before = '';
  /** A baseline that the user has chosen stays when another policy is loaded. */
  let isBaselineChosen = false;
  const hasOwnBaseline = (): boolean => isBaselineChosen || !isDisposable(before);
  let isExampleChosen = false;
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
    const { text } = editor;
    comparer.submit({ before, after: text, isBaselineChosen });
    logBox.setPolicy({
      text,
      // An example is not what the user's cluster runs, so savings are not measured against it.
      before: hasOwnBaseline() ? before : undefined,
      isExample: text === FIRST_EXAMPLE && !isExampleChosen,
    });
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
  const setBaseline = (text: string, name: string): void => {
    before = text;
    compared.textContent = name;
  };
  /** Makes a pasted policy the baseline, unless that would end a comparison with the user's own policy. */
  const adoptPasted = (text: string): void => {
    if (!hasOwnBaseline()) setBaseline(text, PASTED);
    else if (compared.textContent === PASTED) compared.textContent = 'the first pasted policy';
  };
  const editor = new Editor(onChange, adoptPasted);
  const compareWith = (text: string, name: string): void => {
    isBaselineChosen = true;
    setBaseline(text, name);
    compare();
  };
  const load = (text: string, name: string): void => {
    selectTab('policy');
    if (!isBaselineChosen) setBaseline(text, name);
    editor.replaceAll(text);
  };
  const start = (text: string, name: string): void => {
    selectTab('policy');
    isBaselineChosen = false;
    setBaseline(text, name);
    editor.reset(text);
  };
  const saveState = connectAddressBar({
    read: () => ({ text: editor.text, ...readForm() }),
    restore: (state, name) => {
      [request.value, user.value, groups.value] = [state.request, state.user, state.groups];
      start(state.text, name);
    },
    showExample: () => start(FIRST_EXAMPLE, 'the first example'),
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
    const arePolicies = await Promise.all(files.map((file) => isPolicyFile(file, isExpected)));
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
  example.onchange = () => {
    isExampleChosen = true;
    load(EXAMPLES[example.value] ?? '', `the example “${example.value}”`);
  };
  for (const input of [request, user, groups]) input.oninput = check;
  onFilesSelected('open', open);
  const setMinimum = async (file?: File): Promise<void> => {
    minimumYaml = file && (await readTextFile(file));
    removeMinimum.hidden = file === undefined;
    removeMinimum.textContent = `Remove ${file?.name ?? ''}`;
    check();
  };
  onFilesSelected('open-minimum', ([file]) => setMinimum(file));
  removeMinimum.onclick = () => {
    // Move the focus, because the button disappears.
    getElement('open-minimum', HTMLElement).focus();
    void setMinimum();
  };
  onFilesSelected('compare-file', (files) => open(files, compareWith));
  getElement('compare-now', HTMLButtonElement).onclick = () =>
    compareWith(editor.text, 'an earlier version of your policy');
  fixAll.onclick = () => fixer.submit(readInput());
  getElement('undo', HTMLButtonElement).onclick = () => editor.undo();
  copy.onclick = async () => {
    try {
      await navigator.clipboard.writeText(editor.text);
      copy.textContent = 'Copied';
    } catch {
      // The Clipboard API is unavailable without HTTPS.
      editor.selectAll();
      status.textContent = 'The policy is selected. Copy it with Ctrl+C or the menu of your browser.';
    }
  };

  connectTabs();
  handleResultClicks(editor);
  // Handle undo outside the editor too, because the editor does not have the focus after a fix is applied or an example is loaded.
  document.addEventListener('keydown', (event) => {
    const isUndoKey = (event.ctrlKey || event.metaKey) && event.key.toLowerCase() === 'z';
    const hasOwnUndo = event.target === editor.element || event.target instanceof HTMLInputElement;
    if (!isUndoKey || hasOwnUndo || !isTabSelected('policy')) return;
    event.preventDefault();
    if (event.shiftKey) editor.redo();
    else editor.undo();
  });
  /** A whole policy replaces an example. Elsewhere it replaces only a selection, and is never inserted into another policy. */
  const pastePolicy = (event: ClipboardEvent, text: string): void => {
    const isInEditor = event.target === editor.element;
    const isReplaced = isDisposable(editor.text);
    if (!isReplaced && isInEditor && (editor.hasSelection || !hasRules(editor.text))) return;
    event.preventDefault();
    selectTab('policy');
    if (isReplaced) {
      adoptPasted(text);
      editor.replaceAll(text);
    } else
      status.textContent = 'Nothing was pasted. To replace your policy, select all of it and paste again.';
  };
  const onPaste = (event: ClipboardEvent): void => {
    if (event.target instanceof HTMLInputElement) return;
    const text = event.clipboardData?.getData('text/plain').replace(/\r\n?/g, '\n') ?? '';
    const events = countEvents(text);
    if (events > 0) {
      event.preventDefault();
      routeEvents(text, events);
    } else if (isWholePolicy(text)) pastePolicy(event, text);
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

/** Normalizes line endings in the same way as the editor. */
async function readTextFile(file: File): Promise<string> {
  return (await file.text()).replace(/\r\n?/g, '\n');
}
