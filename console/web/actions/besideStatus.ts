import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { ApiError, callKube } from '../data/api.ts';

/** While a job changes, its status is written every second, and a slow line may need as long for one attempt. */
const ATTEMPTS = 12;
const TOO_BUSY = 'the status of this object changes faster than it can be written; try again';

export interface Expected {
  readonly path: string;
  readonly generation: number | undefined;
  /** Error message if somebody else has changed it since. */
  readonly ifChanged: string;
}

/** Reads an object; throws if its spec has changed. Compares generations, as the operator writes the status all the time. */
export async function unchanged({ path, generation, ifChanged }: Expected): Promise<KubeObject> {
  const found = await callKube(path);
  if (found.metadata.generation !== generation) throw new ApiError(409, ifChanged);
  return found;
}

/** Writes against the newest version of an unchanged object, and again when the operator wrote its status in between. */
export async function writeBesideStatus(
  expected: Expected,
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
