import { equalJson } from '../../../../common/model/hash.ts';
import type { AgentId, RolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { fits } from '../../../../common/model/resources.ts';
import { holdKey } from '../../capacity/hold.ts';
import type { LedgerNews } from '../../offers/ownScheduler.ts';
import { byUrgency } from '../../placement/jobOrder.ts';
import type { Miss } from '../../placement/matcher.ts';
import { needOf } from '../../placement/sampleHosts.ts';
import type { Demand } from '../workload.ts';

/** A line searches all agents this often, in case no event has announced the end of its obstacle. */
const SAFETY_MS = 60_000;
/** After so many changes a line searches all agents, because only such searches let a round end. */
const MASS_CHANGE = { minAgents: 100, ofAll: 0.1 } as const;

/** The pending tasks of one task group. */
export interface Line {
  group: TaskGroup;
  /** The tasks, most urgent first. */
  demands: readonly Demand[];
  /** Why the line sleeps. It is unset if the line was not tried yet, or has no ready task. */
  miss?: Miss | undefined;
  /** The agents that have changed since the miss. If unset, any agent may take a task. */
  among?: Set<AgentId> | undefined;
  /** The cycle in which the line last searched all agents in vain. */
  searchedIn?: number | undefined;
  /** True if an event has asked for a search of all agents since the line was last tried. */
  isWoken?: boolean;
  /** When the line is woken without an event. */
  wakeAtMs?: number | undefined;
}

/**
 * Knows which pending tasks are worth trying. A line that found no place sleeps until:
 *
 * | obstacle            | event                                          | it is then tried on |
 * |---------------------|------------------------------------------------|---------------------|
 * | any                 | an agent with enough free room changes         | that agent          |
 * | any                 | its tasks or holds change, or `SAFETY_MS` pass | all agents          |
 * | a quota             | the quotas allow more of the task              | all agents          |
 * | a rule about Pods   | see `wakeOnRuleChanges`; a hold changes        | all agents          |
 * | one without events  | the next cycle                                 | `Miss.recheck`      |
 */
export class Lines {
  readonly awake = new Set<Line>();
  /** The lines that a rule about other Pods keeps waiting. */
  readonly ruled = new Set<Line>();
  /** The production workloads that were starting tasks when the last round ended. */
  starting: ReadonlySet<string> = new Set();
  readonly #byWorkload = new Map<string, readonly Line[]>();
  #roles: ReadonlySet<RolePath> | undefined;
  #holds: LedgerNews['holds'] = new Map();
  /** The workloads with a hold. Their waiting tasks count for the rules of others on its agent. */
  readonly #holders = new Set<string>();

  /** Replaces the tasks of a workload. A line sleeps on if its group is equal and it has no new task. */
  set(key: string, pending: readonly Demand[]): void {
    const former = new Set(this.of(key));
    const textOf = ({ task, notBeforeMs, templateHash }: Demand): string =>
      `${task.podName} ${task.gatedUid} ${notBeforeMs} ${templateHash}`;
    const lineOf = new Map(
      [...former].flatMap((line) =>
        (line.miss ? line.demands : []).map((demand) => [textOf(demand), line] as const),
      ),
    );
    const lines = Array.from(
      Map.groupBy(pending, ({ task }) => task.group),
      ([group, demands]): Line => {
        const line = {
          group,
          demands: demands.sort((left, right) => byUrgency(left.task, right.task)),
        };
        const old = lineOf.get(textOf(demands[0] as Demand));
        const isSame =
          old &&
          equalJson(old.group, group) &&
          demands.every((each) => lineOf.get(textOf(each)) === old);
        if (isSame && former.delete(old)) return Object.assign(old, line);
        this.awake.add(line);
        return line;
      },
    );
    if ([...former].some(({ miss }) => miss) && this.#holders.has(key)) this.wake(this.ruled);
    for (const line of former) this.#rest(line);
    if (lines.length === 0) this.#byWorkload.delete(key);
    else this.#byWorkload.set(key, lines);
    this.#roles = undefined;
  }

  of(key: string): readonly Line[] {
    return this.#byWorkload.get(key) ?? [];
  }

  all(): readonly Line[] {
    return [...this.#byWorkload.values()].flat();
  }

  roles(): ReadonlySet<RolePath> {
    this.#roles ??= new Set(this.all().map(({ group }) => group.role));
    return this.#roles;
  }

  /** Returns the awake lines with a ready task. Only an event repeats a vain search in a cycle. */
  toTry(cycle: number, isReady: (demand: Demand) => boolean): readonly Line[] {
    for (const line of this.awake) if (!line.demands.some(isReady)) this.#rest(line);
    return [...this.awake].filter(
      ({ among, isWoken, searchedIn }) => among || isWoken || searchedIn !== cycle,
    );
  }

  /** Records that all ready tasks of the line were tried, and that these ones found no place. */
  sleep(line: Line, misses: readonly Miss[], cycle: number): void {
    // A search among a few agents says nothing about the obstacles on the others.
    const all = line.among && line.miss ? [{ ...line.miss, recheck: [] }, ...misses] : misses;
    if (misses.length > 0 && line.among === undefined) line.searchedIn = cycle;
    this.#rest(line);
    if (misses.length === 0) return;
    line.miss = all.reduce(joinMisses);
    const { recheck = [], isRuled } = line.miss;
    line.among = recheck === 'all' ? undefined : new Set(recheck);
    if (line.among?.size !== 0) this.awake.add(line);
    if (isRuled) this.ruled.add(line);
  }

  /** Lets the lines search all agents again. */
  wake(lines: Iterable<Line>): void {
    for (const line of lines) {
      line.among = undefined;
      line.isWoken = true;
      line.wakeAtMs = undefined;
      this.awake.add(line);
    }
  }

  wakeOn({ rooms, changed, holds }: LedgerNews, nowMs: number): void {
    this.#wakeHolders(holds);
    const largest = lazy(() => rooms.largestOn(changed));
    const isMass =
      changed.size > Math.max(MASS_CHANGE.minAgents, rooms.agentCount * MASS_CHANGE.ofAll);
    for (const line of this.all()) {
      const { group, miss, among } = line;
      line.wakeAtMs ??= nowMs + SAFETY_MS;
      const hasMoreQuota =
        miss?.allowance && rooms.search(needOf(group)).allowsMoreThan(miss.allowance);
      // Otherwise a less urgent line would take the quota in this cycle.
      if (hasMoreQuota) line.searchedIn = undefined;
      if (hasMoreQuota || nowMs >= line.wakeAtMs) this.wake([line]);
      else if (
        among &&
        changed.size > 0 &&
        fits(group.resources, largest().resources) &&
        fits(group.revocable, largest().revocable)
      ) {
        if (isMass) this.wake([line]);
        else for (const agent of changed) among.add(agent);
        this.awake.add(line);
      }
    }
  }

  #wakeHolders(now: LedgerNews['holds']): void {
    this.#holders.clear();
    for (const agent of new Set([...this.#holds.keys(), ...now.keys()])) {
      const [before = [], holds = []] = [this.#holds.get(agent), now.get(agent)];
      for (const { jobKey } of holds) this.#holders.add(jobKey);
      if (equalJson(before, holds)) continue;
      const holders = [...before, ...holds].flatMap(({ jobKey }) => this.of(jobKey));
      this.wake(holders);
      const kept = new Set(holds.map(holdKey));
      const hasEnded = before.some((hold) => !kept.has(holdKey(hold)));
      if (hasEnded && holders.some(({ miss }) => miss)) this.wake(this.ruled);
    }
    this.#holds = now;
  }

  #rest(line: Line): void {
    line.miss = undefined;
    line.isWoken = false;
    line.among = undefined;
    this.awake.delete(line);
    this.ruled.delete(line);
  }
}

function joinMisses(first: Miss, second: Miss): Miss {
  const [left = [], right = []] = [first.recheck, second.recheck];
  const lower = first.allowance?.map((amount, at) =>
    Math.min(amount, second.allowance?.[at] ?? amount),
  );
  return {
    kind: 'missed',
    allowance: lower ?? second.allowance,
    isRuled: first.isRuled === true || second.isRuled === true,
    recheck: left === 'all' || right === 'all' ? 'all' : [...left, ...right],
  };
}
