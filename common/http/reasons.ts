/** What happened, in a few words. `fetch` and an aborted call say only that they failed, and their cause why. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (error.cause instanceof Error) return reasonOf(error.cause);
  // Of several addresses none answered.
  if (error instanceof AggregateError && error.errors.length > 0) return reasonOf(error.errors[0]);
  return error.message;
}

/** What a refusal says, or the beginning of it. Mezzo answers JSON; Mesos, and proxies, plain text. */
export function messageIn(text: string, mostChars: number): string {
  try {
    const { error } = JSON.parse(text) as { readonly error?: { readonly message?: unknown } };
    if (typeof error?.message === 'string') return error.message.slice(0, mostChars);
  } catch {
    // Not JSON: used unchanged.
  }
  return text.slice(0, mostChars);
}
