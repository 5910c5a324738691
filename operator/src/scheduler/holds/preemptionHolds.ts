import { agentId } from '../../../../common/model/ids.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import type { World } from '../../runtime/world.ts';
import { isOpen, liveVictims, ranOn } from '../records/preemptionRecords.ts';
import type { Workloads } from '../workload.ts';
import type { Claim } from './claims.ts';

/** The claims of all open preemptions. They come from stored objects, so they survive a restart. */
export function claimsOf(world: World, workloads: Workloads): readonly Claim[] {
  return workloads.preempting().flatMap(({ key, role, tier, priority, framework, records }) =>
    records.preemptions
      .filter((record) => isOpen(record) && ranOn(world, record) === undefined)
      .map((record) => ({
        hold: {
          agent: agentId(record.agent),
          role,
          tier,
          jobKey: key,
          ...(framework && { framework }),
          instance: record.instance,
          resources: parseResources(record.resources),
          guard: record.quotaRole === undefined ? undefined : { role: record.quotaRole, priority },
        },
        victims: liveVictims(world, record),
        hasEvicted: record.phase !== 'Intended',
      })),
  );
}
