import { signal } from '@preact/signals';

export const THEMES = ['system', 'light', 'dark'] as const;
export type Theme = (typeof THEMES)[number];

const KEY = 'mezzo.theme';

const stored = (): Theme =>
  THEMES.find((candidate) => candidate === localStorage.getItem(KEY)) ?? 'system';

export const theme = signal<Theme>('system');

const systemDark = matchMedia('(prefers-color-scheme: dark)');
const isSystemDark = signal(systemDark.matches);
systemDark.addEventListener('change', ({ matches }) => {
  isSystemDark.value = matches;
});

/** The theme in effect. A canvas must be redrawn when it changes. */
export function shownTheme(): Theme {
  if (theme.value !== 'system') return theme.value;
  return isSystemDark.value ? 'dark' : 'light';
}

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
