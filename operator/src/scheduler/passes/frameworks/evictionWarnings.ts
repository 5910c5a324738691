import { JOBS_FRAMEWORK } from '../../../../../common/model/ids.ts';
import { add } from '../../../../../common/model/resources.ts';
import type { Clock } from '../../../../../common/ports/clock.ts';
import type { InverseRequest } from '../../../allocator/inverseOfferBook.ts';
import type { World } from '../../../runtime/world.ts';
import { timeOf } from '../../../tasks/podTimes.ts';
import type { TaskView } from '../../../tasks/taskView.ts';
import { isOpen, liveVictims } from '../../records/preemptionRecords.ts';
import type { Preemption, Workloads } from '../../workload.ts';

const WARNING_MS = 30_000;

/** Returns the time between the inverse offer and the eviction. Only reclaim gives notice. */
export const warningMsOf = (rule: string, { framework }: TaskView): number =>
  rule.startsWith('Reclaim') && framework !== JOBS_FRAMEWORK ? WARNING_MS : 0;

/** Derives from the open preemptions which frameworks are asked to leave an agent, and by when. */
export class EvictionWarnings {
  /** The requests that no eviction follows. */
  requests: readonly InverseRequest[] = [];
  readonly #sources: { readonly world: World; readonly clock: Clock };
  readonly #workloads: Workloads;
  #leadsSinceMs: number | undefined;

  constructor(sources: { readonly world: World; readonly clock: Clock }, workloads: Workloads) {
    this.#sources = sources;
    this.#workloads = workloads;
  }

  /** Whether the victim's notice period is still running. */
  protects(record: Preemption, task: TaskView): boolean {
    return warningMsOf(record.rule, task) > 0 && this.#sources.clock.nowMs() < this.#endOf(record);
  }

  /** Returns a request per framework and agent, for its earliest victim. Every cycle calls it. */
  list(): readonly InverseRequest[] {
    this.#leadsSinceMs ??= this.#sources.clock.nowMs();
    const warnings = this.#workloads
      .preempting()
      .flatMap(({ records }) => records.preemptions.filter(isOpen))
      .flatMap((record) =>
        liveVictims(this.#sources.world, record)
          .filter((task) => warningMsOf(record.rule, task) > 0)
          .map(({ framework, agent, resources }) => ({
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

  /** A new leader gives the whole notice again, because the last one may never have sent it. */
  #endOf({ startedAt }: Preemption): number {
    this.#leadsSinceMs ??= this.#sources.clock.nowMs();
    return Math.max(timeOf(startedAt) ?? 0, this.#leadsSinceMs) + WARNING_MS;
  }
}
