import { partMinimumOf } from '../../../../common/model/gang.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import type { Pool } from '../../../../common/model/pools.ts';
import { times } from '../../../../common/model/resources.ts';
import { consumptionIn, limitExcesses } from '../../allocator/quotaCheck.ts';
import type { RoleConsumption } from '../../allocator/types.ts';
import { canUseNewNode } from '../../placement/nodeTerms.ts';

/** A pool that the rules of a task do not exclude. It need not have nodes. */
export interface PoolChoice extends Pool {
  /** True if one of its nodes could run the task when empty. */
  readonly hasFit: boolean;
  /** When its oldest working node was created, or infinity. */
  readonly hasNodesSinceMs: number;
  /**
   * A Pool object with `byLabel` defines one pool for each value of that label, named
   * `<Pool>/<value>`. This field is set on the one entry that stands for all values not seen yet. It
   * has the object's name.
   */
  readonly otherValues?: { readonly key: string; readonly except: readonly string[] };
}

/** The pools of a task in *steps*. A step has pools that the task likes equally. The best step is first. */
export type PoolChoices = readonly (readonly PoolChoice[])[];

export interface PoolWait {
  readonly awaited: readonly string[];
  /** The pools of the steps after that of `awaited`. The next step opens at `untilMs`. */
  readonly closed: readonly string[];
  readonly untilMs: number;
}

interface WaitFacts {
  readonly choices: PoolChoices;
  readonly consumption: RoleConsumption;
  readonly mayUseReservations: boolean;
  readonly sinceMs: number;
  readonly nowMs: number;
  /** The pools in which room is held for the task. They stay open, and have its quota. */
  readonly heldIn: readonly string[];
}

/**
 * Decides which pools `fallbackSeconds` closes to a task now. Returns undefined if all are open.
 * The task waits at each step for the longest `fallbackSeconds` among the step's pools. Only those
 * pools count that could run the task, and in which its role has quota.
 *
 * Example: the steps are `reserved` (60 s), `spot` (30 s) and `dear`. The task may use `spot` after
 * 60 s and `dear` after 90 s. While its role is at its limit in `reserved`, these are 0 s and 30 s.
 */
export function decidePoolWait(group: TaskGroup, facts: WaitFacts): PoolWait | undefined {
  const { choices, consumption, sinceMs, nowMs, heldIn } = facts;
  // A framework chooses its agents itself, and a `perAgent` task belongs on one agent.
  if (group.offer || group.constraints.some(({ perAgent }) => perAgent)) return undefined;
  const needed = times(group.resources, group.gang?.choosesPool ? partMinimumOf(group.gang) : 1);
  // At its cluster limit a role can start only in reserved room, and a new node brings none.
  const needsReserved =
    facts.mayUseReservations && limitExcesses(consumption, group.role, needed).length > 0;
  const hasQuota = ({ name }: Pool): boolean =>
    heldIn.includes(name) ||
    (!needsReserved &&
      limitExcesses(consumptionIn(consumption, name), group.role, needed).length === 0);
  const possible = choices.map((step) =>
    possibleIn(step, sinceMs).filter(({ hasFit }) => hasFit || canUseNewNode(group)),
  );
  // The last possible step has nothing to fall back to, so the task does not wait for it.
  const last = possible.findLastIndex((step) => step.length > 0);
  const withFallback = possible.slice(0, Math.max(0, last));
  let untilMs = sinceMs;
  for (const [at, step] of withFallback.entries()) {
    const awaited = step.filter((pool) => pool.fallbackMs > 0 && hasQuota(pool));
    untilMs += fallbackMsOf(awaited);
    if (awaited.length === 0 || nowMs >= untilMs) continue;
    const closed = namesOf(choices.slice(at + 1).flat());
    if (!heldIn.some((name) => closed.includes(name)))
      return { awaited: namesOf(awaited), closed, untilMs };
  }
  return undefined;
}

/**
 * Returns the pools that can run the task, and those whose Pool object has no node to judge by. A
 * node that came during the wait does not count: its devices may not be advertised yet.
 */
export function possibleIn(step: readonly PoolChoice[], sinceMs: number): readonly PoolChoice[] {
  const poolObjectOf = ({ name }: Pool) => name.split('/')[0];
  const withNodes = new Set(
    step.filter((pool) => pool.hasNodesSinceMs <= sinceMs).map(poolObjectOf),
  );
  return step.filter((pool) => pool.hasFit || !withNodes.has(poolObjectOf(pool)));
}

export const fallbackMsOf = (step: readonly Pool[]): number =>
  Math.max(0, ...step.map(({ fallbackMs }) => fallbackMs));

const namesOf = (pools: readonly Pool[]): readonly string[] => pools.map(({ name }) => name);
