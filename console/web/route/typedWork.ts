import { signal } from '@preact/signals';

/** The fields of open panels in which the user has typed, with their texts before that. */
const typed = new Map<HTMLInputElement, string>();

/** What was typed into a form that has vanished, for example because its object was deleted. */
export const rescued = signal('');

const changedFields = (): readonly HTMLInputElement[] =>
  [...typed.keys()].filter((field) => field.isConnected && field.value !== typed.get(field));

export const hasTyped = (): boolean => rescued.value !== '' || changedFields().length > 0;

export function forgetTyped(): void {
  typed.clear();
  rescued.value = '';
}

/** Keeps the text of a panel that is being removed. A busy form has already sent its text. */
export function rescueTyped(): void {
  const unsent = changedFields().filter((field) => !field.closest('[aria-busy=true]'));
  rescued.value ||= unsent.map(({ value }) => value).join('\n');
}

/** Asks the user, if there is typed work to lose. Call it before anything that closes a form. */
export function mayDiscard(): boolean {
  if (hasTyped() && !confirm('Discard what you have typed?')) return false;
  forgetTyped();
  return true;
}

/** Notes what is typed into forms, and has the browser ask before it closes or reloads the tab. */
export function guardTyped(): void {
  addEventListener('beforeinput', ({ target }) => {
    const field = target as HTMLInputElement;
    if (field.matches('.panel :is(textarea, label > .field)') && !typed.has(field))
      typed.set(field, field.value);
  });
  addEventListener('beforeunload', (event) => hasTyped() && event.preventDefault());
}
