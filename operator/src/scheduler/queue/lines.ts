import { equalJson } from '../../../../common/model/hash.ts';
import type { AgentId, RolePath } from '../../../../common/model/ids.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { selects } from '../../../../common/model/labelSelector.ts';
import { entryOf, lazy } from '../../../../common/model/memo.ts';
import { fits } from '../../../../common/model/resources.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { Need, RoomSearch } from '../../allocator/rooms.ts';
import { isNodeChange } from '../../capacity/changes.ts';
import { holdKey } from '../../capacity/hold.ts';
import type { LedgerNews } from '../../offers/ownScheduler.ts';
import { groupPlacement } from '../../placement/groupPlacement.ts';
import { byUrgency } from '../../placement/jobOrder.ts';
import type { Miss } from '../../placement/matcher.ts';
import { needOf } from '../../placement/sampleHosts.ts';
import { seenPodOf } from '../../placement/seenPod.ts';
import type { World } from '../../runtime/world.ts';
import { taskViewOf } from '../../tasks/taskView.ts';
import type { Demand } from '../workload.ts';

/** A sleeping line searches all agents this often, in case no event has announced that it can start. */
const SAFETY_MS = 60_000;
/**
 * If more agents than this have changed, a line searches all agents instead of the changed ones,
 * because only such searches let a *round* end: a part of a cycle that runs without a pause.
 */
const MASS_CHANGE = { minAgents: 100, ofAll: 0.1 } as const;
const ALL_AGENTS = undefined;

/** A *line* is the pending tasks of one task group. They are equal, so they sleep and wake together. */
export interface Line {
  group: TaskGroup;
  /** The tasks, most urgent first. */
  demands: readonly Demand[];
  readonly needClass: NeedClass;
  /** True after a *miss*: the line was tried, and a task found no place. */
  hasMissed?: boolean;
  /** The agents that have changed since the miss, and had room. `ALL_AGENTS` asks for a full search. */
  agentsToTry?: Set<AgentId> | typeof ALL_AGENTS;
  /** The cycle in which the line last searched all agents in vain. */
  searchedInCycle?: number | undefined;
  /** True if an event has asked for a search of all agents since the line was last tried. */
  isWoken?: boolean;
  /** The pool in which the line waits for its turn, because it has found or expects room there. */
  pool?: string | undefined;
}

/** The lines with equal role, size and rules for agents. The ledger is asked once for all of them. */
interface NeedClass {
  readonly key: string;
  readonly need: Need;
  /** A cache key that is equal for all needs with the same resources. */
  readonly size: string;
  readonly lines: Set<Line>;
  /** The smallest amounts that the quotas allowed at any miss. If one grows, the lines wake. */
  allowance?: Miss['allowance'];
  /** When the lines are woken without an event. */
  wakeAtMs?: number;
}

/**
 * Knows which pending tasks are worth trying, so that a cycle need not try them all. A line that
 * found no place sleeps until one of its obstacles may have ended: its holds change, its quota
 * grows, a changed agent has room, or a Pod changes that one of its rules counts.
 *
 * Example: a line of 4-CPU tasks finds no room, and sleeps. A Pod ends on agent A, which then has 6
 * CPUs free. `wakeOn` wakes the line, and the next round tries it on A only.
 */
export class Lines {
  readonly awake = new Set<Line>();
  /** The lines that a rule about other Pods keeps waiting, such as anti-affinity. */
  readonly blockedByPods = new Set<Line>();
  /** The pools that have had their turns since `placeTasks` last began to go through all pools. */
  readonly visitedPools = new Set<string>();
  readonly #byWorkload = new Map<string, readonly Line[]>();
  readonly byWorkload: ReadonlyMap<string, readonly Line[]> = this.#byWorkload;
  readonly #byNeed = new Map<string, NeedClass>();
  #roles: ReadonlySet<RolePath> | undefined;
  #holds: LedgerNews['holds'] = new Map();
  readonly #keysWithHolds = new Set<string>();

