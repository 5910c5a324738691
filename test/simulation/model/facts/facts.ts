import { equalJson } from '../../../../common/model/hash.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { NODES, SECRETS } from '../../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  AGENTS,
  type AgentObject,
  type JobObject,
  MAINTENANCE_WINDOWS,
  type MaintenanceWindowObject,
  POOLS,
  type PoolObject,
  ROLES,
  type RoleObject,
} from '../../../../common/schema/mezzoKinds.ts';
import type { Commit, FakeApiServer } from '../../../support/fakeApiServer.ts';
import type { ProcessClock } from '../../../support/fakeClock.ts';
import { isLostGuest } from '../../guests/guestFacts.ts';
import { Cases } from '../cases.ts';
import { readAmounts } from './amounts.ts';
import { noteDeletedRole } from './deletedRoles.ts';
import { GangOwners } from './gangOwners.ts';
import { type MoveClaim, MoveClaims } from './moveClaims.ts';
import { DEFAULT_POOL, poolFor } from './nodePools.ts';
import { isOperator, nextRecord, type PodRecord, stopIntent } from './podRecord.ts';
import { Rejections } from './rejections.ts';
import { Versions } from './versions.ts';
import { Windows } from './windows.ts';

export interface Lag {
  /** The longest time by which an operator's watches or writes may be late. */
  readonly lagMs?: number;
  /** When each operator process started. A process lists all objects at its start. */
  readonly startedMs?: ReadonlyMap<string, number>;
  /** The operator's `--lost-after-seconds`, if the scenario changes it. */
  readonly lostAfterMs?: number;
}

/** A change of what a user wrote, or of a Node. */
export interface Edit {
  readonly atMs: number;
  readonly plural: string;
  readonly type: Commit['change']['type'];
  readonly object: KubeObject;
}

/** A write to a Pod. */
export interface PodChange {
  readonly before: PodRecord | undefined;
  readonly after: PodRecord;
  readonly by: string;
}

/** An operator on a perfect network acts on a change within this time. */
export const REACTION_MS = 1000;

/** A Pod that is still there this long after its grace period counts as stuck. */
const STUCK_MS = 15_000;

/** A node lends nothing once its node agent has been silent for this long. */
const SILENCE_MS = 120_000;

const JOBS = new Set(['servicejobs', 'adhocjobs']);
const SETTINGS = new Set([
  'roles',
  'quotas',
  'pools',
  'reservations',
  'poddisruptionbudgets',
  'maintenancewindows',
]);

export const isReady = (node: Node | undefined): boolean =>
  node?.status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';

/** Whether a node takes new tasks that tolerate no taint. */
export const isOpen = (node: Node | undefined): boolean =>
  isReady(node) && node?.spec?.unschedulable !== true && (node?.spec?.taints ?? []).length === 0;

