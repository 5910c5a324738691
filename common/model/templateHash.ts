/**
 * Separates a job's template hash from the config marker, which is appended once the config has
 * changed.
 */
const MARK = '.';

/**
 * Appends the config marker to a template hash. `mark` is undefined until the job's config first
 * changes.
 */
export const hashWithConfig = (template: string, mark: string | undefined): string =>
  mark === undefined ? template : `${template}${MARK}${mark}`;

export const isSameConfig = (left: string, right: string): boolean =>
  left.split(MARK)[1] === right.split(MARK)[1];

/**
 * True if two hashes differ only in the config that instances read. No revision can restore earlier
 * config.
 */
export const isSameButConfig = (left: string | undefined, right: string): boolean =>
  left !== undefined && left !== right && left.split(MARK)[0] === right.split(MARK)[0];