  /** Replaces the tasks of a workload. A line sleeps on if its group is equal and it has no new task. */
  set(key: string, pending: readonly Demand[]): void {
    const obsolete = new Set(this.of(key));
    const identityOf = ({ task, notBeforeMs, templateHash }: Demand): string =>
      `${task.podName} ${task.gatedUid} ${notBeforeMs} ${templateHash}`;
    const missedLineOf = new Map<string, Line>();
    for (const line of obsolete)
      if (line.hasMissed) for (const each of line.demands) missedLineOf.set(identityOf(each), line);

    const lines: Line[] = [];
    for (const [group, demands] of Map.groupBy(pending, ({ task }) => task.group)) {
      demands.sort((left, right) => byUrgency(left.task, right.task));
      const old = missedLineOf.get(identityOf(demands[0] as Demand));
      const sleepsOn =
        old !== undefined &&
        equalJson(old.group, group) &&
        demands.every((each) => missedLineOf.get(identityOf(each)) === old) &&
        obsolete.has(old);
      if (sleepsOn) obsolete.delete(old);
      lines.push(sleepsOn ? Object.assign(old, { group, demands }) : this.#add(group, demands));
    }

    // A waiting task with a hold counts for the Pod rules of others, so its end may unblock them.
    if ([...obsolete].some((line) => line.hasMissed) && this.#keysWithHolds.has(key))
      this.wake(this.blockedByPods);
    for (const line of obsolete) this.#remove(line);
    if (lines.length === 0) this.#byWorkload.delete(key);
    else this.#byWorkload.set(key, lines);
  }

  of(key: string): readonly Line[] {
    return this.#byWorkload.get(key) ?? [];
  }

  all(): readonly Line[] {
    return [...this.#byWorkload.values()].flat();
  }

  roles(): ReadonlySet<RolePath> {
    this.#roles ??= new Set(Array.from(this.#byNeed.values(), ({ need }) => need.role));
    return this.#roles;
  }

  /**
   * Puts the lines without a ready task to sleep, and returns the other awake ones. Leaves out a line
   * that has searched all agents in vain in this cycle, unless an event has woken it since.
   */
  toTry(cycle: number, isReady: (demand: Demand) => boolean): readonly Line[] {
    for (const line of this.awake) if (!line.demands.some(isReady)) this.#reset(line);
    return [...this.awake].filter(
      ({ agentsToTry, isWoken, searchedInCycle }) =>
        agentsToTry !== ALL_AGENTS || isWoken || searchedInCycle !== cycle,
    );
  }

  /** Records that all ready tasks of the line were tried. `misses` says why some of them found no place. */
  sleep(line: Line, misses: readonly Miss[], cycle: number): void {
    const hasSearchedAll = line.agentsToTry === ALL_AGENTS;
    // A search among a few agents says nothing about the obstacles on the others.
    const staysBlockedByPods = !hasSearchedAll && this.blockedByPods.has(line);
    if (misses.length > 0 && hasSearchedAll) line.searchedInCycle = cycle;
    this.#reset(line);
    if (misses.length === 0) return;
    line.hasMissed = true;
    line.agentsToTry = new Set();
    for (const { allowance, isRuled, recheck = [] } of misses) {
      if (allowance) noteAllowance(line.needClass, allowance);
      if (isRuled || staysBlockedByPods) this.blockedByPods.add(line);
      if (recheck === 'all') line.agentsToTry = ALL_AGENTS;
      else for (const id of recheck) line.agentsToTry?.add(id);
    }
    // `recheck` names agents whose obstacle ends without an event, so the line cannot sleep.
    const mustRecheck = line.agentsToTry === ALL_AGENTS || line.agentsToTry.size > 0;
    if (mustRecheck) this.awake.add(line);
  }

  /** Lets the lines search all agents again. */
  wake(lines: Iterable<Line>): void {
    for (const line of lines) {
      line.agentsToTry = ALL_AGENTS;
      line.isWoken = true;
      this.awake.add(line);
    }
  }

  /** Wakes the lines whose holds have changed, whose quota has grown, or that may fit on a changed agent. */
  wakeOn({ rooms, changed, holds }: LedgerNews, nowMs: number): void {
    this.#wakeHolders(holds);
    const largest = lazy(() => rooms.largestOn(changed));
    const largeEnoughBySize = new Map<string, readonly AgentId[]>();
    const isMassChange =
      changed.size > Math.max(MASS_CHANGE.minAgents, rooms.agentCount * MASS_CHANGE.ofAll);
    for (const needClass of this.#byNeed.values()) {
      const { need, lines, allowance } = needClass;
      const search = lazy(() => rooms.search(need));
      const mayFit =
        changed.size > 0 &&
        fits(need.resources, largest().resources) &&
        fits(need.revocable, largest().revocable);
      const hasMoreQuota = allowance && search().allowsMoreThan(allowance);
      needClass.wakeAtMs ??= nowMs + SAFETY_MS;
      // Let the lines search again in this cycle, or a less urgent line would take the quota.
      if (hasMoreQuota) for (const line of lines) line.searchedInCycle = undefined;
      if (hasMoreQuota || nowMs >= needClass.wakeAtMs) {
        needClass.allowance = undefined;
        needClass.wakeAtMs = nowMs + SAFETY_MS;
        this.wake(lines);
      } else if (mayFit && isMassChange)
        this.wake([...lines].filter(({ agentsToTry }) => agentsToTry !== ALL_AGENTS));
      else if (mayFit) {
        const agents = entryOf(largeEnoughBySize, needClass.size, () =>
          search().largeEnough(changed),
        );
        this.#wakeOnRoom(needClass, search(), agents);
      }
    }
  }

  #wakeOnRoom(needClass: NeedClass, search: RoomSearch, changed: readonly AgentId[]): void {
    const hasRoom = search.rooms(changed).next().done !== true;
    // If a quota forbids the room, wait for it to grow: the agent may not change again by then.
    if (search.isOverQuota) noteAllowance(needClass, search.allowance);
    if (!hasRoom) return;
    for (const line of needClass.lines) {
      if (line.agentsToTry === ALL_AGENTS) continue;
      for (const agent of changed) line.agentsToTry.add(agent);
      this.awake.add(line);
    }
  }

  /** Wakes the workloads whose holds have changed. A hold's end may also satisfy a rule about other Pods. */
  #wakeHolders(now: LedgerNews['holds']): void {
    this.#keysWithHolds.clear();
    for (const agent of new Set([...this.#holds.keys(), ...now.keys()])) {
      const before = this.#holds.get(agent) ?? [];
      const holds = now.get(agent) ?? [];
      for (const { jobKey } of holds) this.#keysWithHolds.add(jobKey);
      if (equalJson(before, holds)) continue;
      const holders = [...before, ...holds].flatMap(({ jobKey }) => this.of(jobKey));
      this.wake(holders);
      const kept = new Set(holds.map(holdKey));
      const hasEnded = before.some((hold) => !kept.has(holdKey(hold)));
      if (hasEnded && holders.some((line) => line.hasMissed)) this.wake(this.blockedByPods);
    }
    this.#holds = now;
  }

  #add(group: TaskGroup, demands: readonly Demand[]): Line {
    const need = needOf(group);
    // `Need.maySuit` is a function, so the key has the constraints that it tests.
    const key = JSON.stringify([need, group.constraints]);
    const needClass = entryOf(this.#byNeed, key, () => ({
      key,
      need,
      size: JSON.stringify([need.resources, need.revocable]),
      lines: new Set<Line>(),
    }));
    const line = { group, demands, needClass };
    needClass.lines.add(line);
    if (needClass.lines.size === 1) this.#roles = undefined;
    this.awake.add(line);
    return line;
  }

