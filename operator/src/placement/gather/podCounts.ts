// Pod affinity and topology spread ask how many matching Pods each topology domain has. Counting them
// anew for each task would read all Pods, so this file keeps running counts.
//
// A `PodCounter` defines which Pods a rule counts. Equal rules have the same `shape`, and share one
// *tally*. A counter's `lookups` are queries of an index, such as "label app is web". Each of them finds
// all Pods that may count, and the *narrowest* is the one that finds the fewest.

import { entryOf, removeFrom } from '../../../../common/model/memo.ts';
import { ownValue } from '../../../../common/model/ownKeys.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { ANY, avoidedValues } from '../podRules/podCounter.ts';
import type { DomainCounts, PodCounter, PodLookup, SeenNode } from '../podRules/seen.ts';
import { addToDomains } from '../podRules/topologyCounts.ts';
import { readSeenPod } from '../seenPod.ts';

/** Where one Pod is counted. */
export interface Counted {
  readonly topologyKeys: readonly string[];
  readonly node: SeenNode;
}

interface Sources {
  readonly allPods: () => readonly Pod[];
  /** Returns undefined if the Pod does not count now. */
  readonly countedAt: (counter: PodCounter, pod: Pod) => Counted | undefined;
}

/** The running counts of one shape of counter. */
interface Tally {
  readonly counter: PodCounter;
  readonly lookup: PodLookup;
  readonly counts: DomainCounts;
  readonly members: Map<Pod, Counted>;
}

/** Lists for each value the Pods that have it, and the tallies in which these Pods may count. */
interface Index {
  readonly valuesOf: (pod: Pod) => readonly string[];
  readonly pods: Map<string, Set<Pod>>;
  readonly tallies: Map<string, Set<Tally>>;
}

/** Beyond this many tallies, or Pods in all tallies, the least recently used tallies are dropped. */
const MAX_TALLIES = 10_000;
const MAX_MEMBERS = 500_000;
/** The tally of a longer shape is not kept, because it would be costly to test each changed Pod. */
const MAX_SHAPE_LENGTH = 4_096;
/** There is one index per label key in selectors. Beyond this limit, all are dropped. */
const MAX_INDEXES = 256;

/**
 * The first use of a shape reads the Pods that its narrowest lookup finds. A changed Pod visits
 * only the tallies whose lookup finds it. Indexes are built on first use, to save memory.
 */
export class PodCounts {
  readonly #sources: Sources;
  readonly #indexes = new Map<PodLookup['index'], Index>();
  /** The keys are the shapes as JSON, in the order of their last use. */
  readonly #tallies = new Map<string, Tally>();
  #members = 0;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Returns a copy of the counts. */
  read(counter: PodCounter): DomainCounts {
    const { lookup, size } = this.#narrowest(counter.lookups);
    if (size === 0) return new Map();
    const shape = JSON.stringify(counter.shape);
    const tally = this.#tallies.get(shape) ?? this.#start(counter, lookup);
    // Move the tally to the end of the map, as the most recently used.
    this.#tallies.delete(shape);
    this.#tallies.set(shape, tally);
    if (shape.length > MAX_SHAPE_LENGTH) this.#drop(shape, tally);
    this.#trim(MAX_TALLIES);
    return new Map(Array.from(tally.counts, ([key, domains]) => [key, new Map(domains)]));
  }

  /** Yields the Pods that the narrowest lookup finds. A Pod may appear more than once. */
  *find(lookups: readonly PodLookup[]): Generator<Pod> {
    const { index, values } = this.#narrowest(lookups).lookup;
    for (const value of values) yield* this.#index(index).pods.get(value) ?? [];
  }

