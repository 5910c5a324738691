import { byUrgency } from '../../../operator/src/placement/jobOrder.ts';
import { FRONT } from '../../../operator/src/scheduler/queue/backlogs.ts';
import type { Recount } from './recount.ts';

/** Checks the order, the front and the counts of each long backlog. */
export const recountBacklogs: Recount =
  ({ controllers: { scheduler } }) =>
  ({ hasPodChange }) => {
    for (const { members, sizes, role } of hasPodChange ? scheduler.backlogs.long : []) {
      const misplaced = members.find(({ task, isBehind }, at) => {
        const ahead = members[at - 1];
        return isBehind !== at >= FRONT || (ahead && byUrgency(task, ahead.task) < 0);
      });
      if (misplaced) return `${misplaced.key} has the wrong place in its backlog`;
      const bySize = Map.groupBy(members.slice(FRONT), ({ demands }) => demands.length);
      for (const size of [...sizes.keys(), ...bySize.keys()])
        if (sizes.get(size) !== bySize.get(size)?.length)
          return `a backlog of role ${role} miscounts its workloads of ${size} tasks`;
    }
    return undefined;
  };
