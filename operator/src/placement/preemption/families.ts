import { entryOf, removeFrom } from '../../../../common/model/memo.ts';
import { parentNameOf } from '../../../../common/schema/guestOwner.ts';
import type { TaskView } from '../../tasks/taskView.ts';

/**
 * Indexes the guests that end with another guest. The *children* of a *parent* are the Pods that it
 * owns, or, if it has `mezzo.dev/children`, the other Pods of its PodSet.
 */
export class Families {
  readonly #parents = new Map<string, Set<TaskView>>();
  readonly #children = new Map<string, Set<TaskView>>();

  /** Adds a task (1), or removes it (-1). */
  count(task: TaskView, by: 1 | -1): void {
    if (task.pod.guest === undefined) return;
    for (const [byKey, keys] of [
      [this.#parents, keysAsParent(task)],
      [this.#children, keysAsChild(task)],
    ] as const)
      for (const key of keys)
        if (by === 1) entryOf(byKey, key, () => new Set()).add(task);
        else removeFrom(byKey, key, task);
  }

  parentsOf(task: TaskView): readonly TaskView[] {
    return tasksAt(this.#parents, keysAsChild(task));
  }

  childrenOf(task: TaskView): readonly TaskView[] {
    return tasksAt(this.#children, keysAsParent(task));
  }

  /** Returns all tasks that end with this one: its children, their children, and so on. */
  descendantsOf(task: TaskView): readonly TaskView[] {
    const family = new Set([task]);
    for (const member of family) for (const child of this.childrenOf(member)) family.add(child);
    return [...family].slice(1);
  }

  get isEmpty(): boolean {
    return this.#parents.size === 0;
  }
}

/** True even if none of its children runs yet. */
export const isParent = (task: TaskView): boolean => keysAsParent(task).length > 0;

const tasksAt = (byKey: ReadonlyMap<string, ReadonlySet<TaskView>>, keys: readonly string[]) => [
  ...new Set(keys.flatMap((key) => [...(byKey.get(key) ?? [])])),
];

/** A parent and its children share a key: the name of the owning Pod, or the uid of their PodSet. */
const keysAsParent = ({ pod: { guest, metadata }, jobUid }: TaskView): readonly string[] => [
  ...(guest?.ownsPods ? [`Pod/${metadata.namespace}/${metadata.name}`] : []),
  ...(guest?.gang?.childResources && jobUid ? [jobUid] : []),
];

function keysAsChild({ pod, jobUid }: TaskView): readonly string[] {
  const parent = parentNameOf(pod);
  return [
    ...(parent === undefined ? [] : [`Pod/${pod.metadata.namespace}/${parent}`]),
    ...(!pod.guest?.gang?.childResources && jobUid ? [jobUid] : []),
  ];
}
