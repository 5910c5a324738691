import { signal } from '@preact/signals';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { KUBE_PREFIX } from '../../wire.ts';
import { kubePath, type Place } from './kinds.ts';
import { type Loaded, useLoaded, type When } from './loaded.ts';

const writes = signal(0);
/** Reads the page's objects again. A write may change no row, as when the operator refuses it. */
export const reloadObjects = (): void => void (writes.value += 1);

/** Reads an API server path as the logged-in user. */
export const useKube = <T>(path: string | undefined, when: When): Loaded<T> =>
  useLoaded<T>(path === undefined ? undefined : `${KUBE_PREFIX}${path}`, {
    ...when,
    version: `${when.version} ${writes.value}`,
  });

/**
 * Reads a full object, for fields that its feed row lacks. Pass the row's version, if any, as
 * `when.version`.
 */
export const useObject = <T extends KubeObject>(place: Place | undefined, when: When): Loaded<T> =>
  useKube<T>(place === undefined ? undefined : kubePath(place), when);

interface List<T> {
  readonly items: readonly T[];
}
export const useObjects = <T extends KubeObject>(
  place: Place,
  { selector = '', ...when }: { readonly selector?: string } & When = {},
): Loaded<List<T>> =>
  useKube<List<T>>(
    `${kubePath(place)}${selector === '' ? '' : `?fieldSelector=${encodeURIComponent(selector)}`}`,
    when,
  );
