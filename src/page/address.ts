import { getElement } from './elements.ts';
import { LINK_PREFIX, encodeLink, type PageState, parsePageState, decodeLink } from './link.ts';
import { extractPolicy } from './read-policy.ts';
import { redactRequest } from './redact-request.ts';

/** Browsers rate-limit calls to the History API. */
const SAVE_DELAY_MS = 200;

interface Page {
  read: () => PageState;
  /** @param name the label that the page shows for this policy */
  restore: (state: PageState, name: string) => void;
  showExample: () => void;
}

/** Loads the initial state from the history, a link or an example, and sets up "Copy link". Returns a callback to run after each edit. */
export function connectAddressBar({ read, restore, showExample }: Page): () => void {
  const button = getElement('copy-link', HTMLButtonElement);
  const status = getElement('link-status', HTMLElement);
  /** The state that the current URL represents, as JSON. */
  let linkedState = '';
  let saveTimer: ReturnType<typeof setTimeout> | undefined;

  const open = async (fallback?: () => void): Promise<void> => {
    const saved = parsePageState(history.state);
    const isLink = saved === undefined && location.hash.startsWith(LINK_PREFIX);
    const state = isLink ? await decodeLink(location.hash) : saved;
    if (state === undefined) fallback?.();
    else restore(state, isLink ? 'the linked policy' : 'the restored policy');
    linkedState = JSON.stringify(read());
    if (isLink && state === undefined)
      status.textContent = 'This link is incomplete or too large, so its policy is not shown.';
  };
  const save = (): void => {
    const state = read();
    // Remove the URL fragment after an edit, because it still encodes the old policy.
    const isCurrent = JSON.stringify(state) === linkedState;
    history.replaceState(state, '', isCurrent ? undefined : location.href.split('#')[0]);
  };

  // A file: URL cannot be shared with other users.
  button.hidden = !['http:', 'https:'].includes(location.protocol);
  button.onclick = async () => {
    const state = read();
    const text = extractPolicy(state.text);
    if (text === undefined) {
      status.textContent =
        'The text has more than a policy, and the rest may be secret. Remove the rest to get a link.';
      return;
    }
    const fragment = await encodeLink({ ...state, text, request: redactRequest(state.request) });
    if (fragment === undefined) {
      status.textContent = 'The policy is too long for a link. Send it as a file.';
      return;
    }
    linkedState = JSON.stringify(state);
    history.replaceState(state, '', fragment);
    try {
      await navigator.clipboard.writeText(location.href);
      status.textContent =
        'Link copied. It contains the policy and what a rule can match of the request, but no log.';
    } catch {
      // The Clipboard API is unavailable without HTTPS.
      status.textContent = 'Copy the link from the address bar.';
    }
  };
  window.addEventListener('popstate', () => void open());
  // Defer the first load. It fires the change handler, which needs the function that has not been returned yet.
  queueMicrotask(() => void open(showExample));
  return () => {
    status.textContent = '';
    clearTimeout(saveTimer);
    saveTimer = setTimeout(save, SAVE_DELAY_MS);
  };
}
