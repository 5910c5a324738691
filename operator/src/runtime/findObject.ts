import { isKubeError, type KubeObject } from '../../../common/ports/kubeApi.ts';

/** Awaits a `get` request; returns undefined if the object does not exist. */
export async function findObject<T extends KubeObject>(
  reading: Promise<T>,
): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (isKubeError(error, 'notFound')) return undefined;
    throw error;
  }
}
