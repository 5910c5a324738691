// The members of a gang can differ, as a launcher and its workers do. A *part* is the members of
// one kind. This file says which parts a gang of guests has, how many members each needs, and what
// the members that do not exist yet will request. `head` is the Pod that stands for the gang.

import { largestFirst } from '../../../../common/model/gang.ts';
import type { GuestGang, GuestGangPart } from '../../../../common/model/guest.ts';
import type { GangPart, TaskGroup } from '../../../../common/model/job.ts';
import { type Resources, times } from '../../../../common/model/resources.ts';
import { comparePaths } from '../../../../common/model/rolePaths.ts';
import { controllerOf } from '../../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { resourcesToKube } from '../../../../common/schema/quantity.ts';
import { byAge } from '../../capacity/roleTable.ts';
import { partNameOf } from '../../placement/gangParts.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import { createdMsOf, type GuestPod, type Members } from './members.ts';
import { needsOf } from './needs.ts';
import { readSettings } from './settings.ts';

/** A part of a gang of guests. Finished members are already subtracted from its minimum. */
export interface GuestPart extends GangPart {
  /** The number of members that do not exist yet. */
  readonly expected: number;
  /** What each of these members will need. */
  readonly like: TaskGroup;
  /** A Pod that uses as much of a ResourceQuota as each of these members will. */
  readonly pod: Pod;
  readonly startsLater?: boolean | undefined;
}

export const countIn = (pods: readonly Pod[], part: string): number =>
  pods.filter((pod) => partNameOf(pod) === part).length;

/** Returns what the minimum of a part needs together. */
export const sizeOfPart = ({ resources, minCount }: GangPart) => times(resources, minCount);

/** Returns the parts of a gang, the one with the largest minimum first. */
export function decideParts(
  head: GuestPod,
  gang: GuestGang,
  members: Members,
): readonly GuestPart[] {
  const parts = gang.parts
    ? declaredParts(head, gang.parts, members)
    : partsByShape(head, gang, members);
  return parts.sort(
    (left, right) =>
      largestFirst(sizeOfPart(left), sizeOfPart(right)) || comparePaths(left.name, right.name),
  );
}

/** Returns the parts that the gang's owner declares, each with a template and a minimum. */
function declaredParts(
  head: GuestPod,
  parts: readonly GuestGangPart[],
  members: Members,
): GuestPart[] {
  // An owner deletes the Pods of its earlier runs, so all that remain count.
  const finished = members.ended.filter(hasSucceeded);
  const live = Map.groupBy([...members.gated, ...members.staying], partNameOf);
  return parts.map((part) => {
    const { name, startsLater } = part;
    const pods = live.get(name) ?? [];
    const minCount = Math.max(0, part.minCount - countIn(finished, name));
    const pod = pods[0] ?? podFrom(part, head);
    const { group: like } = needsOf(pod);
    const expected = Math.max(0, minCount - pods.length);
    return { name, minCount, resources: like.resources, expected, like, pod, startsLater };
  });
}

/** Returns the Pod that the owner of `head` will create for a part. */
function podFrom({ name, template }: GuestGangPart, head: GuestPod): GuestPod {
  const { namespace = '', ownerReferences = [] } = head.metadata;
  const spec = template.spec as Pod['spec'];
  // The admission plugin ExtendedResourceToleration adds these, which no template shows.
  const added = spec.containers
    .flatMap(({ resources }) => Object.keys(resources?.limits ?? {}))
    .filter((key) => key.includes('/'))
    .map((key) => ({ key, operator: 'Exists', effect: 'NoSchedule' }) as const);
  const pod = {
    ...head,
    metadata: { ...template.metadata, namespace, name, ownerReferences },
    spec: { ...spec, tolerations: [...(spec.tolerations ?? []), ...added] },
    status: {},
  };
  return { ...pod, guest: { ...head.guest, pools: readSettings(pod).pools } };
}

/**
 * Derives the parts of a gang that declares only its size: Pods with equal needs form a part. The
 * oldest Pods count towards the minimums, until the size is reached.
 * Missing members join the part with the largest Pods, because their needs are unknown. If the head
 * creates them itself, as a Spark driver does, they form the part `children`, with
 * `childResources`.
 */
function partsByShape(
  head: GuestPod,
  { size, childResources }: GuestGang,
  members: Members,
): GuestPart[] {
  const total = Math.max(0, size - (childResources ? 0 : finishedOf(members).length));
  const live = [...members.gated, ...members.staying].sort(byAge);
  const needed = Map.groupBy(live.slice(0, total), partNameOf);
  const parts = Array.from(Map.groupBy(live, partNameOf), ([name, pods]) => {
    const pod = pods.at(-1) as GuestPod;
    const { group: like } = needsOf(pod);
    return {
      name,
      minCount: needed.get(name)?.length ?? 0,
      resources: like.resources,
      expected: 0,
      like,
      pod,
    };
  }).sort((left, right) => largestFirst(left.resources, right.resources));
  const expected = total - live.length;
  if (expected <= 0) return parts;
  if (childResources === undefined)
    return parts.map((part, at) =>
      at > 0 ? part : { ...part, minCount: part.minCount + expected, expected },
    );
  const like = { ...needsOf(head).group, resources: childResources };
  const pod = childOf(head, childResources);
  return [
    ...parts,
    { name: 'children', minCount: expected, resources: childResources, expected, like, pod },
  ];
}

/**
 * Returns a Pod like a future child. It has limits too: under a ResourceQuota on limits, every Pod
 * must state them, and they are at least its requests.
 */
function childOf({ metadata }: Pod, size: Resources): Pod {
  const requests = resourcesToKube(size);
  const resources = { requests, limits: requests };
  return { metadata, spec: { containers: [{ name: 'child', image: '', resources }] } };
}

function hasSucceeded(pod: Pod): boolean {
  const { state, deleting } = taskViewOf(pod);
  return state.state === 'FINISHED' && !deleting;
}

/**
 * Returns the members of this run that have succeeded. Pods of an earlier run may have the gang's
 * name too, but they have another controller, and ended before this run had a Pod.
 */
function finishedOf({ gated, staying, ended }: Members): readonly GuestPod[] {
  const live = [...gated, ...staying];
  const controllers = new Set(live.flatMap((pod) => controllerOf(pod)?.uid ?? []));
  const firstMs = live.reduce((ms, pod) => Math.min(ms, createdMsOf(pod)), Infinity);
  return ended.filter((pod) => {
    const { terminalAtMs = 0 } = taskViewOf(pod);
    const isOfRun = controllers.has(controllerOf(pod)?.uid ?? '') || terminalAtMs > firstMs;
    return hasSucceeded(pod) && isOfRun;
  });
}
