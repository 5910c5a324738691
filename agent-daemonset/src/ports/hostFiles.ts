/**
 * The files of the host that the agent reads: procfs, sysfs and cgroupfs, nothing else.
 * Reads are synchronous: these files are in kernel memory, and on a node with hundreds of Pods a
 * promise per file would cost more than the read.
 */
export interface HostFiles {
  /**
   * The whole text; undefined when the file does not exist or cannot be read (which the adapter
   * counts).
   */
  readText(path: string): string | undefined;
  /** Names in a directory, sorted; empty when there is no such directory or it cannot be read. */
  list(path: string): readonly string[];
  exists(path: string): boolean;
}
