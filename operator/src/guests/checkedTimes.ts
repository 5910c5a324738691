import { z } from 'zod';
import { NAMESPACE_ADMIT } from '../../../common/model/guest.ts';
import { isKubeError } from '../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { parseJson } from '../../../common/schema/parseJson.ts';
import { CHECKED_MAP, type NoteTools, readNote, writeNote } from '../runtime/leaderNote.ts';
import type { GuestTools } from './guestTools.ts';
import { createdMsOf } from './rules/members.ts';
import { boundMsOf, isUnadmitted } from './rules/unchecked.ts';

/**
 * By the uid of a managed namespace: when a leader first saw its label, and up to which time the Pods
 * that got a node without an admission were checked. Both are in seconds, like the times of Pods.
 */
const Stored = z.record(z.string(), z.tuple([z.number(), z.number()]));

interface Times {
  /** When a leader first saw the namespace's label. */
  readonly since: number;
  /** The former leader has checked the Pods that were bound up to this time. */
  readonly checked: number;
  /** The latest binding that this leader has seen. */
  latest: number;
}

type Options = NoteTools & Pick<GuestTools, 'world' | 'clock'>;

const secondsOf = (ms: number): number => Math.floor(ms / 1000);

/**
 * A Pod that has a node but no admission may have started during an outage of the gate, so it must
 * be checked against its role's limits, once. This class says which Pods still need that check. It
 * leaves out the Pods that are older than their namespace's label `mezzo.dev/admit`, and those that
 * a former leader has checked. Otherwise adding the label, or lowering a Quota, would stop running
 * Pods. A ConfigMap passes the times on to the next leader.
 * Guarantees: if the ConfigMap is missing or damaged, all present Pods count as older than the label.
 */
export class CheckedTimes {
  readonly #options: Options;
  #times: Map<string, Times> | undefined;
  #written = '{}';
  /** False while the ConfigMap lacks something, or has not been read. */
  isSaved = false;
  #hasWarned = false;

  constructor(options: Options) {
    this.#options = options;
  }

  get isLoaded(): boolean {
    return this.#times !== undefined;
  }

  /** Reads the ConfigMap once. Adds newly labelled namespaces, and drops unlabelled ones. */
  async refresh(): Promise<void> {
    const { world, clock } = this.#options;
    const known = this.#times ?? (await this.#load().catch(this.#warn));
    if (known === undefined) return;
    const now = secondsOf(clock.nowMs());
    this.#times = new Map(
      world.namespaces
        .list()
        .filter(({ metadata }) => metadata.labels?.[NAMESPACE_ADMIT] === 'true')
        .map(({ metadata: { uid = '' } }) => [
          uid,
          known.get(uid) ?? { since: now, checked: now, latest: now },
        ]),
    );
  }

  isAfterLabel(pod: Pod): boolean {
    return secondsOf(createdMsOf(pod)) >= (this.#timesOf(pod)?.since ?? Number.POSITIVE_INFINITY);
  }

  /** Notes a Pod that has a node but no admission. Returns true if it has yet to be checked. */
  note(pod: Pod): boolean {
    const times = this.#timesOf(pod);
    if (times === undefined || !this.isAfterLabel(pod)) return false;
    times.latest = Math.max(times.latest, secondsOf(boundMsOf(pod)));
    return secondsOf(boundMsOf(pod)) > times.checked;
  }

  /** Stores that all noted Pods are checked, except that the next leader must check `unfinished` again. */
  async save(unfinished: readonly Pod[]): Promise<void> {
    if (this.#times === undefined) return;
    const unfinishedIn = Map.groupBy(unfinished.filter(isUnadmitted), (pod) => this.#timesOf(pod));
    const entries = Array.from(this.#times, ([uid, times]) => {
      // Stop one second before the first unfinished Pod was bound.
      const checkedUntil = (unfinishedIn.get(times) ?? []).reduce(
        (first, pod) => Math.min(first, secondsOf(boundMsOf(pod)) - 1),
        times.latest,
      );
      return [uid, [times.since, Math.max(times.checked, checkedUntil)]] as const;
    });
    const text = JSON.stringify(Object.fromEntries(entries));
    this.isSaved = text === this.#written;
    if (this.isSaved) return;
    try {
      await writeNote(this.#options, 'mezzo', { namespaces: text });
      this.#written = text;
      this.isSaved = true;
    } catch (error) {
      this.#warn(error);
    }
  }

  #timesOf({ metadata: { namespace: name = '' } }: Pod): Times | undefined {
    return this.#times?.get(this.#options.world.namespaces.get({ name })?.metadata.uid ?? '');
  }

  async #load(): Promise<Map<string, Times>> {
    this.#written = (await readNote(this.#options, 'namespaces')) ?? '{}';
    return new Map(
      Object.entries(parseJson(Stored, this.#written) ?? {}).map(([uid, [since, checked]]) => [
        uid,
        { since, checked, latest: checked },
      ]),
    );
  }

  /** A failure must not delay the eviction of other Pods. The caller tries again. */
  readonly #warn = (error: unknown): undefined => {
    if (!isKubeError(error)) throw error;
    if (!this.#hasWarned)
      this.#options.log.warn(
        'Pods that start during an outage may stay above their limits; allow the operator to get, create and patch this ConfigMap',
        { name: CHECKED_MAP, error: error.message },
      );
    this.#hasWarned = true;
    return undefined;
  };
}
