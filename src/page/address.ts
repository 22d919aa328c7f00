import { redactForLink } from './asked-event.ts';
import { getElement } from './elements.ts';
import { LINK_PREFIX, encodeLink, type PageState, parsePageState, decodeLink } from './link.ts';

/** Browsers limit how often a page may write its history. */
const SAVE_DELAY_MS = 200;

/** The page, as far as its address and history need it. */
interface Page {
  read: () => PageState;
  /** @param name how the page calls this policy */
  restore: (state: PageState, name: string) => void;
  showExample: () => void;
}

/**
 * Fills the page from the browser's history, from a link or with an example, and connects "Copy link".
 * @returns the function to call after each change
 */
export function connectAddress({ read, restore, showExample }: Page): () => void {
  const button = getElement('copy-link', HTMLButtonElement);
  const status = getElement('link-status', HTMLElement);
  /** The state that the address stands for, as JSON. */
  let linkedState = '';
  let saveTimer: ReturnType<typeof setTimeout> | undefined;

  const open = async (fallback?: () => void): Promise<void> => {
    const saved = parsePageState(history.state);
    const isLink = saved === undefined && location.hash.startsWith(LINK_PREFIX);
    const state = isLink ? await decodeLink(location.hash) : saved;
    if (state === undefined) fallback?.();
    else restore(state, isLink ? 'the policy of the link' : 'the policy as this page reopened it');
    linkedState = JSON.stringify(read());
    if (isLink && state === undefined)
      status.textContent = 'This link is incomplete or too large, so its policy is not shown.';
  };
  const save = (): void => {
    const state = read();
    // After an edit, the link in the address bar would show another policy.
    const isCurrent = JSON.stringify(state) === linkedState;
    history.replaceState(state, '', isCurrent ? undefined : location.href.split('#')[0]);
  };

  // Nobody else can open the address of a file.
  button.hidden = !['http:', 'https:'].includes(location.protocol);
  button.onclick = async () => {
    const state = read();
    const fragment = await encodeLink({ ...state, request: redactForLink(state.request) });
    if (fragment === undefined) {
      status.textContent = 'The policy is too long for a link. Send it as a file.';
      return;
    }
    linkedState = JSON.stringify(state);
    history.replaceState(state, '', fragment);
    try {
      await navigator.clipboard.writeText(location.href);
      status.textContent = 'Link copied. It holds the policy and the question, and no log.';
    } catch {
      // A page without HTTPS has no clipboard.
      status.textContent = 'Copy the link from the address bar.';
    }
  };
  window.addEventListener('popstate', () => void open());
  // The caller needs the returned function before the first change.
  queueMicrotask(() => void open(showExample));
  return () => {
    status.textContent = '';
    clearTimeout(saveTimer);
    saveTimer = setTimeout(save, SAVE_DELAY_MS);
  };
}
