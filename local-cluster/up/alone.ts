import { access, constants, mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { withFileLock } from '../support/fileLock.ts';

/**
 * Runs `work` with a lock on a cluster's folder; fails immediately if another command holds the
 * lock.
 */
export async function alone<T>(dir: string, work: () => Promise<T>): Promise<T> {
  await makeWritable(dirname(dir));
  return withFileLock(`${dir}.lock`, { timeoutMs: 0 }, work);
}

async function makeWritable(folder: string): Promise<void> {
  try {
    await mkdir(folder, { recursive: true });
    await access(folder, constants.W_OK);
  } catch (error) {
    const why = errorMessage(error);
    throw new Error(`${why}; set MEZZO_CACHE to a folder that you may write to`, { cause: error });
  }
}
