/**
 * The files of the host that the agent reads: procfs, sysfs and cgroupfs, nothing else.
 * Reads are synchronous: these files are in kernel memory, and on a node with hundreds of Pods a
 * promise per file would cost more than the read.
 */
export interface HostFiles {
  /**
   * Returns the whole text of a file, or undefined if the file does not exist or cannot be read.
   * The adapter counts read errors.
   */
  readText(path: string): string | undefined;
  /** Like `readText` and faster, but only for a file that the kernel limits to one short line. */
  readLine(path: string): string | undefined;
  /** Names in a directory, sorted; empty when there is no such directory or it cannot be read. */
  list(path: string): readonly string[];
  exists(path: string): boolean;
}
