import { signal } from '@preact/signals';

export const THEMES = ['system', 'light', 'dark'] as const;
export type Theme = (typeof THEMES)[number];

const KEY = 'mezzo.theme';

const stored = (): Theme =>
  THEMES.find((candidate) => candidate === localStorage.getItem(KEY)) ?? 'system';

export const theme = signal<Theme>('system');

export function applyTheme(chosen: Theme = stored()): void {
  theme.value = chosen;
  if (chosen === 'system') {
    delete document.documentElement.dataset['theme'];
    localStorage.removeItem(KEY);
  } else {
    document.documentElement.dataset['theme'] = chosen;
    localStorage.setItem(KEY, chosen);
  }
}
