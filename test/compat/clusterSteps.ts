import type { ResourceRef } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { isGated, isRunning } from '../simulation/guests/guestFacts.ts';
import type { StoredCluster } from './storedCluster.ts';

/** Parses `namespace/name` or `name`. */
export function keyOf(path: string) {
  const [name = '', namespace] = path.split('/').toReversed();
  return namespace === undefined ? { name } : { name, namespace };
}

/** Returns functions that read and change the cluster of the current test. Paths are as for `keyOf`. */
export function clusterSteps(cluster: () => StoredCluster) {
  const get = (ref: ResourceRef, path: string) => cluster().api.get(ref, keyOf(path));
  /** Returns the Pods whose path begins with `prefix` and a hyphen. */
  const podsNamed = (prefix: string) =>
    ([...cluster().api.all(PODS)] as Pod[]).filter(({ metadata }) =>
      `${metadata.namespace}/${metadata.name}`.startsWith(`${prefix}-`),
    );
  return {
    get,
    podsNamed,
    statusOf: (ref: ResourceRef, path: string) =>
      (get(ref, path) as { readonly status?: object }).status,
    countPods: (prefix: string) => ({
      running: podsNamed(prefix).filter(isRunning).length,
      gated: podsNamed(prefix).filter(isGated).length,
    }),
    jobRow: (name: string) =>
      cluster()
        .operator.views.jobs()
        .find(({ job }) => job === name),
    pass: (seconds: number) => cluster().clock.advance(seconds * 1_000),
    patch: (ref: ResourceRef, path: string, changes: object) =>
      cluster().api.patch(ref, keyOf(path), 'merge', changes),
    endPod: (path: string, status: object) =>
      cluster().api.patch(PODS, keyOf(path), 'merge', { status }, { subresource: 'status' }),
    removePod: (path: string) => cluster().api.delete(PODS, keyOf(path), { gracePeriodSeconds: 0 }),
  };
}
