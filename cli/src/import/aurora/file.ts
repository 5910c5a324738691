import { dirname, join } from 'node:path';
import { readText } from '../readFile.ts';
import type { Choices, Converted } from '../types.ts';
import { convertJob } from './job.ts';
import { type Names, Reader } from './read.ts';
import { ReadError } from './tokens.ts';
import { isList, isStruct } from './values.ts';

/** Maximum include depth. It prevents endless recursion when files include each other. */
const MAX_INCLUDED = 20;

/**
 * Converts the `jobs` list of an Aurora file. `include()` may only read files in the same folder.
 */
export function importAurora(file: string, choices: Choices): readonly Converted[] {
  const names: Names = new Map();
  read(file, names, 0);
  const jobs = names.get('jobs');
  if (!isList(jobs)) throw new Error(`${file} defines no list named jobs`);
  return jobs.filter(isStruct).map((job) => convertJob(job, choices));
}

function read(file: string, names: Names, depth: number): void {
  const include = (other: string): void => {
    if (!/^(\.\/)?[\w-][\w.-]*$/.test(other))
      throw new Error(`${file} includes ${other}: only files in the same folder are read`);
    if (depth >= MAX_INCLUDED)
      throw new Error(`${file} includes ${other}: too many files in a chain of includes`);
    read(join(dirname(file), other), names, depth + 1);
  };
  try {
    new Reader(readText(file), names, include).readAll();
  } catch (error) {
    if (!(error instanceof ReadError)) throw error;
    throw new Error(`${file}:${error.line}: ${error.message}`, { cause: error });
  }
}
