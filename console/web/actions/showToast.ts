import { signal } from '@preact/signals';

const SHOWN_MS = 30_000;

export interface Toast {
  readonly id: number;
  readonly text: string;
  readonly undo?: () => Promise<void>;
}
export const toasts = signal<readonly Toast[]>([]);
let lastId = 0;

export const closeToast = (id: number): void => {
  toasts.value = toasts.value.filter((toast) => toast.id !== id);
};

/** Shows a message for half a minute, with a button to undo the change if `undo` is given. */
export function showToast(text: string, undo?: () => Promise<void>): number {
  const id = ++lastId;
  toasts.value = [...toasts.value.slice(-2), { id, text, ...(undo === undefined ? {} : { undo }) }];
  setTimeout(() => closeToast(id), SHOWN_MS);
  return id;
}
