import { BoundedMap } from '../../../common/model/boundedMap.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';

const MAX_OWNERS = 5_000;

type Parts = { [name: string]: unknown };

/**
 * Returns a function that makes a freshly parsed object share its equal parts with the last object
 * of the same owner. Pods of one template differ in few fields, so this saves most of their memory.
 * Guarantees: the object's value stays the same. Assumes: nobody changes a cached object.
 */
export function createPartSharing(): (object: KubeObject) => void {
  const latest = new BoundedMap<string, KubeObject>(MAX_OWNERS);
  return (object) => {
    const { ownerReferences, namespace = '' } = object.metadata;
    const owner = ownerReferences?.[0]?.uid ?? namespace;
    share(object, latest.get(owner));
    latest.set(owner, object);
  };
}

/** Puts the equal parts of `model` into `value`. Returns true if the two are equal as a whole. */
function share(value: unknown, model: unknown): boolean {
  if (value === model) return true;
  if (!isParts(value) || !isParts(model) || Object.isFrozen(value)) return false;
  if (Array.isArray(value)) return Array.isArray(model) && shareItems(value, model);
  let isEqual = !Array.isArray(model);
  let unmatched = 0;
  for (const name in value) {
    unmatched += 1;
    // Equal strings are assigned too, because each parsed string is a copy.
    if (Object.hasOwn(model, name) && share(value[name], model[name])) value[name] = model[name];
    else isEqual = false;
  }
  if (isEqual) for (const _ in model) unmatched -= 1;
  return isEqual && unmatched === 0;
}

function shareItems(items: unknown[], model: readonly unknown[]): boolean {
  let isEqual = items.length === model.length;
  for (let at = 0; at < items.length; at += 1) {
    if (share(items[at], model[at])) items[at] = model[at];
    else isEqual = false;
  }
  return isEqual;
}

const isParts = (value: unknown): value is Parts => typeof value === 'object' && value !== null;
