export function getElement<T extends HTMLElement>(id: string, type: new () => T): T {
  const found = document.getElementById(id);
  if (!(found instanceof type)) throw new Error(`page.html has no #${id} of this type`);
  return found;
}

/** Sets the HTML content of each element, keyed by element ID. */
export function showParts(parts: Readonly<Record<string, string | undefined>>): void {
  for (const [id, markup] of Object.entries(parts)) {
    const box = getElement(id, HTMLElement);
    // Skip unchanged markup, because replacing it would reset the focus and the selection.
    if (markup === undefined || box.dataset.shown === markup) continue;
    box.innerHTML = box.dataset.shown = markup;
  }
}

export function onFiles(id: string, onChosen: (files: readonly File[]) => unknown): void {
  const input = getElement(id, HTMLInputElement);
  input.onchange = () => {
    onChosen([...(input.files ?? [])]);
    input.value = '';
  };
}
