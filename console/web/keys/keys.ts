import { signal } from '@preact/signals';
import { openPage } from '../route/navigation.ts';
import { decideKey, type KeyAction } from './decideKey.ts';

const KEY = 'mezzo.keys';
const WAIT_MS = 1_500;

export const isHelpOpen = signal(false);
/**
 * Whether keyboard shortcuts are enabled. They can be turned off because tools such as speech input
 * send their own keystrokes.
 */
export const areKeysOn = signal(localStorage.getItem(KEY) !== 'off');

export function switchKeys(on: boolean): void {
  areKeysOn.value = on;
  if (on) localStorage.removeItem(KEY);
  else localStorage.setItem(KEY, 'off');
}

const isField = (target: EventTarget | null): boolean =>
  target instanceof HTMLElement && target.closest('input, textarea, select') !== null;

/**
 * Moves the focus to the next or previous row. Rows are links, so the browser scrolls to the
 * focused row and Enter opens it.
 */
function moveRow(by: 1 | -1): void {
  const rows = [...document.querySelectorAll<HTMLElement>('main [data-row]')];
  const at = rows.indexOf(document.activeElement as HTMLElement);
  const next = at < 0 ? (by === 1 ? 0 : rows.length - 1) : at + by;
  rows[Math.max(0, Math.min(rows.length - 1, next))]?.focus();
}

/**
 * Clicks the element that is marked for a shortcut, such as `data-key="edit"`. If the shortcut is
 * for the actions menu and the page has no such menu, focuses the first action button instead.
 */
function press(name: string): void {
  const target = document.querySelector<HTMLElement>(`[data-key="${name}"]`);
  if (target === null && name === 'actions')
    document.querySelector<HTMLElement>('.head .actions button')?.focus();
  else if (target?.matches('a, button')) target.click();
  else target?.focus();
}

function act(action: KeyAction): void {
  switch (action.kind) {
    case 'go':
      return openPage(action.page === 'overview' ? '' : action.page);
    case 'row':
      return moveRow(action.by);
    case 'press':
      return press(action.name);
    case 'help':
      isHelpOpen.value = true;
      return;
    case 'leave':
      isHelpOpen.value = false;
      return;
    case 'wait':
  }
}

export function listenToKeys(): void {
  let waitsSince = Number.NEGATIVE_INFINITY;
  document.addEventListener('keydown', (event) => {
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key === 'Escape' && isField(event.target)) (event.target as HTMLElement).blur();
    if (isField(event.target) || !areKeysOn.value) return;
    const action = decideKey(event.key, event.timeStamp - waitsSince < WAIT_MS);
    waitsSince = action?.kind === 'wait' ? event.timeStamp : Number.NEGATIVE_INFINITY;
    if (action === undefined) return;
    if (action.kind !== 'leave') event.preventDefault();
    act(action);
  });
}
