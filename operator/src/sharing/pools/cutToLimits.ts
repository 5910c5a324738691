import { charge, countAllowed, limitAccounts } from './accounts.ts';
import { asOneCluster, type Counts, type PoolsInput, wholeTasks } from './allotment.ts';

/**
 * Returns how many tasks of each class the cluster's limits allow, in all pools together. A limit
 * goes first to the tasks that have a place, so that a backlog in a full pool does not waste it.
 * Input: the tasks that the pools would cover without these limits.
 */
export function cutToLimits(
  input: PoolsInput,
  { guaranteed, entitled }: { readonly guaranteed: Counts; readonly entitled: Counts },
): Counts {
  const accountsOf = limitAccounts(input.roles);
  const limited = underExceededLimits(input);
  // The entitled tasks fit in the cluster, so this divides only the limits.
  const { ofTasks } = asOneCluster({ ...input, demand: limited }, entitled);
  const fair = wholeTasks(ofTasks.entitled, limited, { first: guaranteed, wanted: entitled });
  const all: Counts = ({ count }) => count;
  const kept = new Map(limited.map((demand) => [demand, demand.fixed]));
  for (const demand of limited) charge(accountsOf(demand), demand, demand.fixed);
  for (const wanted of [guaranteed, fair, entitled, all])
    for (const [demand, before] of kept) {
      const count = Math.min(wanted(demand), before + countAllowed(accountsOf(demand), demand));
      if (count <= before || count < Math.min(demand.minCount, demand.count)) continue;
      charge(accountsOf(demand), demand, count - before);
      kept.set(demand, count);
    }
  return (demand) => kept.get(demand) ?? demand.count;
}

function underExceededLimits({ roles, demand: all }: PoolsInput): PoolsInput['demand'] {
  const accountsOf = limitAccounts(roles);
  for (const demand of all) charge(accountsOf(demand), demand, demand.count);
  return all.filter((demand) =>
    accountsOf(demand).some(({ left }) => Object.values(left).some((amount) => amount < 0)),
  );
}
