import type { Clock } from '../../../../common/ports/clock.ts';
import type { Node } from '../../../../common/schema/kubeObjects.ts';
import type { MaintenanceWindowObject } from '../../../../common/schema/mezzoKinds.ts';

interface Period {
  readonly window: MaintenanceWindowObject;
  readonly fromMs: number;
  untilMs: number;
}

/** The periods in which MaintenanceWindows close nodes, on the monotonic clock. */
export class Windows {
  readonly #periods: Period[] = [];

  note(window: MaintenanceWindowObject, isGone: boolean, clock: Clock): void {
    const nowMs = clock.monotonicMs();
    for (const period of this.#periods)
      if (period.window.metadata.uid === window.metadata.uid)
        period.untilMs = Math.min(period.untilMs, nowMs);
    const startMs = nowMs + Date.parse(window.spec.start) - clock.nowMs();
    const untilMs = startMs + 1000 * window.spec.durationSeconds;
    if (!isGone) this.#periods.push({ window, fromMs: Math.max(nowMs, startMs), untilMs });
  }

  /** Whether a window on the node has passed its deadline in this time, so that minimums do not count. */
  isOverdue(node: Node | undefined, nowMs: number, sinceMs = nowMs): boolean {
    return this.on(node).some(
      ({ window: { spec }, fromMs, untilMs }) =>
        fromMs + 1000 * (spec.deadlineSeconds ?? Infinity) <= nowMs && sinceMs < untilMs,
    );
  }

  on(node: Node | undefined): readonly Readonly<Period>[] {
    const { name = '', labels = {} } = node?.metadata ?? {};
    return this.#periods.filter(
      ({ window: { spec } }) =>
        spec.agents?.includes(name) ??
        Object.entries(spec.selector ?? {}).every(([key, value]) => labels[key] === value),
    );
  }
}
