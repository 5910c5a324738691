/** Resolves with exit code 0 when the process receives SIGTERM or SIGINT. */
export const stopRequested = (): Promise<0> =>
  new Promise((resolve) => {
    for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => resolve(0));
  });
