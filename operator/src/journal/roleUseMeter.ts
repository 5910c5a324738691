import { amountOf, type Resources } from '../../../common/model/resources.ts';
import { type CancelTimer, type Clock, repeat } from '../../../common/ports/clock.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import type { RoleView } from '../capacity/roleView.ts';

export interface RoleUseOptions {
  readonly clock: Clock;
  readonly scheduler: string;
  readonly roles: () => readonly Pick<RoleView, 'role' | 'allocated' | 'used' | 'unmeasured'>[];
  readonly record: (entry: JournalEntry) => void;
}

interface Hours {
  readonly cpu: number;
  readonly memoryGib: number;
  readonly gpu: number;
}

interface RoleHours {
  readonly held: Hours;
  readonly used: Hours;
  /** Held by tasks whose usage is unknown. */
  readonly unmeasured: Hours;
}

const HOUR_MS = 3_600_000;
const SAMPLE_MS = 60_000;
/**
 * Maximum time between two samples that still counts. A longer pause means that this process lost
 * leadership, and the next leader records that time.
 */
const MAX_SAMPLE_GAP_MS = 2 * SAMPLE_MS;
const NO_HOURS: Hours = { cpu: 0, memoryGib: 0, gpu: 0 };

/**
 * Records the resources that each role's tasks held and used in every hour, sampled once a minute.
 * Sub-roles are not included. GPU usage is not measured.
 */
export class RoleUseMeter {
  readonly #options: RoleUseOptions;
  readonly #sums = new Map<string, RoleHours>();
  #sinceMs = 0;
  #sampledMs = 0;
  #cancel: CancelTimer | undefined;

  constructor(options: RoleUseOptions) {
    this.#options = options;
  }

  start(): void {
    const { clock } = this.#options;
    this.#sinceMs = clock.nowMs();
    this.#sampledMs = clock.monotonicMs();
    this.#cancel = repeat(clock, SAMPLE_MS, () => this.#update());
  }

  /** Records the elapsed part of the current hour; the next leader records the rest. */
  stop(): void {
    if (this.#cancel === undefined) return;
    this.#cancel();
    this.#cancel = undefined;
    this.#sample();
    this.#recordHour();
  }

  #update(): void {
    this.#sample();
    const hourOf = (ms: number) => Math.floor(ms / HOUR_MS);
    if (hourOf(this.#options.clock.nowMs()) !== hourOf(this.#sinceMs)) this.#recordHour();
  }

  #sample(): void {
    const nowMs = this.#options.clock.monotonicMs();
    const hours = Math.min(MAX_SAMPLE_GAP_MS, nowMs - this.#sampledMs) / HOUR_MS;
    this.#sampledMs = nowMs;
    for (const { role, allocated, used, unmeasured } of this.#options.roles()) {
      const sum = this.#sums.get(role) ?? { held: NO_HOURS, used: NO_HOURS, unmeasured: NO_HOURS };
      this.#sums.set(role, {
        held: plus(sum.held, allocated, hours),
        used: plus(sum.used, used ?? {}, hours),
        unmeasured: plus(sum.unmeasured, unmeasured ?? {}, hours),
      });
    }
  }

  #recordHour(): void {
    const { clock, record, scheduler } = this.#options;
    const untilMs = clock.nowMs();
    for (const [role, { held, used, unmeasured }] of this.#sums) {
      if (held.cpu === 0 && held.memoryGib === 0 && held.gpu === 0) continue;
      const isWhole = unmeasured.cpu === 0 && unmeasured.memoryGib === 0;
      const gap = isWhole ? '' : `; the use of ${shown(unmeasured)} was not measured`;
      record({
        id: `use/${role}/${this.#sinceMs}/${scheduler}`,
        timestampMs: untilMs,
        kind: 'use',
        namespace: '',
        subject: role,
        job: '',
        role,
        status: 'MEASURED',
        message: `held ${shown(held)}; used ${shown(used)}${gap}`,
        scheduler,
        details: {
          sinceMs: this.#sinceMs,
          untilMs,
          heldCpuHours: round(held.cpu),
          heldMemoryGibHours: round(held.memoryGib),
          ...(held.gpu === 0 ? {} : { heldGpuHours: round(held.gpu) }),
          usedCpuHours: round(used.cpu),
          usedMemoryGibHours: round(used.memoryGib),
          ...(isWhole
            ? {}
            : {
                unmeasuredCpuHours: round(unmeasured.cpu),
                unmeasuredMemoryGibHours: round(unmeasured.memoryGib),
              }),
        },
      });
    }
    this.#sums.clear();
    this.#sinceMs = untilMs;
  }
}

const plus = (sum: Hours, amounts: Resources, hours: number): Hours => ({
  cpu: sum.cpu + (amountOf(amounts, 'cpus') / 1000) * hours,
  memoryGib: sum.memoryGib + (amountOf(amounts, 'mem') / 2 ** 30) * hours,
  gpu: sum.gpu + (amountOf(amounts, 'gpus') / 1000) * hours,
});

const shown = ({ cpu, memoryGib, gpu }: Hours): string => {
  const gpus = gpu === 0 ? '' : `, ${round(gpu)} GPU hours`;
  return `${round(cpu)} CPU hours${gpus} and ${round(memoryGib)} GiB hours of memory`;
};

const round = (hours: number): number => Math.round(hours * 1000) / 1000;
