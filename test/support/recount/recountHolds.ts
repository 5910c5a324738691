import { equalJson } from '../../../common/model/hash.ts';
import { type HoldTarget, holdKey } from '../../../operator/src/capacity/hold.ts';
import type { ControllerSet } from '../../../operator/src/manager/controllerSet.ts';
import type { CacheReader } from '../../../operator/src/runtime/cache.ts';
import type { World } from '../../../operator/src/runtime/world.ts';
import type { Recount } from './recount.ts';

/** The operator reacts to a changed object for this long, in steps that may change only its memory. */
const REACTION_MS = 1000;
/** A pass comes once a second. This limit is for a standby, and for a pass that waits for a write. */
const MAX_UNCHECKED_MS = 2000;

const describe = (hold: HoldTarget | undefined): string =>
  hold === undefined
    ? 'nothing'
    : `${holdKey(hold)} ${JSON.stringify(hold, (key, value: unknown) => (key === 'pod' ? undefined : value))}`;

const byKey = (promises: readonly Pick<HoldTarget, 'jobKey' | 'instance'>[]) =>
  Object.fromEntries(promises.map((promise) => [holdKey(promise), promise]));

const cachesOf = (world: World): readonly CacheReader<unknown>[] =>
  [...Object.values(world), ...Object.values(world.devices ?? {})].filter(
    (part?: Partial<CacheReader<unknown>>) => part?.subscribeToChanges !== undefined,
  );

/**
 * Compares the table of holds, and the promises to successors, with a derivation from nothing.
 *
 * That costs too much for every step of a cluster at rest. So it runs after each step only while the
 * operator reacts to a changed object. It also runs just before each pass. That needs no list
 * of deadlines, and so it finds even one that the operator has forgotten. After the pass would be too
 * late: a pass updates the table, and may repair what has been wrong since the pass before.
 */
export const recountHolds: Recount = ({ world, controllers }, _operator, clock) => {
  let [changedMs, checkedMs] = [-Infinity, -Infinity];
  let difference: string | undefined;
  const check = (): void => {
    checkedMs = clock.monotonicMs();
    difference ??= differenceIn(controllers);
  };
  for (const cache of cachesOf(world))
    cache.subscribeToChanges(() => void (changedMs = clock.monotonicMs()));
  const { preemption } = controllers;
  const consider = preemption.consider.bind(preemption);
  preemption.consider = (...args) => {
    check();
    return consider(...args);
  };
  return () => {
    const nowMs = clock.monotonicMs();
    if (nowMs - changedMs <= REACTION_MS || nowMs - checkedMs >= MAX_UNCHECKED_MS) check();
    return difference;
  };
};

function differenceIn({ holds }: ControllerSet): string | undefined {
  const { successors } = holds;
  const promises = byKey(successors.promises());
  const [kept, derived] = holds.recount() ?? [];
  // This also decides for the replacements that rest, so a missed wake shows here.
  const recounted = byKey(successors.recountPromises(kept !== undefined));
  if (!equalJson(promises, recounted))
    return `successors are promised ${JSON.stringify(promises)}, but a recount gives ${JSON.stringify(recounted)}`;
  if (kept === undefined || derived === undefined) return undefined;
  for (const list of ['allRequests', 'requests', 'holds'] as const)
    for (let at = 0; at < Math.max(kept[list].length, derived[list].length); at += 1)
      if (!equalJson(kept[list][at], derived[list][at]))
        return `the table of holds has ${describe(kept[list][at])}, but a recount gives ${describe(derived[list][at])}`;
  return undefined;
}
