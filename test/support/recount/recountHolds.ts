import { equalJson } from '../../../common/model/hash.ts';
import { type HoldTarget, holdKey } from '../../../operator/src/capacity/hold.ts';
import type { Recount } from './recount.ts';

const describe = (hold: HoldTarget | undefined): string =>
  hold === undefined
    ? 'nothing'
    : `${holdKey(hold)} ${JSON.stringify(hold, (key, value: unknown) => (key === 'pod' ? undefined : value))}`;

const byKey = (promises: readonly Pick<HoldTarget, 'jobKey' | 'instance'>[]) =>
  Object.fromEntries(promises.map((promise) => [holdKey(promise), promise]));

/** Compares the table of holds, and the promises to successors, with a derivation from nothing. */
export const recountHolds: Recount =
  ({ controllers }) =>
  () => {
    const { successors } = controllers.holds;
    // The recount of the holds also advances the replacements that rest, so a missed wake shows here.
    const promises = byKey(successors.promises());
    const [kept, derived] = controllers.holds.recount() ?? [];
    const recounted = byKey(successors.recountPromises());
    if (!equalJson(promises, recounted))
      return `successors are promised ${JSON.stringify(promises)}, but a recount gives ${JSON.stringify(recounted)}`;
    if (kept === undefined || derived === undefined) return undefined;
    for (const list of ['allRequests', 'requests', 'holds'] as const)
      for (let at = 0; at < Math.max(kept[list].length, derived[list].length); at += 1)
        if (!equalJson(kept[list][at], derived[list][at]))
          return `the table of holds has ${describe(kept[list][at])}, but a recount gives ${describe(derived[list][at])}`;
    return undefined;
  };
