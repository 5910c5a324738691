import { groupBy } from '../../../common/model/groupBy.ts';
import type { GuestOwner } from '../../../common/model/guest.ts';
import { LABEL } from '../../../common/model/labels.ts';
import { ownerKeyOf } from '../../../common/model/ownerKey.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { OUTER_KINDS, WORKLOAD_KINDS } from '../../../common/schema/workloadKinds.ts';
import type { Call } from '../command.ts';
import type { JobCells } from '../job/show.ts';
import type { KubeObject } from '../objects.ts';
import { inScope } from '../scope.ts';
import { isCounted, ownerCells } from './ownerState.ts';
import {
  installedResources,
  type Listed,
  type Owner,
  type OwnerObject,
  outlineOf,
  ownersOf,
  unlessForbidden,
} from './owners.ts';

const namespaceOf = ({ metadata }: KubeObject): string => metadata.namespace ?? '';
const keyOf = (object: KubeObject): string =>
  ownerKeyOf(namespaceOf(object), { kind: object.kind, name: object.metadata.name });

/** The owners whose Jobs, StatefulSets and clusters have no rows of their own. */
const ENCLOSING: readonly unknown[] = [
  ...WORKLOAD_KINDS.filter((kind) => kind !== 'CronJob'),
  'Pod',
];

/** Gives each Pod to one owner. */
function groupPods(objects: readonly OwnerObject[], pods: Owner['pods']): readonly Owner[] {
  const byKey = new Map(objects.map((object) => [keyOf(object), object]));
  const podsOf = groupBy(pods, (pod) => {
    const outline = outlineOf(ownersOf(pod)[0] as GuestOwner, pod);
    const above = controllerOf(byKey.get(keyOf(outline)) ?? outline);
    const owner = above && OUTER_KINDS.includes(above.kind) ? outlineOf(above, pod) : outline;
    if (!byKey.has(keyOf(owner))) byKey.set(keyOf(owner), owner);
    return keyOf(owner);
  });
  return [...byKey]
    .filter(([key, object]) => podsOf.has(key) || !ENCLOSING.includes(controllerOf(object)?.kind))
    .map(([key, object]) => ({ object, pods: podsOf.get(key) ?? [] }));
}

/** Lists the workloads of other controllers in counted and admitted namespaces, with their rows. */
export async function listOwners({
  cluster,
  options,
}: Call): Promise<ReadonlyMap<KubeObject, JobCells>> {
  const { allNamespaces, selector } = options;
  const namespaces = await unlessForbidden(
    allNamespaces
      ? cluster.list('namespaces')
      : cluster.find(`namespaces/${await cluster.namespace()}`),
  );
  const byName = new Map(namespaces.map((namespace) => [namespace.metadata.name, namespace]));
  if (byName.size > 0 && !namespaces.some(isCounted)) return new Map();
  const list = async <T extends KubeObject>(resource: string, flags: readonly string[]) =>
    (await unlessForbidden(cluster.list<T>(resource, ...flags))).filter(
      (object) => byName.size === 0 || isCounted(byName.get(namespaceOf(object))),
    );
  const resources = await installedResources(cluster, WORKLOAD_KINDS);
  const [pods, sets, ...objects] = await Promise.all([
    list<Listed<Pod>>('pods', inScope({ allNamespaces }, `!${LABEL.framework}`)),
    list<Listed<PodSetObject>>('podsets.mezzo.dev', inScope({ allNamespaces })),
    ...resources.map((resource) => list<OwnerObject>(resource, inScope(options))),
  ]);
  const setsIn = groupBy(sets, namespaceOf);
  return new Map(
    groupPods(objects.flat(), pods)
      // The labels of an owner that was not read are unknown.
      .filter(({ object }) => !selector || object.metadata.uid !== undefined)
      .map((owner) => {
        const name = namespaceOf(owner.object);
        return [
          owner.object,
          ownerCells(owner, { namespace: byName.get(name), sets: setsIn.get(name) ?? [] }),
        ];
      }),
  );
}
