/**
 * Answers a question such as "has any agent 4 CPUs free?" again and again, without testing all agents
 * each time. `ChangeLog` numbers the changes of agents. `AgentSearch` remembers up to which number
 * all agents have failed its test, and tests only those that have changed since.
 */

import type { AgentId } from '../../../../common/model/ids.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import { fits, max, NO_RESOURCES, type Resources } from '../../../../common/model/resources.ts';

interface Change<T> {
  readonly id: AgentId;
  readonly version: number;
  readonly value: T;
}

type RoomOf<T> = (value: T) => Resources;

/** Keeps one value per agent, in the order of their last changes. */
export class ChangeLog<T> {
  /** Increases with every change. */
  version = 0;
  readonly #latest = new Map<AgentId, Change<T>>();
  /** The changes, oldest first. It keeps superseded ones until they make up half of it. */
  #order: Change<T>[] = [];
  /** Most searches stop at the same version, so they share the results of `largestSince`. */
  #largest = new WeakMap<RoomOf<T>, Map<number, Resources>>();

  get(id: AgentId): T | undefined {
    return this.#latest.get(id)?.value;
  }

  /** Records a change. The value is undefined if the agent is gone. */
  set(id: AgentId, value: T | undefined): void {
    const wasKnown = this.#latest.delete(id);
    if (!wasKnown && value === undefined) return;
    this.version += 1;
    this.#largest = new WeakMap();
    if (this.#order.length > 2 * this.#latest.size) this.#order = [...this.#latest.values()];
    if (value === undefined) return;
    const change = { id, value, version: this.version };
    this.#latest.set(id, change);
    this.#order.push(change);
  }

  /** Yields the agents that have changed after the version. */
  *since(version: number): Generator<Change<T>> {
    const order = this.#order;
    // Versions are distinct, so the earlier entries cannot be new enough.
    const first = Math.max(0, order.length - (this.version - version));
    for (let at = first; at < order.length; at += 1) {
      const change = order[at] as Change<T>;
      if (change.version > version && this.#latest.get(change.id) === change) yield change;
    }
  }

  /** Returns the largest amount of each resource on the agents that `since` yields. */
  largestSince(version: number, roomOf: RoomOf<T>): Resources {
    const byVersion = entryOf(this.#largest, roomOf, () => new Map());
    return entryOf(byVersion, version, () =>
      [...this.since(version)].reduce((most, { value }) => max(most, roomOf(value)), NO_RESOURCES),
    );
  }
}

/** Asks whether any agent passes a test. */
export interface Question<T> {
  readonly log: ChangeLog<T>;
  readonly passes: (value: T) => boolean;
  /**
   * Sums up all that `passes` reads apart from the agent's value. If it changes, all agents are
   * tested again.
   */
  readonly stamp?: () => string;
  /**
   * A shortcut: an agent passes only if `needed` fits in its `roomOf`. That function's identity is a
   * cache key.
   */
  readonly bound?: { readonly needed: Resources; readonly roomOf: RoomOf<T> } | undefined;
}

/** The state of one repeated question. While one agent passes, no other is tested. */
export class AgentSearch {
  /** The agents whose last change has at most this version have failed, except for `#passed`. */
  #version = 0;
  #stamp: string | undefined;
  #passed: AgentId | undefined;

  finds<T>({ log, passes, stamp: readStamp, bound }: Question<T>): boolean {
    const known = this.#passed === undefined ? undefined : log.get(this.#passed);
    if (known !== undefined && passes(known)) return true;
    const stamp = readStamp?.();
    const from = stamp === this.#stamp ? this.#version : 0;
    const hasFailedBefore = from > 0 && this.#passed === undefined;
    this.#stamp = stamp;
    this.#version = log.version;
    this.#passed = undefined;
    if (hasFailedBefore && bound && !fits(bound.needed, log.largestSince(from, bound.roomOf)))
      return false;
    for (const change of log.since(from)) {
      if (!passes(change.value)) continue;
      this.#version = change.version;
      this.#passed = change.id;
      return true;
    }
    return false;
  }
}
