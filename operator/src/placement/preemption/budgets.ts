import { selects } from '../../../../common/model/labelSelector.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import type { DisruptionBudget, Pod } from '../../../../common/schema/kubeObjects.ts';
import { readySince } from '../../tasks/podTimes.ts';
import { isUserBudget } from '../../tasks/rules/jobBudget.ts';

/** A limit on evictions. All Pods under the same limit share one `EvictionLimit` object. */
export interface EvictionLimit {
  /** The number of evictions that the limit still allows. */
  left: number;
  /** True if each further ready Pod allows one more eviction. */
  readonly growsWithPods?: boolean;
  /** Completes the message "preemption is blocked …" with the cause and the remedy. */
  readonly cause: string;
}

/** The API server's refusals of evictions, by Pod uid. */
export interface EvictionRefusals {
  /** The messages of recent refusals. Mezzo does not try to evict these Pods again yet. */
  readonly answers: ReadonlyMap<string, string>;
  /** Whether an eviction of the Pod was ever refused, even long ago. */
  readonly wasRefused: (uid: string) => boolean;
}

/** Completes the message "preemption is blocked …" for a refused eviction. */
export const refusalCause = ({ metadata }: Pod, answer: string): string =>
  `by the API server, which refused to evict ${metadata.namespace}/${metadata.name}: ${answer}`;

/**
 * Predicts which evictions the API server allows. Without the prediction, a preemption could stop
 * one victim and then fail to evict the others. Ignores the PodDisruptionBudget that Mezzo keeps
 * for a job's `sla.minAvailable`, because preemption overrides that budget (`evictPod`).
 * Source: Kubernetes `pkg/registry/core/pod/storage/eviction.go`.
 */
export class Budgets {
  readonly #byNamespace: ReadonlyMap<string | undefined, readonly DisruptionBudget[]>;
  readonly #refused: ReadonlyMap<string, string>;
  readonly #gated: () => readonly Pod[];
  readonly #limits = new Map<DisruptionBudget, EvictionLimit>();
  readonly #byPod = new Map<Pod, EvictionLimit | undefined>();

  /** `refused` is `EvictionRefusals.answers`. `gated` lists the Pods behind Mezzo's gate, for messages. */
  constructor(
    budgets: readonly DisruptionBudget[],
    refused: ReadonlyMap<string, string>,
    gated: () => readonly Pod[] = () => [],
  ) {
    this.#byNamespace = Map.groupBy(
      budgets.filter(isUserBudget),
      ({ metadata }) => metadata.namespace,
    );
    this.#refused = refused;
    this.#gated = gated;
  }

  /** Returns the limit that an eviction of the Pod counts against, if any. */
  limitOf(pod: Pod): EvictionLimit | undefined {
    const budgets = this.#byNamespace.get(pod.metadata.namespace);
    if (budgets === undefined) return this.refusalOf(pod);
    if (!this.#byPod.has(pod)) {
      const limit = this.#budgetOf(pod, budgets);
      const isUsedUp = limit?.left === 0;
      this.#byPod.set(pod, isUsedUp ? limit : (this.refusalOf(pod) ?? limit));
    }
    return this.#byPod.get(pod);
  }

  get hasRefusals(): boolean {
    return this.#refused.size > 0;
  }

  /** Returns a limit of 0 if the API server has recently refused to evict the Pod. */
  refusalOf(pod: Pod): EvictionLimit | undefined {
    const answer = this.hasRefusals ? this.#refused.get(pod.metadata.uid ?? '') : undefined;
    return answer === undefined ? undefined : { left: 0, cause: refusalCause(pod, answer) };
  }

  #budgetOf(pod: Pod, budgets: readonly DisruptionBudget[]): EvictionLimit | undefined {
    if (pod.status?.phase === 'Pending' || pod.metadata.deletionTimestamp !== undefined)
      return undefined;
    const labels = pod.metadata.labels ?? {};
    const [budget, second] = budgets.filter(({ spec }) => selects(spec?.selector, labels));
    if (budget === undefined) return undefined;
    if (second !== undefined)
      return {
        left: 0,
        cause: `by ${nameOf(budget)} and ${nameOf(second)}: Kubernetes evicts no Pod that more than one PodDisruptionBudget selects, so correct their selectors`,
      };
    if (readySince(pod) === undefined && allowsEvictingUnready(budget)) return undefined;
    return entryOf(this.#limits, budget, () => limitOfBudget(budget, this.#gated));
  }
}

function limitOfBudget(budget: DisruptionBudget, gated: () => readonly Pod[]): EvictionLimit {
  const {
    observedGeneration = 0,
    disruptionsAllowed = 0,
    currentHealthy = 0,
  } = budget.status ?? {};
  const isStale = observedGeneration < (budget.metadata.generation ?? 0);
  const left = isStale ? 0 : disruptionsAllowed;
  const allows = left <= 0 ? 'no eviction' : `only ${left} eviction${left === 1 ? '' : 's'}`;
  const { minAvailable } = budget.spec ?? {};
  let because: string | undefined;
  return {
    left: Math.max(0, left),
    growsWithPods: typeof minAvailable === 'number' && currentHealthy >= minAvailable,
    get cause() {
      because ??= describeGated(budget, gated());
      return `by ${nameOf(budget)}, which allows ${allows} now${because}; relax that budget or add capacity`;
    },
  };
}

/**
 * Returns a message fragment that says how many of the budget's Pods wait behind Mezzo's gate.
 * Returns '' if starting these Pods would not let the budget allow more evictions.
 */
function describeGated(
  { metadata, spec, status }: DisruptionBudget,
  gated: readonly Pod[],
): string {
  const { currentHealthy = 0, desiredHealthy = 0, disruptionsAllowed = 0 } = status ?? {};
  const { length: count } = gated.filter(
    ({ metadata: { namespace, labels = {} } }) =>
      namespace === metadata.namespace && selects(spec?.selector, labels),
  );
  if (count === 0 || currentHealthy + count - desiredHealthy <= disruptionsAllowed) return '';
  const [replicas, use] = count === 1 ? ['replica', 'uses'] : ['replicas', 'use'];
  return `, because ${count} ${replicas} that Mezzo keeps waiting ${use} up ${disruptionsAllowed === 0 ? 'the' : 'part of the'} budget`;
}

function allowsEvictingUnready({ spec, status }: DisruptionBudget): boolean {
  const { currentHealthy = 0, desiredHealthy = 0 } = status ?? {};
  return (
    spec?.unhealthyPodEvictionPolicy === 'AlwaysAllow' ||
    (currentHealthy >= desiredHealthy && desiredHealthy > 0)
  );
}

const nameOf = ({ metadata }: DisruptionBudget): string =>
  `PodDisruptionBudget ${metadata.namespace}/${metadata.name}`;
