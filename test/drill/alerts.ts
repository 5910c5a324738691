import { ROLES, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { Prometheus } from '../../local-cluster/prometheus.ts';
import { OperatorCluster, template } from '../integration/operator/operatorCluster.ts';
import {
  heldTask,
  hoarder,
  journalIn,
  lateJournal,
  leaderChanges,
  missedRuns,
  ROLE,
  refusedPod,
  refusedWrites,
  rejectingNode,
  restoredBackup,
  rush,
  starvingRole,
  unreadableQuota,
  withdrawnMemory,
} from './alertCauses.ts';
import { AlertWatch, NOTHING } from './alertWatch.ts';
import { type Drill, journalFailure } from './drill.ts';
import { OperatorSeat } from './operatorSeat.ts';
import { shortRules } from './shortRules.ts';

/** A task held by its finalizer triggers the alert only after ten minutes. */
const HELD = { firesWithinMs: 13 * 60_000 };

export const alerts: Drill = {
  allowedErrors: [journalFailure(/unable to open database file/)],
  async run(say) {
    const all = await OperatorCluster.start({ fakeNodes: 6 });
    let prometheus: Prometheus | undefined;
    try {
      prometheus = await Prometheus.start(all.cluster.dir, await shortRules());
      const flags = ['--offer-timeout-seconds', '2', '--journal', journalIn(all)];
      const seat = await OperatorSeat.fill(all, prometheus, flags);
      const watch = new AlertWatch(prometheus, say);
      await makeTrouble(all, seat, watch);
      return await watch.findings();
    } finally {
      await prometheus?.stop();
      await all.stop();
    }
  },
};

async function makeTrouble(
  all: OperatorCluster,
  seat: OperatorSeat,
  watch: AlertWatch,
): Promise<void> {
  for (const role of [ROLE, 'poor']) await all.make(ROLES, role, { path: role });
  // Late starts show in the metric only if it has already recorded some earlier starts.
  const early = { role: ROLE, tier: 'production', template: template('50m') };
  await all.make(SERVICE_JOBS, 'early', early);
  await all.running('early', 1);

  const held = watch.show(['TasksHeld'], heldTask(all), HELD);
  await Promise.all([
    watch.show(['CronRunsMissed'], missedRuns(all)),
    watch.show(['MezzoUnreadableObjects'], unreadableQuota(all)),
    watch.show(['MezzoReconcileErrors'], refusedWrites(all)),
    watch.show(['PodsRefused'], refusedPod(all)),
    watch.show(['OffersHoarded'], hoarder(seat)),
    watch.show(['PreemptionStorm'], rush(all)),
    watch.show(['MezzoJournalBehind'], lateJournal(all)),
  ]);
  await Promise.all([
    watch.show(['RevocableMemoryWithdrawn'], withdrawnMemory(all)),
    watch.show(['NodeRejectsPods'], rejectingNode(all)),
  ]);
  // This cause blocks capacity for all other roles, so the earlier causes must have ended.
  await watch.show(
    ['GuaranteesAboveCapacity', 'GuaranteeUnmet', 'RoleStarved', 'ProductionPending'],
    starvingRole(all),
  );
  const late = { hasBegun: true, begin: NOTHING, end: NOTHING };
  await watch.show(['SlowAssignment', 'SlowStart'], late);
  await watch.show(['RestoredBackup'], restoredBackup(all));
  await watch.show(['MezzoLeaderChanges'], leaderChanges(seat));
  await held;
}