/** The history of the objects that the checks read. Only `moves` comes from a status of Mezzo's. */
export class Facts {
  readonly cases = new Cases();
  readonly api: FakeApiServer;
  /** On a network that can fail, it changes over time. */
  lagMs: number;
  readonly lostAfterMs: number;
  /** The readable specs of each job, by uid. */
  readonly jobs = new Map<string, Versions<JobObject>>();
  /** The versions of the list of all Pools. */
  readonly pools = new Versions<readonly PoolObject[]>();
  readonly gangOwners = new GangOwners();
  /** The frameworks of a story, by name. `suppressedMs` is unset while one takes offers. */
  readonly frameworks = new Map<string, { suppressedMs: number | undefined }>();
  readonly operatorClocks = new Map<string, ProcessClock>();
  readonly windows = new Windows();
  readonly rejections = new Rejections();
  readonly moves = new MoveClaims((uid) => this.#pods.get(uid)?.stopped !== undefined);
  /** The versions of the list of all Roles. */
  readonly roles = new Versions<readonly RoleObject[]>();
  readonly edits: Edit[] = [];
  /** The objects that users and their controllers have deleted, other than Pods. */
  readonly deletedUids = new Set<string>();
  /** The operator's policy of reclaim between top-level roles. No object shows it. */
  topLevelReclaim = 'Never';
  /** When a Secret last changed, which begins a new update of the jobs that follow it. */
  secretChangedMs = 0;
  /** When the network or admission failed the creation of a Pod, by the name of that Pod. */
  readonly failedCreations: { readonly name: string; readonly atMs: number }[] = [];
  /** The reports of actuators that the owners on a node lack CPU or memory. */
  readonly shortages: { readonly node: string; readonly atMs: number }[] = [];
  /** The operator that wrote last, and the time of its first write since another one wrote. */
  leader: { readonly name: string; readonly sinceMs: number } | undefined;
  /** The periods in which no operator is known to have led, and who led next. */
  readonly #outages: {
    readonly fromMs: number;
    readonly untilMs: number;
    readonly next: string;
  }[] = [];
  #leaderWroteMs = 0;
  readonly #startedMs: ReadonlyMap<string, number> | undefined;
  readonly #pods = new Map<string | undefined, PodRecord>();
  readonly #live = new Map<string | undefined, PodRecord>();
  readonly #byOwner = new Map<string | undefined, Map<string | undefined, PodRecord>>();
  readonly #nodes = new Map<string, Versions<Node>>();
  readonly #reports = new Map<
    string,
    Versions<{ cpuMillis: number; observedAt: string; limitsBorrowers?: boolean | undefined }>
  >();

  constructor(api: FakeApiServer, { lagMs = 0, startedMs, lostAfterMs = 300_000 }: Lag) {
    this.api = api;
    this.lagMs = lagMs;
    this.lostAfterMs = lostAfterMs;
    this.#startedMs = startedMs;
    this.pools.add(-Infinity, []);
  }

  get nowMs(): number {
    return this.api.clock.monotonicMs();
  }

