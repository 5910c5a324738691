import { equal, sumOf } from '../../../common/model/resources.ts';
import type { Recount } from './recount.ts';

/** Recounts what the namespaces of fair roles hold. The user of a job may be one reconcile behind. */
export const recountUsers: Recount = ({ world, controllers: { scheduler } }) => {
  const { userUse } = scheduler;
  const seen = new Set<string>();
  return ({ hasPodChange }) => {
    if (!hasPodChange || !world.roles.list().some(({ spec }) => spec.jobOrder === 'fair'))
      return undefined;
    const charges = world.pods.list().flatMap((pod) => userUse.chargeOf(pod) ?? []);
    const byName = Map.groupBy(charges, ({ accounts: [namespace] }) => namespace);
    for (const name of byName.keys()) seen.add(name);
    for (const name of seen) {
      const held = sumOf(byName.get(name)?.map(({ amounts }) => amounts) ?? []);
      if (!equal(held, userUse.accounts.held(name))) return `the use of ${name} differs`;
    }
    return undefined;
  };
};
