/** These functions run in the browser. Each one is serialized separately, so they cannot share code. */

export interface LowContrast {
  text: string;
  ratio: number;
}

/**
 * Returns visible text whose contrast ratio is below WCAG level AA (4.5), chart elements whose ratio is below 3, and the number of elements
 * checked.
 */
export function findLowContrasts(): { checked: number; low: LowContrast[] } {
  const canvas = document.createElement('canvas');
  canvas.width = canvas.height = 1;
  const context = canvas.getContext('2d', { willReadFrequently: true });
  if (!context) throw new Error('no canvas');

  /** Returns the luminance of a stack of colors, which may be translucent and use any CSS notation. */
  const computeLuminance = (colors: readonly string[]): number => {
    context.clearRect(0, 0, 1, 1);
    for (const color of ['#fff', ...colors]) {
      context.fillStyle = color;
      context.fillRect(0, 0, 1, 1);
    }
    const [red = 0, green = 0, blue = 0] = Array.from(context.getImageData(0, 0, 1, 1).data, (channel) => {
      const share = channel / 255;
      return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4;
    });
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
  };
  const listBackgrounds = (element: Element | null): string[] =>
    element ? [...listBackgrounds(element.parentElement), getComputedStyle(element).backgroundColor] : [];

  const low: LowContrast[] = [];
  let checked = 0;
  for (const element of document.querySelectorAll('body *')) {
    const textParts = Array.from(element.childNodes, (node) => (node instanceof Text ? node.data : ''));
    const text = textParts.join('').trim();
    const isDiagram = element.matches('.day path, .sure');
    if (text === '' && !isDiagram) continue;
    const style = getComputedStyle(element);
    if (!element.checkVisibility() || element.closest('.hidden, style')) continue;
    checked += 1;
    const below = listBackgrounds(element);
    const [ground, ink] = [
      computeLuminance(below),
      computeLuminance([...below, isDiagram ? style.fill : style.color]),
    ];
    const ratio = (Math.max(ground, ink) + 0.05) / (Math.min(ground, ink) + 0.05);
    if (ratio < (isDiagram ? 3 : 4.5))
      low.push({ text: text.slice(0, 40) || element.classList.value, ratio });
  }
  return { checked, low };
}

/** Returns the elements that overflow the right edge of the page and are not inside a scrollable container. */
export function findOverflowing(): string[] {
  const width = document.documentElement.clientWidth;
  const isWide = document.documentElement.scrollWidth > width;
  return [...document.querySelectorAll('body *')]
    .filter((element) => !element.closest('.scroll table'))
    .filter((element) => element.getBoundingClientRect().right > width + 1)
    .map((element) => `${element.tagName} ${element.textContent.trim().slice(0, 40)}`)
    .concat(isWide ? ['the page'] : []);
}

/** Returns the words that are split across two lines. */
export function findBrokenWords(): string[] {
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const broken: string[] = [];
  while (texts.nextNode()) {
    const node = texts.currentNode as Text;
    if (!node.parentElement?.checkVisibility() || node.parentElement.closest('.hidden, style')) continue;
    for (const { 0: word, index } of node.data.matchAll(/\w+/g)) {
      const range = document.createRange();
      range.setStart(node, index);
      range.setEnd(node, index + word.length);
      if (range.getClientRects().length > 1) broken.push(word);
    }
  }
  return broken;
}

/** Returns the content elements that are not visible. */
export function findHidden(): string[] {
  return [...document.querySelectorAll('main :is(tr, li, p, pre)')]
    .filter((element) => !element.checkVisibility() || element.getBoundingClientRect().height === 0)
    .map((element) => `${element.tagName} ${element.textContent.trim().slice(0, 40)}`);
}

/** Returns structural problems that affect screen reader users. */
export function findStructuralFaults(): string[] {
  const headings = [...document.querySelectorAll('h1, h2, h3, h4')];
  const levels = headings.map(({ tagName }) => Number(tagName.slice(1)));
  const ids = Array.from(document.querySelectorAll('[id]'), ({ id }) => id);
  const findFaulty = (selector: string, isFaulty: (element: Element) => boolean): string[] =>
    [...document.querySelectorAll(selector)]
      .filter(isFaulty)
      .map((element) => `${selector}: ${element.textContent.trim().slice(0, 40)}`);
  return [
    ...(levels.filter((level) => level === 1).length === 1 ? [] : ['there must be one h1']),
    ...headings
      .filter((_, index) => (levels[index] ?? 0) > (levels[index - 1] ?? 0) + 1)
      .map(({ textContent }) => `a level is missing above: ${textContent}`),
    ...(new Set(ids).size === ids.length ? [] : ['an id is there twice']),
    ...findFaulty('a', (link) => document.getElementById(link.getAttribute('href')?.slice(1) ?? '') === null),
    ...findFaulty('table', (table) => !table.querySelector('thead th[scope=col]')),
    ...findFaulty('tbody > tr', (row) => !row.querySelector(':scope > th[scope=row]')),
    ...findFaulty('summary', (summary) => summary.textContent.trim() === ''),
  ];
}

/**
 * Returns the controls and findings that are cut off: by an ancestor that hides or scrolls its overflow, by the side of the window, or
 * because their own text does not fit. Scrolling the page itself is allowed.
 */
export function findClipped(): string[] {
  const context = document.createElement('canvas').getContext('2d');
  if (!context) throw new Error('no canvas');
  const isCutBy = (box: DOMRect, ancestor: Element | null): boolean => {
    if (ancestor === null) return box.left < 0 || box.right > document.documentElement.clientWidth;
    const { left, right, top, bottom } = ancestor.getBoundingClientRect();
    const isOutside =
      box.left < left - 1 || box.right > right + 1 || box.top < top - 1 || box.bottom > bottom + 1;
    return (
      (isOutside && getComputedStyle(ancestor).overflow !== 'visible') || isCutBy(box, ancestor.parentElement)
    );
  };
  const isTooSmall = (element: Element): boolean => {
    if (!(element instanceof HTMLSelectElement))
      return element.scrollWidth > element.clientWidth + 1 || element.scrollHeight > element.clientHeight + 1;
    // A select does not report its overflow. Its padding and its arrow take about 40 pixels.
    context.font = getComputedStyle(element).font;
    return [...element.options].some(
      ({ text }) => context.measureText(text).width + 40 > element.clientWidth,
    );
  };
  const controls = 'button, select, a, summary, label, input:not([type=file]), #text, .findings li';
  const editor = document.getElementById('text')?.shadowRoot?.querySelectorAll('.cm-scroller') ?? [];
  return [...document.querySelectorAll(controls), ...editor]
    .filter((element) => element.checkVisibility())
    .filter(
      (element) => isTooSmall(element) || isCutBy(element.getBoundingClientRect(), element.parentElement),
    )
    .map((element) => `${element.tagName} ${element.id || element.textContent.trim().slice(0, 40)}`);
}
