import type { TaskGroup } from '../../../common/model/job.ts';
import { poolOf } from '../../../common/model/pools.ts';
import type { AgentHost } from './fitChecks.ts';
import { copiesIn } from './roomWhenEmpty.ts';
import { capacityOf } from './shortages.ts';

/** Returns the pools in which a gang could not start even if their nodes ran no Pod at all. */
export function poolsTooSmall(
  hosts: readonly AgentHost[],
  { gang, resources }: TaskGroup,
): ReadonlySet<string> {
  if (!gang?.choosesPool) return new Set();
  const roomOn = (inPool: readonly AgentHost[]): number =>
    inPool.reduce((sum, { agent }) => sum + copiesIn(capacityOf(agent), resources), 0);
  const pools = [...Map.groupBy(hosts, ({ agent }) => poolOf(agent).name)];
  return new Set(
    pools.filter(([, inPool]) => roomOn(inPool) < gang.minCount).map(([name]) => name),
  );
}
