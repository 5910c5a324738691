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
 * Files of tasks in read-only mounts of the node, each below its own root.
 *
 * Guarantees: reads nothing outside `root`, even if the task creates links meanwhile; opens only
 * regular files and directories; listings and reads are bounded. `parts` are single names: no
 * separators, no `.` or `..`. Undefined when the path does not exist or must not be read.
 */
export interface TaskFiles {
  list(root: string, parts: readonly string[]): readonly FileFacts[] | undefined;
  /** At most `length` bytes from `offset`, and the size of the file. */
  read(
    root: string,
    parts: readonly string[],
    range: { readonly offset: number; readonly length: number },
  ): { readonly bytes: Buffer; readonly sizeBytes: number } | undefined;
  stat(root: string, parts: readonly string[]): FileFacts | undefined;
}
