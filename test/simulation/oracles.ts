import { ANNOTATION, LABEL } from '../../common/model/labels.ts';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { ADHOC_JOBS, type AdhocJobObject } from '../../common/schema/mezzoKinds.ts';
import type { Commit, FakeApiServer } from '../support/fakeApiServer.ts';
import type { FakeClock } from '../support/fakeClock.ts';
import { guestRoleOf, isGated } from './guests/guestFacts.ts';
import { KillCauses } from './killCauses.ts';
import { isMezzo, podKey, slotOf } from './podFacts.ts';

export const ORACLES = {
  instance: 'never two live Pods for one instance',
  capacity: 'never above the capacity of a node',
  quota: 'never above the limit of a role',
  successor: 'no update stops an instance whose successor gets no room',
  victim: 'no task is evicted without need',
  foreign: 'Pods that are neither tasks nor guests are never touched',
  finished: 'a finished instance never runs again',
  unfinished: 'nothing counts as finished that was stopped half-way',
  lifecycle: 'no task is seen to take a way its lifecycle does not know',
  parents: 'a job starts when its parents have finished, and a clean-up follows each attempt',
  cron: 'at most one run per cron target',
  needless: 'no healthy, wanted Pod is killed',
  lease: 'nothing is written without a valid lease',
  convergence: 'everything converges when the faults stop',
  finalizers: 'finalizers finish',
  crash: 'the operator never crashes, and logs no unexpected error',
  harness: 'no judge and no fake throws',
  recount: 'what the operator keeps up to date by differences equals a recount',
  determinism: 'a seed has one history',
  waiting: 'no task waits that has free room or a legal preemption',
  placement: 'no task or Reservation gets an agent that a rule or a guarantee forbids',
  preemption: 'every preemption is needed, and its preemptor gets the room',
  reason: 'the reason given for a waiting task is true',
  notices: 'a receiver is notified of each preempted task once',
  outcome: 'the last thing asked for runs, or the job says truly why not',
  availability: 'never fewer ready instances than promised',
  ports: 'every port of a ready instance is served',
  status: 'the status of a job, and what a framework is told, match the Pods',
  loops: 'preemptions go down in rank, and end while demand is fixed',
  reclaim: 'only borrowed room is taken back, and only room that can come back is lent',
  due: 'an instance starts in time if room is free, owed to it or gathered for it',
  hopeless: 'an instance that cannot run delays no other, and holds nothing',
  gangs: 'a gang runs no instance or at least minCount',
  moves: 'only a movable task moves, at no cost to its service, and for a task that then starts',
  pools: 'a task starts in the first of its pools that has room, and a gang in one pool',
  shares: 'each role gets its share of each pool, and its status shows that share',
  holds: 'every hold has an owner and an end, and survives a restart',
  release: 'a guest is released once, to a node, and only when no other gate is left',
  untouched: 'a guest gets no finalizer, and keeps what its author wrote',
  eviction: 'a guest is stopped only by eviction, and never while it waits',
  protected:
    'counted Pods, system Pods, protected databases and Pods without a controller are never evicted',
  explained: 'every waiting guest has an event that says why, and the event is true',
} as const;
export type Oracle = keyof typeof ORACLES;

export interface Violation {
  readonly oracle: Oracle;
  readonly atMs: number;
  readonly message: string;
  /** If set, a run of many seeds groups its failures by this text. */
  readonly kind?: string;
}

/**
 * Maximum time for which an operator may legitimately be unaware of a change. It covers the 5
 * minutes after which a silent watch is closed.
 */
export const STALE_VIEW_MS = 390_000;

/**
 * If a user deletes a Pod within this time after the Pod exits with code 0, the order of the two
 * events is ambiguous. Once the kubelet has set the grace period to zero, the Pod appears to have
 * exited because it was deleted. The value covers the grace period plus the kubelet's final step.
 */
const AMBIGUOUS_MS = 10_000;

