import docsExample from '../../examples/policies/kubernetes-docs-example.yaml';
import gkeExample from '../../examples/policies/gke-configure-helper.yaml';
import { Editor } from './editor.ts';
import { element, onFiles, show } from './elements.ts';
import { LogBox } from './log-box.ts';
import secretsMissed from './secrets-missed.yaml';
import { TaskWorker } from './task-worker.ts';
import { edited } from '../analysis/edit/edit-text.ts';
import typos from './typos.yaml';

const EXAMPLES: Readonly<Record<string, string>> = {
  'Who read the secret?': secretsMissed,
  'Three typos': typos,
  'Kubernetes docs': docsExample,
  GKE: gkeExample,
};

/** Enough to tell a log from a policy. */
const HEAD_BYTES = 64 * 1024;
const MAX_POLICY_BYTES = 1024 * 1024;
/** Only audit events and packed files have these. */
const EVENT = /auditID|\0/;
const HEAD = /^[ \t{]*["']?(?:apiVersion|kind)["']? *:/m;

export function startPage(): void {
  const main = element('main', HTMLElement);
  const example = element('example', HTMLSelectElement);
  const copy = element('copy', HTMLButtonElement);
  const compared = element('compared', HTMLElement);
  const asked = ['request', 'user', 'groups'].map((id) => element(id, HTMLInputElement));
  const busy = new Set<string>();
  /** The text to compare with. */
  let before = '';
  let minimumText: string | undefined;

  const onBusy = (name: string, isBusy: boolean): void => {
    if (isBusy) busy.add(name);
    else busy.delete(name);
    main.ariaBusy = String(busy.size > 0);
  };
  const checker = new TaskWorker(
    'check',
    ({ findings, notes, decision, deciding, minimum }) => {
      show({ findings, decision, minimum });
      editor.mark(notes, deciding);
    },
    onBusy,
  );
  const comparer = new TaskWorker('compare', (changes) => show({ changes }), onBusy);
  const logBox = new LogBox(onBusy, () => check());

  const check = (): void => {
    const [request = '', user = '', groups = ''] = asked.map(({ value }) => value);
    checker.ask({
      text: editor.text,
      asked: { request, user, groups },
      minimum: minimumText,
      hasLog: logBox.hasLog,
    });
  };
  const compare = (): void => {
    const after = editor.text;
    comparer.ask({ before, after });
    logBox.setPolicy({ before, after, isExample: Object.values(EXAMPLES).includes(after) });
  };
  const editor = new Editor(() => {
    copy.textContent = 'Copy';
    // So that the same example can be chosen again.
    if (editor.text !== EXAMPLES[example.value]) example.value = '';
    check();
    compare();
  });
  const compareWith = (text: string, name: string): void => {
    before = text;
    compared.textContent = name;
    compare();
  };
  const load = (text: string, name: string): void => {
    before = text;
    compared.textContent = name;
    editor.replaceAll(text);
  };
  /** Takes the policies out of the files, and reads the others as a log. */
  const open = async (files: readonly File[], takePolicy = load): Promise<void> => {
    const arePolicies = await Promise.all(files.map((file) => isPolicy(file, files.length === 1)));
    const [policy, other] = files.filter((_, index) => arePolicies[index]);
    const logs = files.filter((_, index) => !arePolicies[index]);
    if (policy) {
      takePolicy(await textOf(policy), policy.name);
      main.firstElementChild?.scrollIntoView({ block: 'nearest' });
    }
    if (other) compareWith(await textOf(other), other.name);
    if (logs.length > 0) logBox.open(logs);
  };

  example.prepend(...Object.keys(EXAMPLES).map((name) => new Option(name)));
  example.selectedIndex = 0;
  example.onchange = () => load(EXAMPLES[example.value] ?? '', `the example “${example.value}”`);
  for (const input of asked) input.oninput = check;
  onFiles('open', open);
  onFiles('open-minimum', async ([file]) => {
    minimumText = file && (await textOf(file));
    check();
  });
  onFiles('compare-file', (files) => open(files, compareWith));
  element('compare-now', HTMLButtonElement).onclick = () =>
    compareWith(editor.text, 'the text of a moment ago');
  copy.onclick = async () => {
    await navigator.clipboard.writeText(editor.text);
    copy.textContent = 'Copied';
  };

  handleClicks(main, editor);
  // A whole policy in the middle of an example would be no policy.
  document.addEventListener('paste', (event) => {
    const text = event.clipboardData?.getData('text/plain').replace(/\r\n?/g, '\n') ?? '';
    const isPart =
      event.target instanceof HTMLInputElement ||
      (event.target instanceof HTMLTextAreaElement && !editor.isSelected && editor.text !== before);
    if (isPart || !HEAD.test(text) || EVENT.test(text)) return;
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
  example.onchange(new Event('change'));
}

/** Lets links select a line of the policy, and buttons change it. Both are in the HTML of the answers. */
function handleClicks(main: HTMLElement, editor: Editor): void {
  /** Writes what the buttons offer, as a single change for undo. */
  const write = (buttons: readonly HTMLElement[]): void => {
    const edits = buttons.map(({ dataset: { start, end, text = '' } }) => ({
      start: Number(start),
      end: Number(end),
      text: decodeURIComponent(text),
    }));
    for (const { dataset } of buttons) delete dataset.start;
    // From the last one, since each lands before those at the same place.
    const after = edits.reduceRight(edited, editor.text);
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

/** Whether a file is small text without audit events. Beside others, it must have the head of an object. A folder cannot be read. */
async function isPolicy(file: File, isAlone: boolean): Promise<boolean> {
  const head = await file
    .slice(0, HEAD_BYTES)
    .text()
    .catch(() => '\0');
  return file.size <= MAX_POLICY_BYTES && !EVENT.test(head) && (isAlone || HEAD.test(head));
}

/** A textarea has no carriage returns, either. */
async function textOf(file: File): Promise<string> {
  return (await file.text()).replace(/\r\n?/g, '\n');
}
