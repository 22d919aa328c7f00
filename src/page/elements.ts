/** Returns an element of `page.html`. */
export function getElement<T extends HTMLElement>(id: string, type: new () => T): T {
  const found = document.getElementById(id);
  if (!(found instanceof type)) throw new Error(`page.html has no #${id} of this type`);
  return found;
}

/** Shows finished HTML in the elements with these ids. */
export function showParts(parts: Readonly<Record<string, string | undefined>>): void {
  for (const [id, markup] of Object.entries(parts)) {
    const box = getElement(id, HTMLElement);
    // The same answer again must not take the focus or the selection away.
    if (markup === undefined || box.dataset.shown === markup) continue;
    box.innerHTML = box.dataset.shown = markup;
  }
}

/** Calls back with the files that the user chooses. */
export function onFiles(id: string, onChosen: (files: readonly File[]) => unknown): void {
  const input = getElement(id, HTMLInputElement);
  input.onchange = () => {
    onChosen([...(input.files ?? [])]);
    input.value = '';
  };
}