interface Options {
  /** Whether a guest may be evicted because a protected Pod has passed a limit. */
  readonly repays?: (pod: Pod) => boolean;
  /** When each node was last disrupted. */
  readonly disruptedMs: ReadonlyMap<string, number>;
  /** When each operator process started. `processStarted` fills it. */
  readonly startedMs: Map<string, number>;
}

/**
 * The invariants that the scenario `faults` checks at every commit, in addition to those of
 * `safety/`. End-of-run checks are in `convergence.ts`.
 */
export class Oracles {
  readonly violations: Violation[] = [];
  readonly #api: FakeApiServer;
  readonly #clock: FakeClock;
  readonly #repays: Options['repays'];
  readonly #disruptedMs: ReadonlyMap<string, number>;
  readonly #startedMs: Map<string, number>;
  /** When each task was created, by uid. */
  readonly #createdMs = new Map<string, number>();
  readonly #finishedSlots = new Set<string>();
  /**
   * Slots in which a task finished successfully on its own, regardless of what later happened to
   * the task's Pod.
   */
  readonly #everFinished = new Set<string>();
  readonly #cronRuns = new Map<string, string>();
  /** UIDs of the Pods that a preemption record has named. */
  readonly #victims = new Set<string>();
  readonly #killCauses = new KillCauses();

