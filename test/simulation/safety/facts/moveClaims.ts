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
}

/**
 * The moves that the operator has announced in `status.preemptions`. Nothing is written to a moved
 * guest, so only this claim tells a move from a preemption. It chooses the rules that judge a stop.
 */
export class MoveClaims {
  readonly #claims = new Map<string, MoveClaim>();

  note({ change: { type, object } }: Commit, nowMs: number): void {
    const { status } = object as { status?: { preemptions?: readonly StoredRecord[] } };
    const open = (type === 'deleted' ? [] : (status?.preemptions ?? []))
      .filter(({ phase }) => phase !== 'Completed' && phase !== 'Abandoned')
      .map(({ id, startedAt, moves }) => ({ id: `${id} ${startedAt}`, moves }));
    for (const { id, moves } of open)
      if (moves !== undefined && !this.#claims.has(id))
        this.#claims.set(id, { waiter: object, tasks: moves, openedMs: nowMs, closedMs: Infinity });
    for (const [id, claim] of this.#claims)
      if (claim.waiter.metadata.uid === object.metadata.uid && open.every((kept) => kept.id !== id))
        claim.closedMs = Math.min(claim.closedMs, nowMs);
  }

  /** Returns the claims that have been open at some time since `sinceMs`. */
  since(sinceMs: number): readonly MoveClaim[] {
    return [...this.#claims.values()].filter(({ closedMs }) => closedMs >= sinceMs);
  }

  /** Returns the claim that named a Pod when it was stopped. */
  of({ pod, stopped }: PodRecord): MoveClaim | undefined {
    if (stopped === undefined) return undefined;
    return this.since(stopped.atMs).findLast(({ tasks }) =>
      tasks.some(({ uid }) => uid === pod.metadata.uid),
    );
  }
}
