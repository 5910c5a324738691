import { setFlagsFromString } from 'node:v8';

/**
 * Call it before filling large caches. Nearly all objects survive meanwhile, and V8 would conclude
 * that the same code should always allocate in the old generation, which only a full collection frees.
 */
export function disablePretenuring(): void {
  setFlagsFromString('--no-allocation-site-pretenuring');
}
