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

/** Keeps one value per agent, in the order of their last changes. Each change has a `version`. */
export class ChangeLog<T> {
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
    // Each change has a version of its own, so 3 versions later only the last 3 entries can be new.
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
  /** Describes the other inputs of `passes`. If the text changes, all agents are tested again. */
  readonly stamp?: () => string;
  /** A shortcut: an agent passes only if `needed` fits in its room. `roomOf` is a cache key. */
  readonly bound?: { readonly needed: Resources; readonly roomOf: RoomOf<T> } | undefined;
}

const BEFORE_ALL_CHANGES = 0;

/** The state of one repeated question. While one agent passes, no other is tested. */
export class AgentSearch {
  /** The agents whose last change has at most this version have failed, except for `#passed`. */
  #version = BEFORE_ALL_CHANGES;
  #stamp: string | undefined;
  #passed: AgentId | undefined;

  finds<T>({ log, passes, stamp: readStamp, bound }: Question<T>): boolean {
    const lastPassed = this.#passed === undefined ? undefined : log.get(this.#passed);
    if (lastPassed !== undefined && passes(lastPassed)) return true;
    const stamp = readStamp?.();
    const isSameTest = stamp === this.#stamp;
    const from = isSameTest ? this.#version : BEFORE_ALL_CHANGES;
    const hadAllFailed = from !== BEFORE_ALL_CHANGES && this.#passed === undefined;
    // Record that all agents fail. The loop corrects this if it finds one that passes.
    this.#stamp = stamp;
    this.#version = log.version;
    this.#passed = undefined;
    if (hadAllFailed && bound && !fits(bound.needed, log.largestSince(from, bound.roomOf)))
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
