import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { ApiError, callKube } from '../data/api.ts';

/**
 * Maximum number of write attempts. A changing job's status is written every second, so a slow
 * connection can conflict many times.
 */
const ATTEMPTS = 12;
const TOO_BUSY = 'the status of this object changes faster than it can be written; try again';

export interface ExpectedGeneration {
  readonly path: string;
  readonly generation: number | undefined;
  /** Error message to use if the object's spec has changed in the meantime. */
  readonly ifChanged: string;
}

/**
 * Reads an object and throws if its spec has changed. Compares generations, because the operator
 * writes the status constantly.
 */
export async function unchanged({
  path,
  generation,
  ifChanged,
}: ExpectedGeneration): Promise<KubeObject> {
  const found = await callKube(path);
  if (found.metadata.generation !== generation) throw new ApiError(409, ifChanged);
  return found;
}

/**
 * Writes using the latest resource version, provided the spec is unchanged. Retries on conflicts
 * with the operator's status writes.
 */
export async function writeBesideStatus(
  expected: ExpectedGeneration,
  write: (found: KubeObject) => Promise<KubeObject>,
  attempts = ATTEMPTS,
): Promise<KubeObject> {
  const found = await unchanged(expected);
  try {
    return await write(found);
  } catch (error) {
    if (!(error instanceof ApiError) || error.status !== 409) throw error;
    if (attempts === 1) throw new ApiError(409, TOO_BUSY);
    return await writeBesideStatus(expected, write, attempts - 1);
  }
}
