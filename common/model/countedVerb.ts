/** Returns a count with its verb: `1 waits`, but `2 wait`. */
export const countedVerb = (count: number, verb: 'run' | 'wait'): string =>
  `${count} ${verb}${count === 1 ? 's' : ''}`;