  /** Every Pod that has existed. */
  get pods(): readonly PodRecord[] {
    return [...this.#pods.values()];
  }

  /** The Pods that have a node and have not ended. */
  get live(): readonly PodRecord[] {
    return [...this.#live.values()];
  }

  get nodes(): readonly Node[] {
    return [...this.api.all(NODES)] as Node[];
  }

  /** Returns the Pods that have had a node at some time since `sinceMs`. */
  aliveSince(sinceMs: number): readonly PodRecord[] {
    return this.pods.filter(({ node, endedMs = Infinity }) => node !== '' && endedMs >= sinceMs);
  }

  recordOf({ metadata }: KubeObject): PodRecord | undefined {
    return this.#pods.get(metadata.uid);
  }

  /** Returns the move for which an operator has stopped a Pod. */
  moveOf(record: PodRecord): MoveClaim | undefined {
    const intent = record.kind === 'guest' ? 'preempt' : 'drain';
    const move = stopIntent(record) === intent ? this.moves.of(record) : undefined;
    return move && record.kind !== 'guest' && this.#isStoppedByWindow(record) ? undefined : move;
  }

  /** A window may drain a task whose move has been planned. Both stops have the same intent. */
  #isStoppedByWindow({ pod, node, stopped }: PodRecord): boolean {
    const why = pod.metadata.annotations?.[ANNOTATION.killReason] ?? '';
    return (
      !why.startsWith('moved to') &&
      this.windows.on(this.node(node)).some(({ fromMs }) => fromMs <= (stopped?.atMs ?? 0))
    );
  }

  /** The names of all Nodes that have existed. */
  get nodeNames(): readonly string[] {
    return [...this.#nodes.keys()];
  }

  /** Whether an object of this name has been created, edited or deleted since `sinceMs`. */
  hasEdit({ metadata: { name } }: KubeObject, sinceMs: number): boolean {
    return this.edits.some(({ atMs, object }) => atMs >= sinceMs && object.metadata.name === name);
  }

  node(name: string): Node | undefined {
    return this.#nodes.get(name)?.latest;
  }

  nodeVersions(name: string, sinceMs: number): readonly Node[] {
    return this.#nodes.get(name)?.since(sinceMs) ?? [];
  }

  /** Whether a node is ready, not cordoned and in no window, and has been since `sinceMs`. It may have taints. */
  isOpen(name: string, sinceMs = Infinity): boolean {
    const { nowMs } = this;
    const node = this.node(name);
    return (
      node !== undefined &&
      this.nodeVersions(name, sinceMs).every((was) => isReady(was) && !was.spec?.unschedulable) &&
      this.windows
        .on(node)
        .every(({ fromMs, untilMs }) => fromMs > nowMs || untilMs <= Math.min(sinceMs, nowMs))
    );
  }

  /** Whether a node has come, gone, opened or closed since `sinceMs`, or has other labels, taints, amounts or another pool. */
  hasChanged(name: string, sinceMs: number, only?: 'for the worse'): boolean {
    const versions = this.nodeVersions(name, sinceMs);
    const isUp = (node: Node): boolean => isReady(node) && !node.spec?.unschedulable;
    const traits = versions
      .filter((_, at) => !only || versions.slice(0, at + 1).some(isUp))
      .map((node) => [
        isUp(node),
        node.spec?.taints ?? [],
        node.metadata.labels,
        readAmounts(node.status?.allocatable),
      ]);
    const times = [
      ...this.windows.on(versions[0]).map(({ fromMs }) => fromMs),
      ...this.edits
        .filter(({ type, object }) => !only && type === 'added' && object.metadata.name === name)
        .map(({ atMs }) => atMs),
    ];
    return (
      traits.some((one) => this.node(name) === undefined || !equalJson(one, traits[0])) ||
      times.some((atMs) => sinceMs <= atMs && atMs <= this.nowMs) ||
      this.certainPoolOf(name, sinceMs) === undefined
    );
  }

  /** The nodes that take new tasks which tolerate no taint. */
  get openNodes(): readonly Node[] {
    return this.nodes.filter((node) => isOpen(node) && this.isOpen(node.metadata.name));
  }

  /** Returns the milli-CPUs that a node agent has offered since `sinceMs`, the oldest first. Silence offers 0. */
  lentOn(name: string, sinceMs = this.nowMs): readonly number[] {
    const reports = this.#reports.get(name)?.since(sinceMs) ?? [];
    const endMs = ({ observedAt = '' } = {}): number =>
      this.nowMs + Date.parse(observedAt) - this.api.clock.nowMs() + SILENCE_MS;
    const amounts = reports.map((report) => (endMs(report) >= sinceMs ? report.cpuMillis : 0));
    return endMs(reports.at(-1)) >= this.nowMs ? amounts : [...amounts, 0];
  }

  /** Whether any node agent has ever reported an actuator. */
  get hasHadActuator(): boolean {
    return this.#reports.keys().some((name) => this.limitsBorrowersOn(name, 0).includes(true));
  }

  /** Returns what a node agent has said about its actuator since `sinceMs`, the oldest first. */
  limitsBorrowersOn(name: string, sinceMs = this.nowMs): readonly boolean[] {
    const reports = this.#reports.get(name);
    const said = (reports?.since(sinceMs) ?? []).map((report) => report.limitsBorrowers === true);
    return reports?.at(sinceMs) === undefined ? [false, ...said] : said;
  }

  /**
   * Returns the pools in which an operator can have seen a node since `sinceMs`. Its watches of Pools
   * and of Nodes may be late independently. A node that is gone counts in the default pool.
   */
  poolsOf(node: string, sinceMs = this.nowMs - this.lagMs - REACTION_MS): readonly string[] {
    const versions = this.nodeVersions(node, sinceMs);
    const pools = this.pools
      .since(sinceMs)
      .flatMap((objects) => versions.map(({ metadata }) => poolFor(objects, metadata.labels)));
    if (this.node(node) === undefined) pools.push(DEFAULT_POOL);
    return [...new Set(pools.map(({ name }) => name))];
  }

  /** Returns the pool of a node, unless an operator can have seen it in several. */
  certainPoolOf(node: string, sinceMs?: number): string | undefined {
    const [pool, other] = this.poolsOf(node, sinceMs);
    return other === undefined ? pool : undefined;
  }

  /** Returns every Pod that the owner has had. */
  podsOf(owner: string): readonly PodRecord[] {
    return [...(this.#byOwner.get(owner)?.values() ?? [])];
  }

  /** Returns the time before which the operator must have seen every write. */
  seenUntilMs(operator: string): number {
    return Math.max(this.nowMs - this.lagMs, this.#startedMs?.get(operator) ?? -Infinity);
  }

  /** Returns the live Pods that the operator placed itself, or must have seen, at the size it must know. */
  knownTo(operator: string): readonly PodRecord[] {
    const untilMs = this.seenUntilMs(operator);
    return this.live
      .filter(({ placed }) => placed?.by === operator || (placed?.atMs ?? 0) < untilMs)
      .map((record) =>
        (record.grewMs ?? -Infinity) > untilMs
          ? { ...record, amounts: record.firstAmounts }
          : record,
      );
  }

  /** Returns the time since which operators have led for `durationMs`. Outages do not count. */
  ledSinceMs(durationMs: number): number {
    let sinceMs = this.nowMs - durationMs;
    for (const { fromMs, untilMs } of this.#outages.toReversed())
      if (untilMs >= sinceMs) sinceMs -= untilMs - fromMs;
    return sinceMs;
  }

  /** Returns the longest time that leaders can have measured since `sinceMs`, each on its own clock. */
  measuredSince(sinceMs: number): number {
    const { nowMs, lagMs, api } = this;
    let [earliestMs, longestMs] = [Infinity, 0];
    for (const [at, { next, untilMs }] of this.#outages.entries()) {
      const endMs = this.#outages[at + 1]?.untilMs ?? nowMs;
      if (endMs < sinceMs) continue;
      const read = (ms: number): number =>
        this.operatorClocks.get(next)?.readingAgo(nowMs - ms) ?? api.clock.nowMs() - nowMs + ms;
      earliestMs = Math.min(earliestMs, read(Math.max(sinceMs, untilMs - lagMs)));
      longestMs = Math.max(longestMs, read(endMs) - earliestMs);
    }
    return longestMs;
  }

  /** Whether the present leader has had `durationMs` and the lag to act on an event at `sinceMs`. */
  hasHad(durationMs: number, sinceMs: number): boolean {
    const startMs = Math.max(sinceMs, this.leader?.sinceMs ?? Infinity);
    return this.nowMs - startMs > durationMs + this.lagMs;
  }

  /** Whether a Pod is lost with its node. The mark counts only if the node has really been away. */
  isLost({ pod, kind, node, createdMs }: PodRecord): boolean {
    if (kind === 'guest') return isLostGuest(this.api, pod);
    if (pod.metadata.annotations?.[ANNOTATION.lost] === undefined) return false;
    const versions = this.nodeVersions(node, createdMs - this.lagMs);
    return this.node(node) === undefined || !versions.every(isReady);
  }

  /** Returns when a terminating Pod counts as stuck. Other Pods never do. */
  stuckMs({ pod: { metadata }, endedMs }: PodRecord): number {
    if (endedMs !== undefined || metadata.deletionTimestamp === undefined) return Infinity;
    return this.nowMs + Date.parse(metadata.deletionTimestamp) - this.api.clock.nowMs() + STUCK_MS;
  }

  /** Input: the failed write, as in `create pods web-0-1`. */
  noteFailedWrite(write: string): void {
    const [verb, plural, name = ''] = write.split(' ');
    if (verb === 'create' && plural === 'pods')
      this.failedCreations.push({ name, atMs: this.nowMs });
  }

  noteWriter(by: string): void {
    if (!isOperator(by)) return;
    const { nowMs } = this;
    if (by !== this.leader?.name) {
      this.#outages.push({ fromMs: this.#leaderWroteMs, untilMs: nowMs, next: by });
      this.leader = { name: by, sinceMs: nowMs };
    }
    this.#leaderWroteMs = nowMs;
  }

  notePod({ change, by }: Commit): PodChange {
    const pod = change.object as Pod;
    const { uid } = pod.metadata;
    const before = this.#pods.get(uid);
    const gang = this.gangOwners.membershipOf(pod)?.key;
    const write = { pod, gang, by, atMs: this.nowMs, isRemoved: change.type === 'deleted' };
    const after = nextRecord(this.api, before, write);
    this.#pods.set(uid, after);
    this.rejections.note(before, after, this.nowMs);
    if (after.node !== '' && after.endedMs === undefined) this.#live.set(uid, after);
    else this.#live.delete(uid);
    this.#byOwner.set(after.owner, (this.#byOwner.get(after.owner) ?? new Map()).set(uid, after));
    return { before, after, by };
  }

  /** Records a write to another kind. Returns undefined unless it changes a spec or a Node. */
  noteEdit({ ref: { plural }, change, by }: Commit): Edit | undefined {
    const { type, object, previous } = change;
    const { name, uid = '', generation, deletionTimestamp } = object.metadata;
    const isSameSpec =
      type === 'modified' &&
      generation === previous?.metadata.generation &&
      deletionTimestamp === previous?.metadata.deletionTimestamp;
    if (type === 'deleted' && !isOperator(by)) this.deletedUids.add(uid);
    if (plural === SECRETS.plural) this.secretChangedMs = this.nowMs;
    const isNode = plural === NODES.plural;
    if (!isNode && (isSameSpec || !(JOBS.has(plural) || SETTINGS.has(plural)))) return undefined;
    const isGone = type === 'deleted' || deletionTimestamp !== undefined;
    const { status: _status, ...written } = object as KubeObject & { readonly status?: unknown };
    const edit: Edit = {
      atMs: this.nowMs,
      plural,
      type: isGone ? 'deleted' : type,
      object: written,
    };
    const isReadable = () => typeof ((written as JobObject).spec.instances ?? 1) === 'number';
    if (isNode) this.#addVersion(this.#nodes, name, isGone ? undefined : (object as Node));
    // The former spec of a job stays in force while the stored one is unreadable.
    else if (JOBS.has(plural) && (isGone || isReadable()))
      this.#addVersion(this.jobs, uid, isGone ? undefined : (written as JobObject));
    this.#noteSetting(edit);
    if (!isOperator(by)) this.edits.push(edit);
    return edit;
  }

  noteReport({ ref, change: { object } }: Commit): void {
    if (ref.plural === AGENTS.plural)
      this.#addVersion(
        this.#reports,
        object.metadata.name,
        (object as AgentObject).status?.revocable,
      );
  }

  #noteSetting({ plural, type, object, atMs }: Edit): void {
    if (plural === POOLS.plural) this.pools.add(atMs, [...this.api.all(POOLS)] as PoolObject[]);
    if (plural === ROLES.plural && type === 'deleted')
      noteDeletedRole(this.api, object as RoleObject);
    if (plural === ROLES.plural) this.roles.add(atMs, [...this.api.all(ROLES)] as RoleObject[]);
    if (plural === MAINTENANCE_WINDOWS.plural)
      this.windows.note(object as MaintenanceWindowObject, type === 'deleted', this.api.clock);
  }

  #addVersion<T>(objects: Map<string, Versions<T>>, key: string, value: T | undefined): void {
    const versions = objects.get(key) ?? new Versions<T>();
    objects.set(key, versions);
    versions.add(this.nowMs, value);
  }
}
