import { isLeaving, type TaskView } from '../../../tasks/taskView.ts';
import { newTaskOf, openMoves } from '../../records/moveRecords.ts';
import { abandon, liveVictims, type RecordTools } from '../../records/preemptionRecords.ts';

/**
 * Abandons the half-done moves whose replacements are among the victims of a preemption. Once such a
 * victim is gone, its move would hold the place again, and the preemption would be for nothing.
 * A move that has stopped all its tasks goes on, because its waiting instance is about to start.
 */
export async function abandonUndoneMoves(
  tools: RecordTools,
  victims: readonly TaskView[],
): Promise<void> {
  const { world, workloads } = tools;
  for (const { waiter, record, move } of openMoves(workloads)) {
    const next = record.phase === 'Evicting' ? newTaskOf(world, move) : undefined;
    if (!victims.some(({ key }) => key === next?.key)) continue;
    if (liveVictims(world, record).every((task) => isLeaving(task))) continue;
    const why = `gets no room on ${record.agent}, because the replacement of ${move.pod} is preempted`;
    await abandon(tools, waiter.key, new Map([[record.instance, { why }]]));
  }
}
