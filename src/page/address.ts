import { shareable } from './asked-event.ts';
import { element } from './elements.ts';
import { LINK_PREFIX, pack, type PageState, stateOf, unpack } from './link.ts';

/** Browsers limit how often a page may write its history. */
const SAVE_PAUSE_MS = 200;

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
  const button = element('copy-link', HTMLButtonElement);
  const status = element('link-status', HTMLElement);
  /** The state that the address stands for, as JSON. */
  let addressed = '';
  let pause: ReturnType<typeof setTimeout> | undefined;

  const open = async (otherwise?: () => void): Promise<void> => {
    const saved = stateOf(history.state);
    const isLink = saved === undefined && location.hash.startsWith(LINK_PREFIX);
    const state = isLink ? await unpack(location.hash) : saved;
    if (state === undefined) otherwise?.();
    else restore(state, isLink ? 'the policy of the link' : 'the policy as this page reopened it');
    addressed = JSON.stringify(read());
    if (isLink && state === undefined)
      status.textContent = 'This link is incomplete or too large, so its policy is not shown.';
  };
  const save = (): void => {
    const state = read();
    // After an edit, the link in the address bar would show another policy.
    const isCurrent = JSON.stringify(state) === addressed;
    history.replaceState(state, '', isCurrent ? undefined : location.href.split('#')[0]);
  };

  // Nobody else can open the address of a file.
  button.hidden = !['http:', 'https:'].includes(location.protocol);
  button.onclick = async () => {
    const state = read();
    const fragment = await pack({ ...state, request: shareable(state.request) });
    if (fragment === undefined) {
      status.textContent = 'The policy is too long for a link. Send it as a file.';
      return;
    }
    addressed = JSON.stringify(state);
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
    clearTimeout(pause);
    pause = setTimeout(save, SAVE_PAUSE_MS);
  };
}
