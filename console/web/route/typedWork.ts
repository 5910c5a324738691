/** The fields of open panels in which the user has typed, with their texts before that. */
const typed = new Map<HTMLInputElement, string>();

export const hasTyped = (): boolean =>
  [...typed].some(([field, before]) => field.isConnected && field.value !== before);

export const forgetTyped = (): void => typed.clear();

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
