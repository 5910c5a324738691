import type { HostFiles } from './hostFiles.ts';

/** The kernel's cgroup files, some of which may be written. */
export interface CgroupFiles extends HostFiles {
  /**
   * Writes to an existing file; never creates a file. Returns undefined on success, or the kernel's
   * error code (`ENOENT` or `ENODEV` for a removed cgroup, `EINVAL` for a rejected value).
   */
  write(path: string, text: string): string | undefined;
  /**
   * Checks whether an existing file is writable, without changing it. Returns the error code, or
   * undefined if it is writable.
   */
  refusal(path: string): string | undefined;
  /** Returns a file's modification time in Unix seconds, or undefined if it cannot be read. */
  modifiedSeconds(path: string): number | undefined;
  /** Sets the modification time of an existing file. Returns the error code, if any. */
  touch(path: string, seconds: number): string | undefined;
}
