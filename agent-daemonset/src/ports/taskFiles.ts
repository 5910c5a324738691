/** An entry of a directory, or a file, with data from `stat`. */
export interface FileFacts {
  readonly name: string;
  readonly kind: 'file' | 'directory' | 'other';
  readonly sizeBytes: number;
  readonly modifiedMs: number;
  /** Permission bits, without the type. */
  readonly mode: number;
  readonly links: number;
  readonly uid: number;
  readonly gid: number;
}

/**
 * Access to task files through read-only mounts on the node. Every call is confined to a `root`
 * directory.
 *
 * Guarantees: reads nothing outside `root`, even if the task creates links during the call. Opens
 * only regular files and directories. Listings and reads have a size limit. `parts` are single
 * names: no separators, no `.` or `..`. Methods return undefined if the path does not exist or must
 * not be read.
 */
export interface TaskFiles {
  list(root: string, parts: readonly string[]): readonly FileFacts[] | undefined;
  /** Returns up to `length` bytes starting at `offset`, together with the file size. */
  read(
    root: string,
    parts: readonly string[],
    range: { readonly offset: number; readonly length: number },
  ): { readonly bytes: Buffer; readonly sizeBytes: number } | undefined;
  stat(root: string, parts: readonly string[]): FileFacts | undefined;
}
