import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Commit } from '../../../support/fakeApiServer.ts';
import type { PodRecord } from './podRecord.ts';

interface MovedTask {
  readonly uid: string;
  readonly from: string;
  readonly to: string;
  /** The number of the new task. */
  readonly instance: number;
}

interface StoredRecord {
  readonly id: string;
  readonly startedAt: string;
  readonly phase: string;
  readonly moves?: readonly MovedTask[];
}

export interface MoveClaim {
  /** The job or PodSet for which the tasks move. */
  readonly waiter: KubeObject;
  readonly tasks: readonly MovedTask[];
  readonly openedMs: number;
  closedMs: number;
  /** The tasks that still ran when the claim was closed. A preemption may stop them in the same millisecond. */
  spared: readonly MovedTask[];
}

/**
 * The moves that the operator has announced in `status.preemptions`. Nothing is written to a moved
 * guest, so only this claim tells a move from a preemption. It chooses the rules that judge a stop.
 */
export class MoveClaims {
  readonly #claims = new Map<string, MoveClaim>();
  readonly #isStopped: (uid: string) => boolean;

  constructor(isStopped: (uid: string) => boolean) {
    this.#isStopped = isStopped;
  }

  note({ change: { type, object } }: Commit, nowMs: number): void {
    const { status } = object as { status?: { preemptions?: readonly StoredRecord[] } };
    const open = (type === 'deleted' ? [] : (status?.preemptions ?? []))
      .filter(({ phase }) => phase !== 'Completed' && phase !== 'Abandoned')
      .map(({ id, startedAt, moves }) => ({ id: `${id} ${startedAt}`, moves }));
    for (const { id, moves } of open)
      if (moves !== undefined && !this.#claims.has(id))
        this.#claims.set(id, {
          waiter: object,
          tasks: moves,
          openedMs: nowMs,
          closedMs: Infinity,
          spared: [],
        });
    for (const [id, claim] of this.#claims)
      if (claim.waiter.metadata.uid === object.metadata.uid && open.every((kept) => kept.id !== id))
        this.#close(claim, nowMs);
  }

  #close(claim: MoveClaim, nowMs: number): void {
    if (claim.closedMs <= nowMs) return;
    claim.closedMs = nowMs;
    claim.spared = claim.tasks.filter(({ uid }) => !this.#isStopped(uid));
  }

  /** Returns the claims that have been open at some time since `sinceMs`. */
  since(sinceMs: number): readonly MoveClaim[] {
    return [...this.#claims.values()].filter(({ closedMs }) => closedMs >= sinceMs);
  }

  /** Returns the claim that named a Pod when it was stopped. */
  of({ pod, stopped }: PodRecord): MoveClaim | undefined {
    if (stopped === undefined) return undefined;
    return this.since(stopped.atMs).findLast(({ tasks, spared }) =>
      tasks.some((task) => task.uid === pod.metadata.uid && !spared.includes(task)),
    );
  }
}
