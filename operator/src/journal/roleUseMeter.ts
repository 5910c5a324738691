import { poolDetail } from '../../../common/model/poolHours.ts';
import { DEFAULT_POOL } from '../../../common/model/pools.ts';
import { amountOf, type Resources } from '../../../common/model/resources.ts';
import { type CancelTimer, type Clock, repeat } from '../../../common/ports/clock.ts';
import type { JournalEntry } from '../../../common/ports/journal.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import { isPoolChange } from '../capacity/changes.ts';
import { liveTaskOf } from '../capacity/ledger.ts';
import { poolSumsOf } from '../capacity/poolSums.ts';
import { taskChanges } from '../capacity/taskChanges.ts';
import type { UsageBoard } from '../capacity/usage.ts';
import type { CacheReader } from '../runtime/cache.ts';

export interface RoleUseOptions {
  readonly clock: Clock;
  readonly scheduler: string;
  readonly usage: Pick<UsageBoard, 'sums'>;
  readonly pods: CacheReader<Pod>;
  readonly nodes: CacheReader<Node>;
  readonly record: (entry: JournalEntry) => void;
}

interface Hours {
  readonly cpu: number;
  readonly memoryGib: number;
  readonly gpu: number;
}

interface RoleHours {
  held: Hours;
  readonly heldByPool: Map<string, Hours>;
  /** Held according to the samples, which miss short tasks. */
  sampled: Hours;
  used: Hours;
  /** Held by sampled tasks whose usage is unknown. */
  unmeasured: Hours;
}

/** The resources of a role's live tasks, and the metered time up to which they are charged. */
interface Holding {
  readonly byPool: ReadonlyMap<string, Resources>;
  readonly chargedMs: number;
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
 * Records the resources that each role's tasks held and used in every hour. Held time is summed
 * from the starts and ends of tasks; usage is sampled once a minute.
 * Sub-roles are not included. GPU usage is not measured.
 */
export class RoleUseMeter {
  readonly #options: RoleUseOptions;
  readonly #sums = new Map<string, RoleHours>();
  /** One entry per role with live tasks. */
  readonly #holdings = new Map<string, Holding>();
  /** Metered time at the last sample. It excludes long pauses of the process. */
  #meteredMs = 0;
  #sinceMs = 0;
  #sampledMs = 0;
  #cancel: CancelTimer | undefined;

  constructor(options: RoleUseOptions) {
    this.#options = options;
  }

  start(): void {
    const { clock, pods, nodes, usage } = this.#options;
    this.#sinceMs = clock.nowMs();
    this.#sampledMs = clock.monotonicMs();
    for (const role of usage.sums().roles.keys()) this.#charge(role);
    const chargeRolesOf = (changed: readonly (Pod | undefined)[]): void => {
      for (const task of changed.map((pod) => pod && liveTaskOf(pod)))
        if (task !== undefined) this.#charge(task.role);
    };
    const stops = [
      taskChanges(pods, 'charge').subscribeToChanges(({ before, after }) =>
        chargeRolesOf([before, after]),
      ),
      nodes.subscribeToChanges((event) => {
        if (isPoolChange(event)) chargeRolesOf(pods.byIndex('node', event.object.metadata.name));
      }),
      repeat(clock, SAMPLE_MS, () => this.#update()),
    ];
    this.#cancel = () => {
      for (const stop of stops) stop();
    };
  }

  /** Records the elapsed part of the current hour; the next leader records the rest. */
  stop(): void {
    if (this.#cancel === undefined) return;
    this.#cancel();
    this.#cancel = undefined;
    this.#sample();
    this.#recordHour();
    this.#holdings.clear();
  }

  /** Charges what a role has held since its last change, and notes what it holds now. */
  #charge(role: string, untilMs = this.#meteredMs + this.#sinceSampleMs()): void {
    const { byPool: former = [], chargedMs = untilMs } = this.#holdings.get(role) ?? {};
    const [sum, hours] = [this.#sumOf(role), (untilMs - chargedMs) / HOUR_MS];
    for (const [pool, resources] of former) {
      sum.held = plus(sum.held, resources, hours);
      sum.heldByPool.set(pool, plus(sum.heldByPool.get(pool) ?? NO_HOURS, resources, hours));
    }
    const byPool = poolSumsOf(this.#options).ofRole(role);
    if (byPool.size === 0) this.#holdings.delete(role);
    else this.#holdings.set(role, { byPool, chargedMs: untilMs });
  }

  #sumOf(role: string): RoleHours {
    const sum = this.#sums.get(role) ?? {
      held: NO_HOURS,
      heldByPool: new Map<string, Hours>(),
      sampled: NO_HOURS,
      used: NO_HOURS,
      unmeasured: NO_HOURS,
    };
    this.#sums.set(role, sum);
    return sum;
  }

  #sinceSampleMs(): number {
    return Math.min(MAX_SAMPLE_GAP_MS, this.#options.clock.monotonicMs() - this.#sampledMs);
  }

  #update(): void {
    this.#sample();
    const hourOf = (ms: number) => Math.floor(ms / HOUR_MS);
    if (hourOf(this.#options.clock.nowMs()) !== hourOf(this.#sinceMs)) this.#recordHour();
  }

  #sample(): void {
    const elapsedMs = this.#sinceSampleMs();
    const hours = elapsedMs / HOUR_MS;
    this.#meteredMs += elapsedMs;
    this.#sampledMs = this.#options.clock.monotonicMs();
    for (const [role, tally] of this.#options.usage.sums().roles) {
      const { allocated, used, unmeasured } = tally.sums();
      const sum = this.#sumOf(role);
      sum.sampled = plus(sum.sampled, allocated, hours);
      sum.used = plus(sum.used, used ?? {}, hours);
      sum.unmeasured = plus(sum.unmeasured, unmeasured ?? {}, hours);
    }
  }

  #recordHour(): void {
    const { clock, record, scheduler } = this.#options;
    const untilMs = clock.nowMs();
    for (const role of this.#holdings.keys()) this.#charge(role, this.#meteredMs);
    for (const [role, sum] of this.#sums) {
      const { held, used } = sum;
      const unmeasured = unmeasuredIn(sum);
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
          ...heldDetails(held),
          ...poolDetails(sum),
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

const heldDetails = (held: Hours): Record<string, number> => ({
  heldCpuHours: round(held.cpu),
  heldMemoryGibHours: round(held.memoryGib),
  ...(held.gpu === 0 ? {} : { heldGpuHours: round(held.gpu) }),
});

function poolDetails({ heldByPool }: RoleHours): Record<string, number> {
  if (heldByPool.size === 1 && heldByPool.has(DEFAULT_POOL.name)) return {};
  return Object.fromEntries(
    [...heldByPool].flatMap(([pool, held]) =>
      Object.entries(heldDetails(held)).map(([figure, hours]) => [poolDetail(figure, pool), hours]),
    ),
  );
}

/**
 * Corrects the sampled figure with the exact held time. Time that the samples missed was not
 * measured, and a sample must not count a short task for a whole minute.
 */
function unmeasuredIn({ held, sampled, unmeasured }: RoleHours): Hours {
  const corrected = (name: keyof Hours): number =>
    round(Math.max(0, unmeasured[name] + held[name] - sampled[name]));
  return { cpu: corrected('cpu'), memoryGib: corrected('memoryGib'), gpu: 0 };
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

/** Five decimals keep a task that holds a tenth of a CPU for one second. */
const round = (hours: number): number => Math.round(hours * 1e5) / 1e5;