  #remove(line: Line): void {
    const { key, lines } = line.needClass;
    this.#reset(line);
    lines.delete(line);
    if (lines.size === 0 && this.#byNeed.delete(key)) this.#roles = undefined;
  }

  #reset(line: Line): void {
    line.hasMissed = false;
    line.isWoken = false;
    line.pool = undefined;
    line.agentsToTry = ALL_AGENTS;
    this.awake.delete(line);
    this.blockedByPods.delete(line);
  }
}

function noteAllowance(needClass: NeedClass, allowed: readonly number[]): void {
  needClass.allowance = allowed.map((amount, at) =>
    Math.min(amount, needClass.allowance?.[at] ?? amount),
  );
}

/**
 * Wakes the lines that a rule about other Pods keeps waiting. Such a rule covers a topology domain,
 * so a change on one agent can open others: a Pod that the rule counts, a node, or a namespace.
 */
export function wakeOnRuleChanges({ pods, nodes, namespaces }: World, lines: Lines): void {
  nodes.subscribe(
    (event) =>
      lines.blockedByPods.size > 0 && isNodeChange(event) && lines.wake(lines.blockedByPods),
  );
  namespaces.subscribe(() => lines.wake(lines.blockedByPods));
  pods.subscribe((event) => {
    const versions = event.kind === 'modified' ? [event.previous, event.object] : [event.object];
    for (const line of lines.blockedByPods)
      if (versions.some((pod) => mayCountPod(line.group, pod))) lines.wake([line]);
  });
}

/** Whether a rule of the group may count the Pod, or the Pod's anti-affinity may count the group. */
function mayCountPod(group: TaskGroup, pod: Pod): boolean {
  const own = groupPlacement(group);
  const other = seenPodOf(pod).placement;
  return (
    taskViewOf(pod).jobUid === group.jobUid ||
    other.podAntiAffinity.some(({ selector }) => selects(selector, own.labels)) ||
    [own.podAffinity, own.podAntiAffinity, own.spread].some((rules) =>
      rules.some(({ selector }) => selects(selector, other.labels)),
    )
  );
}
