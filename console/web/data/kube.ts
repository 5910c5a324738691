import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { KUBE_PREFIX } from '../../wire.ts';
import { kubePath, type Place } from './kinds.ts';
import { type Loaded, useLoaded, type When } from './loaded.ts';

/** Reads a path of the API server as the person who is logged in. */
export const useKube = <T>(path: string | undefined, when: When): Loaded<T> =>
  useLoaded<T>(path === undefined ? undefined : `${KUBE_PREFIX}${path}`, when);

/** Reads a whole object, as its row has only some fields; `version` is that of the row, if it has one. */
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
