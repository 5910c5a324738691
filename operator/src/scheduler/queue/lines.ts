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

/** A line searches all agents this often, in case no event has announced the end of its obstacle. */
const SAFETY_MS = 60_000;
/** After so many changes a line searches all agents, because only such searches let a round end. */
const MASS_CHANGE = { minAgents: 100, ofAll: 0.1 } as const;

/** The pending tasks of one task group. */
export interface Line {
  group: TaskGroup;
  /** The tasks, most urgent first. */
  demands: readonly Demand[];
  readonly peers: Peers;
  /** True if a task found no place. False if the line was not tried yet, or has no ready task. */
  hasMissed?: boolean;
  /** The agents that have changed since the miss, and had room. If unset, any agent may take a task. */
  among?: Set<AgentId> | undefined;
  /** The cycle in which the line last searched all agents in vain. */
  searchedIn?: number | undefined;
  /** True if an event has asked for a search of all agents since the line was last tried. */
  isWoken?: boolean;
  /** The pool in which the line has found or expects room, and waits for its turn. Default: its first. */
  pool?: string | undefined;
}

/** The lines that have one `Need`. The ledger is asked once for all of them. */
interface Peers {
  readonly key: string;
  readonly need: Need;
  /** Equal for the needs of one size. */
  readonly size: string;
  readonly lines: Set<Line>;
  /** Set while a quota is an obstacle. It is the lowest allowance that the lines have met. */
  allowance?: Miss['allowance'];
  /** When the lines are woken without an event. */
  wakeAtMs?: number;
}

/**
 * Knows which pending tasks are worth trying. A line that found no place sleeps until one of its
 * obstacles changes. `obstacles/obstacleTable.ts` lists the events.
 */
