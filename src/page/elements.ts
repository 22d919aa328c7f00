export function getElement<T extends HTMLElement>(id: string, type: new () => T): T {
  const found = document.getElementById(id);
  if (!(found instanceof type)) throw new Error(`page.html has no #${id} of this type`);
  return found;
}

const baseTexts = new WeakMap<HTMLElement, string>();

/**
 * Sets the HTML content of each element, keyed by element ID.
 * @param base the policy text from which the content was rendered
 */
export function updateElements(parts: Readonly<Record<string, string | undefined>>, base = ''): void {
  for (const [id, markup] of Object.entries(parts)) {
    if (markup === undefined) continue;
    const box = getElement(id, HTMLElement);
    baseTexts.set(box, base);
    // Skip unchanged markup, because replacing it would reset the focus and the selection.
    if (box.dataset.shown === markup) continue;
    const opened = Array.from(box.querySelectorAll('[open] > summary'), ({ textContent }) => textContent);
    box.innerHTML = box.dataset.shown = markup;
    for (const summary of box.querySelectorAll('summary'))
      if (opened.includes(summary.textContent)) summary.parentElement?.setAttribute('open', '');
  }
}

/** Returns the policy text from which an element's content was rendered. */
export function getBaseText(box: HTMLElement): string {
  return baseTexts.get(box) ?? '';
}

export function onFilesSelected(id: string, onChosen: (files: readonly File[]) => unknown): void {
  const input = getElement(id, HTMLInputElement);
  input.onchange = () => {
    onChosen([...(input.files ?? [])]);
    input.value = '';
  };
}
