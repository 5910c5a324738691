/** Resolves when the process is asked to end, with the exit code for that. */
export const stopRequested = (): Promise<0> =>
  new Promise((resolve) => {
    for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => resolve(0));
  });
