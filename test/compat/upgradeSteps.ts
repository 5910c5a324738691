import { decideListings } from '../../cli/src/doctor/decideListings.ts';
import { WORK_KINDS, workOf } from '../../cli/src/doctor/gather/gatherSnapshot.ts';
import { podFactOf } from '../../cli/src/doctor/podFact.ts';
import { NAMESPACE_ROLE } from '../../common/model/guest.ts';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { RoleObject } from '../../common/schema/mezzoKinds.ts';
import { isSince, type Release } from './release.ts';

/**
 * Returns the objects after the step that the changelog asks for before an upgrade to 0.7.0: the
 * commands of `mezzo doctor`, which list namespaces in the Roles that they use.
 */
export function afterUpgradeSteps(
  release: Release,
  stored: readonly KubeObject[],
): readonly KubeObject[] {
  if (isSince(release, '3f15454a6')) return stored;
  const ofKind = (wanted: string) => stored.filter(({ kind }) => kind === wanted);
  // The earliest recordings lack their Namespaces.
  const known = new Map(ofKind('Namespace').map(({ metadata }) => [metadata.name, metadata]));
  const names = new Set([
    ...known.keys(),
    ...stored.flatMap(({ metadata }) => metadata.namespace ?? []),
  ]);
  const listings = decideListings({
    namespaces: Array.from(names, (name) => known.get(name) ?? { name }),
    roles: ofKind('Role') as RoleObject[],
    pods: ofKind('Pod').flatMap((pod) => podFactOf(pod as Pod, undefined) ?? []),
    work: WORK_KINDS.flatMap(({ kind }) => ofKind(kind)).map((object) => workOf(object as never)),
    templates: [],
  });
  const objects = new Map(stored.map((object) => [object.metadata.uid, object]));
  for (const { role, remedy } of listings) {
    if (remedy.kind === 'manual') throw new Error(`role ${role.spec.path}: ${remedy.why}`);
    const listed = { ...role, spec: { ...role.spec, namespaces: remedy.namespaces } };
    objects.set(role.metadata.uid, listed);
    for (const [name, pin] of remedy.pins) {
      const metadata = known.get(name) ?? { name, uid: name, resourceVersion: '1' };
      const annotations = { ...metadata.annotations, [NAMESPACE_ROLE]: pin };
      const namespace = { apiVersion: 'v1', kind: 'Namespace', ...objects.get(metadata.uid) };
      objects.set(metadata.uid, { ...namespace, metadata: { ...metadata, annotations } });
    }
  }
  return [...objects.values()];
}
