import { signal } from '@preact/signals';

/**
 * The current time, used to show ages on the page. It is updated once a second while the tab is
 * visible.
 */
export const now = signal(Date.now());

export function tick(): void {
  setInterval(() => {
    if (!document.hidden) now.value = Date.now();
  }, 1_000);
}