export class Lines {
  readonly awake = new Set<Line>();
  /** The lines that a rule about other Pods keeps waiting. */
  readonly ruled = new Set<Line>();
  /** The pools that the unfinished sweep has visited; see `PoolQueues`. */
  readonly visited = new Set<string>();
  readonly #byWorkload = new Map<string, readonly Line[]>();
  /** The lines of each workload, by its key. */
  readonly byWorkload: ReadonlyMap<string, readonly Line[]> = this.#byWorkload;
  readonly #byNeed = new Map<string, Peers>();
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
        (line.hasMissed ? line.demands : []).map((demand) => [textOf(demand), line] as const),
      ),
    );
    const lines = Array.from(
      Map.groupBy(pending, ({ task }) => task.group),
      ([group, demands]): Line => {
        demands.sort((left, right) => byUrgency(left.task, right.task));
        const old = lineOf.get(textOf(demands[0] as Demand));
        const isSame =
          old &&
          equalJson(old.group, group) &&
          demands.every((each) => lineOf.get(textOf(each)) === old);
        return isSame && former.delete(old)
          ? Object.assign(old, { group, demands })
          : this.#add(group, demands);
      },
    );
    if ([...former].some((line) => line.hasMissed) && this.#holders.has(key)) this.wake(this.ruled);
    for (const line of former) this.#remove(line);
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
    const staysRuled = line.among !== undefined && this.ruled.has(line);
    if (misses.length > 0 && line.among === undefined) line.searchedIn = cycle;
    this.#rest(line);
    if (misses.length === 0) return;
    line.hasMissed = true;
    line.among = new Set();
    for (const { allowance, isRuled, recheck = [] } of misses) {
      if (allowance) noteAllowance(line.peers, allowance);
      if (isRuled || staysRuled) this.ruled.add(line);
      if (recheck === 'all') line.among = undefined;
      else for (const id of recheck) line.among?.add(id);
    }
    if (line.among?.size !== 0) this.awake.add(line);
  }

  /** Lets the lines search all agents again. */
  wake(lines: Iterable<Line>): void {
    for (const line of lines) {
      line.among = undefined;
      line.isWoken = true;
      this.awake.add(line);
    }
  }

  wakeOn({ rooms, changed, holds }: LedgerNews, nowMs: number): void {
    this.#wakeHolders(holds);
    const largest = lazy(() => rooms.largestOn(changed));
    const bySize = new Map<string, readonly AgentId[]>();
    const isMass =
      changed.size > Math.max(MASS_CHANGE.minAgents, rooms.agentCount * MASS_CHANGE.ofAll);
    for (const peers of this.#byNeed.values()) {
      const { need, lines, allowance } = peers;
      const search = lazy(() => rooms.search(need));
      const mayFit =
        changed.size > 0 &&
        fits(need.resources, largest().resources) &&
        fits(need.revocable, largest().revocable);
      const hasMoreQuota = allowance && search().allowsMoreThan(allowance);
      peers.wakeAtMs ??= nowMs + SAFETY_MS;
      // Otherwise a less urgent line would take the quota in this cycle.
      if (hasMoreQuota) for (const line of lines) line.searchedIn = undefined;
      if (hasMoreQuota || nowMs >= peers.wakeAtMs) {
        [peers.allowance, peers.wakeAtMs] = [undefined, nowMs + SAFETY_MS];
        this.wake(lines);
      } else if (mayFit && isMass) this.wake([...lines].filter(({ among }) => among));
      else if (mayFit) {
        const agents = entryOf(bySize, peers.size, () => search().largeEnough(changed));
        this.#wakeOnRoom(peers, search(), agents);
      }
    }
  }

  #wakeOnRoom(peers: Peers, search: RoomSearch, changed: readonly AgentId[]): void {
    const hasRoom = search.rooms(changed).next().done !== true;
    // The quota may come later, when the agent does not change again.
    if (search.isOverQuota) noteAllowance(peers, search.allowance);
    for (const line of hasRoom ? peers.lines : []) {
      if (line.among === undefined) continue;
      for (const agent of changed) line.among.add(agent);
      this.awake.add(line);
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
      if (hasEnded && holders.some((line) => line.hasMissed)) this.wake(this.ruled);
    }
    this.#holds = now;
  }

  #add(group: TaskGroup, demands: readonly Demand[]): Line {
    const need = needOf(group);
    // The constraints stand for the function `Need.maySuit`.
    const key = JSON.stringify([need, group.constraints]);
    const peers = entryOf(this.#byNeed, key, () => ({
      key,
      need,
      size: JSON.stringify([need.resources, need.revocable]),
      lines: new Set<Line>(),
    }));
    const line = { group, demands, peers };
    if (peers.lines.add(line).size === 1) this.#roles = undefined;
    this.awake.add(line);
    return line;
  }

  #remove(line: Line): void {
    const { key, lines } = line.peers;
    this.#rest(line);
    lines.delete(line);
    if (lines.size === 0 && this.#byNeed.delete(key)) this.#roles = undefined;
  }

  #rest(line: Line): void {
    line.hasMissed = false;
    line.isWoken = false;
    line.pool = undefined;
    line.among = undefined;
    this.awake.delete(line);
    this.ruled.delete(line);
  }
}

function noteAllowance(peers: Peers, met: readonly number[]): void {
  peers.allowance = met.map((amount, at) => Math.min(amount, peers.allowance?.[at] ?? amount));
}

/**
 * Wakes the lines that a rule about other Pods keeps waiting. Such a rule covers a topology domain,
 * so a change on one agent can open others: a Pod that the rule counts, a node, or a namespace.
 */
export function wakeOnRuleChanges({ pods, nodes, namespaces }: World, lines: Lines): void {
  nodes.subscribe(
    (event) => lines.ruled.size > 0 && isNodeChange(event) && lines.wake(lines.ruled),
  );
  namespaces.subscribe(() => lines.wake(lines.ruled));
  pods.subscribe((event) => {
    const versions = event.kind === 'modified' ? [event.previous, event.object] : [event.object];
    for (const line of lines.ruled)
      if (versions.some((pod) => mayCount(line.group, pod))) lines.wake([line]);
  });
}

function mayCount(group: TaskGroup, pod: Pod): boolean {
  const [own, other] = [groupPlacement(group), seenPodOf(pod).placement];
  return (
    taskViewOf(pod).jobUid === group.jobUid ||
    other.podAntiAffinity.some(({ selector }) => selects(selector, own.labels)) ||
    [own.podAffinity, own.podAntiAffinity, own.spread].some((rules) =>
      rules.some(({ selector }) => selects(selector, other.labels)),
    )
  );
}
