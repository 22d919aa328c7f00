import { getElement } from './elements.ts';

const TABS = ['policy', 'log'] as const;
type Tab = (typeof TABS)[number];

const getTab = (tab: Tab): HTMLButtonElement => getElement(`${tab}-tab`, HTMLButtonElement);

export function isTabSelected(tab: Tab): boolean {
  return getTab(tab).ariaSelected === 'true';
}

/** Shows the panel for a tab. If the focus was in the other panel, the selected tab receives the focus. */
export function selectTab(selected: Tab): void {
  if (isTabSelected(selected)) return;
  const hadFocus = document.activeElement?.closest('[role=tabpanel], [role=tab]');
  for (const tab of TABS) {
    getTab(tab).ariaSelected = String(tab === selected);
    getTab(tab).tabIndex = tab === selected ? 0 : -1;
    getElement(`${tab}-box`, HTMLElement).hidden = tab !== selected;
  }
  if (hadFocus) getTab(selected).focus();
  window.scrollTo(0, 0);
}

/** Implements https://www.w3.org/WAI/ARIA/apg/patterns/tabs/. */
export function connectTabs(): void {
  for (const tab of TABS) {
    const other = tab === 'log' ? 'policy' : 'log';
    const targets: Record<string, Tab> = { ArrowLeft: other, ArrowRight: other, Home: 'policy', End: 'log' };
    getTab(tab).onclick = () => selectTab(tab);
    getTab(tab).onkeydown = (event) => {
      const target = targets[event.key];
      if (target === undefined || event.altKey || event.metaKey) return;
      event.preventDefault();
      selectTab(target);
    };
  }
}
