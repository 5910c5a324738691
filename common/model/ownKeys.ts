/**
 * Maps whose keys a user chooses. A plain object answers for keys that nobody has set: every node
 * would seem to have the label `constructor`, with a function as its value.
 */

/** Returns a copy that answers only for its own keys. Use it for a map with many readers. */
export const withOwnKeysOnly = <T>(map: Readonly<Record<string, T>>): Record<string, T> =>
  Object.setPrototypeOf({ ...map }, null);

/** Reads one key of a plain map. */
export const ownValue = <T>(
  map: Readonly<Record<string, T>> | undefined,
  key: string,
): T | undefined => (map !== undefined && Object.hasOwn(map, key) ? map[key] : undefined);
