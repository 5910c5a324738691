import type { Node } from '../../../../common/schema/kubeObjects.ts';
import { copiesIn, isWithin, readAmounts } from './amounts.ts';
import type { Facts } from './facts.ts';
import { listedPools } from './nodePools.ts';
import type { PodRecord } from './podRecord.ts';

/**
 * Whether reclaim may move a task to another pool: reclaim is on at some level above the task, and
 * another pool of its list has a node that matches its selector and is large enough.
 * Does not: know in which pool the task is entitled.
 */
export function mayBeMisplaced(facts: Facts, task: PodRecord, sinceMs: number): boolean {
  const { pod, kind, owner = '' } = task;
  const jobs = facts.jobs.get(owner)?.since(sinceMs) ?? [];
  const lists = kind === 'guest' ? [listedPools(pod)] : jobs.map(({ spec }) => spec.pools);
  const isOther = (pool: string): boolean =>
    facts
      .poolsOf(task.node, sinceMs)
      .some(
        (own) =>
          own !== pool &&
          lists.some((list) => [own, pool].every((name) => list?.includes(name) ?? true)),
      );
  const selector = Object.entries(pod.spec.nodeSelector ?? {});
  const suits = ({ metadata, status }: Node): boolean =>
    copiesIn(readAmounts(status?.allocatable), task.amounts) > 0 &&
    selector.every(([key, value]) => metadata.labels?.[key] === value);
  return (
    hasReclaim(facts, task, sinceMs) &&
    facts.nodeNames.some(
      (node) =>
        facts.poolsOf(node, sinceMs).some(isOther) && facts.nodeVersions(node, sinceMs).some(suits),
    )
  );
}

export const hasReclaim = (
  facts: Facts,
  { role }: Pick<PodRecord, 'role'>,
  sinceMs: number,
): boolean =>
  facts.topLevelReclaim !== 'Never' ||
  facts.roles
    .since(sinceMs)
    .flat()
    .some(
      ({ spec }) => isWithin(role, spec.path) && (spec.sharing?.reclaim ?? 'Never') !== 'Never',
    );