  /** Adds a Pod, or counts it again after a change of its node. */
  put(pod: Pod): void {
    for (const { valuesOf, pods, tallies } of this.#indexes.values())
      for (const value of valuesOf(pod)) {
        entryOf(pods, value, () => new Set()).add(pod);
        for (const tally of tallies.get(value) ?? []) this.#count(tally, pod);
      }
    this.#trim(MAX_TALLIES);
  }

  remove(pod: Pod): void {
    for (const { valuesOf, pods, tallies } of this.#indexes.values())
      for (const value of valuesOf(pod)) {
        removeFrom(pods, value, pod);
        for (const tally of tallies.get(value) ?? []) this.#uncount(tally, pod);
      }
  }

  /** Makes every shape count again at its next use. */
  dropTallies(): void {
    this.#trim(0);
  }

  /** Returns the running counts, for comparison with a recount. */
  tallies(): Iterable<Pick<Tally, 'counter' | 'counts'>> {
    return this.#tallies.values();
  }

  #narrowest(lookups: readonly PodLookup[]) {
    // Every query begins here, so this is the place to limit the indexes.
    if (this.#indexes.size > MAX_INDEXES) {
      this.dropTallies();
      this.#indexes.clear();
    }
    const sized = lookups.map((lookup) => {
      const { pods } = this.#index(lookup.index);
      const size = lookup.values.reduce((sum, value) => sum + (pods.get(value)?.size ?? 0), 0);
      return { lookup, size };
    });
    return sized.reduce((best, next) => (next.size < best.size ? next : best));
  }

  #index(name: PodLookup['index']): Index {
    return entryOf(this.#indexes, name, () => {
      const index: Index = { valuesOf: indexerOf(name), pods: new Map(), tallies: new Map() };
      for (const pod of this.#sources.allPods())
        for (const value of index.valuesOf(pod))
          entryOf(index.pods, value, () => new Set()).add(pod);
      return index;
    });
  }

  #start(counter: PodCounter, lookup: PodLookup): Tally {
    const tally: Tally = { counter, lookup, counts: new Map(), members: new Map() };
    const { pods, tallies } = this.#index(lookup.index);
    for (const value of lookup.values) {
      entryOf(tallies, value, () => new Set()).add(tally);
      for (const pod of pods.get(value) ?? []) this.#count(tally, pod);
    }
    return tally;
  }

  #count(tally: Tally, pod: Pod): void {
    this.#uncount(tally, pod);
    const counted = this.#sources.countedAt(tally.counter, pod);
    if (counted === undefined) return;
    tally.members.set(pod, counted);
    this.#members += 1;
    addToDomains(tally.counts, counted, 1);
  }

  #uncount({ members, counts }: Tally, pod: Pod): void {
    const counted = members.get(pod);
    if (counted === undefined) return;
    members.delete(pod);
    this.#members -= 1;
    addToDomains(counts, counted, -1);
  }

  #trim(maxTallies: number): void {
    while (this.#tallies.size > maxTallies || this.#members > MAX_MEMBERS) {
      const [oldest] = this.#tallies;
      if (oldest === undefined) return;
      this.#drop(...oldest);
    }
  }

  #drop(shape: string, tally: Tally): void {
    const { index, values } = tally.lookup;
    for (const value of values) removeFrom(this.#index(index).tallies, value, tally);
    this.#members -= tally.members.size;
    this.#tallies.delete(shape);
  }
}

/** True for a Pod with required anti-affinity. */
export const isAvoiding = ({ spec }: Pod): boolean =>
  (spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.length ?? 0) > 0;

function indexerOf(name: PodLookup['index']): Index['valuesOf'] {
  if (name === 'all') return () => [ANY];
  if (name === 'namespace') return ({ metadata }) => [metadata.namespace ?? ''];
  if (name === 'avoids')
    return (pod) =>
      isAvoiding(pod) ? avoidedValues(readSeenPod(pod).placement.podAntiAffinity) : [];
  const key = name.slice('label '.length);
  return ({ metadata }) => {
    const value = ownValue(metadata.labels, key);
    return value === undefined ? [] : [value];
  };
}
