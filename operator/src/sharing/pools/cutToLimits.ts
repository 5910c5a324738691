import { type Account, charge, countAllowed, limitAccounts } from './accounts.ts';
import {
  asOneCluster,
  type Counts,
  type PoolDemand,
  type PoolsInput,
  wholeTasks,
} from './allotment.ts';

/**
 * Returns how many tasks of each class the cluster's limits allow, in all pools together. A limit
 * goes first to the tasks that have a place, so that a backlog in a full pool does not waste it.
 * Input: the tasks that the pools would cover without these limits. They are read only if several
 * classes compete for a limit.
 */
export function cutToLimits(
  input: PoolsInput,
  { guaranteed, entitled }: { readonly guaranteed: Counts; readonly entitled: Counts },
): Counts {
  const accountsOf = limitAccounts(input.roles);
  const exceeded = exceededLimits(input);
  const limited = input.demand.filter((demand) => exceeded(demand).length > 0);
  const claims = limited.flatMap(exceeded);
  const steps: Counts[] = [({ count }) => count];
  if (new Set(claims).size < claims.length) {
    // The entitled tasks fit in the cluster, so this divides only the limits.
    const { ofTasks } = asOneCluster({ ...input, demand: limited }, entitled);
    const fair = wholeTasks(ofTasks.entitled, limited, { first: guaranteed, wanted: entitled });
    steps.unshift(guaranteed, fair, entitled);
  }
  const kept = new Map(limited.map((demand) => [demand, demand.fixed]));
  for (const demand of limited) charge(accountsOf(demand), demand, demand.fixed);
  for (const wanted of steps)
    for (const [demand, before] of kept) {
      const count = Math.min(wanted(demand), before + countAllowed(accountsOf(demand), demand));
      if (count <= before || count < Math.min(demand.minCount, demand.count)) continue;
      charge(accountsOf(demand), demand, count - before);
      kept.set(demand, count);
    }
  return (demand) => kept.get(demand) ?? demand.count;
}

/** The result gives those limits of a class that the whole demand exceeds. */
function exceededLimits({ roles, demand: all }: PoolsInput) {
  const accountsOf = limitAccounts(roles);
  for (const demand of all) charge(accountsOf(demand), demand, demand.count);
  return (demand: PoolDemand): readonly Account[] =>
    accountsOf(demand).filter(({ left }) => Object.values(left).some((amount) => amount < 0));
}