  constructor(api: FakeApiServer, clock: FakeClock, { disruptedMs, startedMs, repays }: Options) {
    this.#repays = repays;
    this.#api = api;
    this.#clock = clock;
    this.#disruptedMs = disruptedMs;
    this.#startedMs = startedMs;
    api.onCommit((commit) => this.#judge(commit));
  }

  fail(oracle: Oracle, message: string): void {
    this.violations.push({ oracle, atMs: this.#clock.monotonicMs(), message });
  }

  processStarted(name: string): void {
    this.#startedMs.set(name, this.#clock.monotonicMs());
  }

  #judge(commit: Commit): void {
    for (const { victims } of (commit.change.object as AdhocJobObject).status?.preemptions ?? [])
      for (const { uid } of victims) this.#victims.add(uid);
    switch (commit.ref.plural) {
      case 'pods':
        this.#judgePod(commit);
        break;
      case 'servicejobs':
      case 'adhocjobs':
        this.#killCauses.note(commit, this.#clock.monotonicMs());
        if (commit.ref.plural !== ADHOC_JOBS.plural) break;
        this.#judgeRun(commit);
        this.#judgeResult(commit);
        break;
      default:
        break;
    }
  }

  #isOperator(by: string): boolean {
    return this.#startedMs.has(by);
  }

  #judgePod({ change, by }: Commit): void {
    const pod = change.object as Pod;
    if (guestRoleOf(this.#api, pod) !== undefined) return this.#judgeGuest(change, by);
    if (!isMezzo(pod)) {
      if (this.#isOperator(by)) this.fail('foreign', `${by} ${change.type} ${podKey(pod)}`);
      return;
    }
    if (change.type === 'added')
      this.#createdMs.set(pod.metadata.uid ?? '', this.#clock.monotonicMs());
    this.#judgeSlot(change.type, pod);
    if (this.#isOperator(by)) this.#judgeKill(pod, change.previous as Pod | undefined, by);
  }

  /** A guest is evicted only for a recorded preemption, an incomplete gang, or a database's growth. */
  #judgeGuest(change: Commit['change'], by: string): void {
    const [pod, previous] = [change.object as Pod, change.previous as Pod | undefined];
    const { uid = '', deletionTimestamp } = pod.metadata;
    if (previous === undefined || !this.#isOperator(by)) return;
    if (deletionTimestamp === previous.metadata.deletionTimestamp || this.#victims.has(uid)) return;
    const members = ([...this.#api.all(PODS)] as Pod[]).filter(
      ({ metadata }) => metadata.labels?.['app'] === pod.metadata.labels?.['app'],
    );
    const isTorn =
      pod.metadata.annotations?.['mezzo.dev/gang-size'] !== undefined &&
      members.some((member) => isGated(member) || !member.spec.nodeName);
    if (!isTorn && !this.#repays?.(pod))
      this.fail('needless', `${by} evicted ${podKey(pod)}, which no preemption names`);
  }

  #judgeSlot(type: 'added' | 'modified' | 'deleted', pod: Pod): void {
    const slot = slotOf(pod);
    if (slot === undefined) return;
    const { labels, deletionTimestamp } = pod.metadata;
    if (type === 'added' && this.#finishedSlots.has(slot)) {
      this.fail('finished', `${podKey(pod)} runs instance ${slot} again`);
    }
    const isBounded = labels?.[LABEL.jobKind] === 'AdhocJob';
    if (!isBounded || pod.status?.phase !== 'Succeeded') return;
    const finishedAt = pod.status.containerStatuses?.[0]?.state?.terminated?.finishedAt ?? '';
    const isUnexplained = pod.metadata.annotations?.[ANNOTATION.killedAt] === undefined;
    // After the kubelet's final step, it is no longer known whether the Pod ended before or after
    // its deletion.
    if (isUnexplained && !pod.metadata.deletionGracePeriodSeconds) this.#everFinished.add(slot);
    if (deletionTimestamp === undefined) {
      // The Pod was not deleted, so it finished on its own, even if it was marked to be killed.
      this.#everFinished.add(slot);
      this.#finishedSlots.add(slot);
    } else if (Date.parse(deletionTimestamp) - Date.parse(finishedAt) < AMBIGUOUS_MS) {
      this.#finishedSlots.delete(slot);
    }
  }

  /**
   * Checks that a kill had a cause: the job was changed or deleted, the node was disrupted, or the
   * Pod was preempted.
   */
  #judgeKill(pod: Pod, previous: Pod | undefined, by: string): void {
    if (previous === undefined || previous.metadata.deletionTimestamp !== undefined) return;
    if (pod.metadata.deletionTimestamp === undefined || previous.status?.phase !== 'Running')
      return;
    const bornMs = this.#createdMs.get(pod.metadata.uid ?? '') ?? 0;
    if ((this.#disruptedMs.get(pod.spec.nodeName ?? '') ?? -1) >= bornMs) return;
    if (!this.#killCauses.isNeedless(pod, this.#clock.monotonicMs() - STALE_VIEW_MS)) return;
    this.fail('needless', `${by} killed ${podKey(pod)}, which was running and wanted`);
  }

  /** If a job reports success, checks that each of its instances ran to completion. */
  #judgeResult({ change }: Commit): void {
    const { metadata, spec, status } = change.object as AdhocJobObject;
    if (status?.result !== 'Succeeded' || change.type === 'deleted') return;
    for (let instance = 0; instance < (spec.instances ?? 1); instance += 1) {
      const slot = `${metadata.uid}/${instance}`;
      if (this.#everFinished.has(slot)) continue;
      this.#everFinished.add(slot);
      this.fail(
        'unfinished',
        `AdhocJob ${metadata.name} succeeded, but no run of instance ${instance} came to its end`,
      );
    }
  }

  #judgeRun({ change, by }: Commit): void {
    if (change.type !== 'added' || !this.#isOperator(by)) return;
    const target = cronTargetOf(change.object);
    if (target === undefined) return;
    const earlier = this.#cronRuns.get(target);
    if (earlier !== undefined)
      this.fail('cron', `${change.object.metadata.name} and ${earlier} are runs of ${target}`);
    this.#cronRuns.set(target, change.object.metadata.name);
  }

  /** The CronJob schedule times for which a run was created, as `uid@name`. */
  get cronTargets(): ReadonlyMap<string, string> {
    return this.#cronRuns;
  }
}

export function cronTargetOf({ metadata }: KubeObject): string | undefined {
  const owner = metadata.ownerReferences?.find(({ kind }) => kind === 'CronJob');
  if (owner === undefined) return undefined;
  const at = metadata.annotations?.['mezzo.dev/scheduled-at'];
  return at === undefined ? undefined : `${owner.uid}@${at}`;
}
