import { JOBS_FRAMEWORK } from '../../../../../common/model/ids.ts';
import { add } from '../../../../../common/model/resources.ts';
import type { InverseRequest } from '../../../allocator/inverseOfferBook.ts';
import { timeOf } from '../../../tasks/podTimes.ts';
import type { TaskView } from '../../../tasks/taskView.ts';
import { liveVictims, openRecordsOf } from '../../records/preemptionRecords.ts';
import type { SchedulerTools } from '../../schedulerTools.ts';
import type { Preemption } from '../../workload.ts';

type Sources = Pick<SchedulerTools, 'world' | 'workloads' | 'clock'>;

export const WARNING_MS = 30_000;

/** The time between a victim's warning and its eviction. Only frameworks are warned, of reclaim. */
export const warningMsOf = (rule: string, { framework }: TaskView): number =>
  rule.startsWith('Reclaim') && framework !== JOBS_FRAMEWORK ? WARNING_MS : 0;

const isOfFramework = ({ job }: Preemption['victims'][number]) => job.startsWith('Framework/');

/**
 * Warns external frameworks before their tasks are reclaimed. A warning is a Mesos *inverse offer*:
 * a message that asks a framework to give resources back. It names the agent and the time of the
 * eviction. The warnings are derived from the stored preemptions.
 */
export class EvictionWarnings {
  /** Set from `gatherRequestsToStop`: these only ask a framework to stop tasks, and evict none. */
  requests: readonly InverseRequest[] = [];
  readonly #sources: Sources;
  #leaderSinceMs: number | undefined;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /**
   * True if the preemption must not evict yet, because a warned victim still runs and its warning
   * period is not over. The victims without a warning wait too: room may come free in that time,
   * and they would then have been stopped needlessly.
   */
  delays(record: Preemption): boolean {
    return (
      this.#sources.clock.nowMs() < this.#endOf(record) &&
      this.#warnedBy(record).some(({ deleting }) => !deleting)
    );
  }

  /**
   * Returns the inverse offers to send: those in `this.requests`, plus the warnings. A framework
   * gets one warning for each agent on which it has victims. The warning names the total resources
   * of those victims and the time of the first eviction. Every allocation cycle calls this method.
   */
  list(): readonly InverseRequest[] {
    this.#leaderSinceMs ??= this.#sources.clock.nowMs();
    const warnings = openRecordsOf(this.#sources.workloads.preempting())
      .flatMap((record) =>
        this.#warnedBy(record).map(({ framework, agent, resources }) => ({
          resources,
          framework,
          agent,
          unavailability: { startMs: this.#endOf(record), durationMs: Number.POSITIVE_INFINITY },
        })),
      )
      .sort((left, right) => left.unavailability.startMs - right.unavailability.startMs);
    const byAgent = Map.groupBy(warnings, ({ framework, agent }) => `${framework} ${agent}`);
    return [
      ...this.requests,
      ...Array.from(byAgent.values(), (same) =>
        same.reduce((first, { resources }) => ({
          ...first,
          resources: add(first.resources, resources),
        })),
      ),
    ];
  }

  #warnedBy({ rule, victims }: Preemption): readonly TaskView[] {
    return liveVictims(this.#sources.world, { victims: victims.filter(isOfFramework) }).filter(
      (task) => warningMsOf(rule, task) > 0,
    );
  }

  /**
   * Returns the end of the warning period. A new leader starts the period again, because the former
   * leader may never have sent the warning.
   */
  #endOf({ startedAt }: Preemption): number {
    this.#leaderSinceMs ??= this.#sources.clock.nowMs();
    return Math.max(timeOf(startedAt) ?? 0, this.#leaderSinceMs) + WARNING_MS;
  }
}
