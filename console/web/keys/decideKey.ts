import type { Page } from '../route/route.ts';

/** The action that a key press triggers. */
export type KeyAction =
  | { readonly kind: 'go'; readonly page: Page }
  /** `g` was pressed: the next key names the page. */
  | { readonly kind: 'wait' }
  | { readonly kind: 'row'; readonly by: 1 | -1 }
  | { readonly kind: 'press'; readonly name: 'search' | 'log' | 'edit' | 'actions' }
  | { readonly kind: 'leave' }
  | { readonly kind: 'help' };

export const GO: { readonly [key: string]: Page } = {
  o: 'overview',
  j: 'jobs',
  t: 'tasks',
  r: 'roles',
  a: 'agents',
};

const ACTIONS: { readonly [key: string]: KeyAction } = {
  '/': { kind: 'press', name: 'search' },
  g: { kind: 'wait' },
  j: { kind: 'row', by: 1 },
  k: { kind: 'row', by: -1 },
  l: { kind: 'press', name: 'log' },
  e: { kind: 'press', name: 'edit' },
  '.': { kind: 'press', name: 'actions' },
  Escape: { kind: 'leave' },
  '?': { kind: 'help' },
};

/** Maps a key to its action. `isWaiting` is true if the previous key was `g`. */
export function decideKey(key: string, isWaiting: boolean): KeyAction | undefined {
  const page = isWaiting ? GO[key] : undefined;
  return page === undefined ? ACTIONS[key] : { kind: 'go', page };
}

/** Text of the help that `?` opens. */
export const KEY_HELP: readonly (readonly [string, string])[] = [
  ['/', 'search'],
  ['g o', 'overview'],
  ['g j', 'jobs'],
  ['g t', 'tasks'],
  ['g r', 'roles'],
  ['g a', 'nodes'],
  ['j k', 'next row, previous row'],
  ['Enter', 'open the row'],
  ['Esc', 'close a dialog, or leave an input field'],
  ['l', 'log of the task'],
  ['e', 'edit'],
  ['.', 'actions'],
  ['?', 'this help'],
];
