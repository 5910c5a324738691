import type { PodRules } from '../../../common/model/podRules.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { ok, type Result, refuse } from '../../../common/model/result.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Container, Pod } from '../../../common/schema/kubeObjects.ts';
import { addedRequests } from '../../../common/schema/podRequests.ts';
import { DryRunCache } from './dryRunCache.ts';
import type { DryRun } from './dryRunPod.ts';
import type { LaunchFailure } from './launchFailure.ts';

/** The changes of admission that decide whether a Pod fits on its agent. */
export interface AdmissionEffect {
  readonly added: Resources;
  readonly overhead?: Pod['spec']['overhead'];
  readonly rules: Pick<PodRules, 'nodeSelector' | 'affinity' | 'tolerations'>;
}

type Answer =
  | { readonly kind: 'admitted'; readonly effect: AdmissionEffect }
  | Exclude<DryRun, { kind: 'admitted' }>;

/** After this time without a created Pod of a shape, the next launch makes a dry run again. */
const FRESH_MS = 60_000;
/** Time until a dry run that got no answer is repeated. */
const UNANSWERED_MS = 5_000;
/** A launch waits for the API server, and for the deletion of an earlier task with the same id. */
const PASSING = new Set<LaunchFailure['reason']>(['Unavailable', 'AlreadyExists']);

/**
 * Remembers what admission does to the Pods of external frameworks. Pods of
 * one shape share a dry run, and each created Pod renews the result.
 */
export class AdmissionEffects {
  readonly #cache: DryRunCache<Answer>;

  constructor(clock: Clock) {
    this.#cache = new DryRunCache(clock, freshMsOf);
  }

  /** Returns the effect on a Pod, or why it is refused. If nothing is known, it counts as written. */
  async of(
    pod: Pod,
    dryRun: () => Promise<DryRun>,
  ): Promise<Result<AdmissionEffect, LaunchFailure>> {
    const key = { shape: shapeOf(pod) };
    const answer = await this.#cache.of(key, async () => {
      const tried = await dryRun();
      return tried.kind === 'admitted' ? admitted(pod, tried.pod) : tried;
    });
    if (answer.kind === 'failed' && !PASSING.has(answer.failure.reason))
      return refuse(answer.failure);
    const known = answer.kind === 'admitted' ? answer : this.#cache.lastAdmitted(key);
    return ok((known ?? admitted(pod, pod)).effect);
  }

  /** Records the effect on a Pod that was created. */
  learn(written: Pod, created: Pod): void {
    this.#cache.set({ shape: shapeOf(written) }, admitted(written, created));
  }
}

/** A refusal is not cached, because it may concern only one Pod. */
function freshMsOf(answer: Answer): number {
  if (answer.kind !== 'failed') return FRESH_MS;
  return answer.failure.reason === 'Unavailable' ? UNANSWERED_MS : 0;
}

function admitted(written: Pod, { spec }: Pod): Extract<Answer, { kind: 'admitted' }> {
  const { nodeSelector, affinity, tolerations } = spec;
  const added = addedRequests(written.spec, spec);
  const rules = { nodeSelector, affinity, tolerations };
  return { kind: 'admitted', effect: { added, overhead: spec.overhead, rules } };
}

/**
 * Returns the fields on which defaults and webhooks usually depend. Values of a task's own labels
 * are left out if they contain a digit, because ids would give each task a shape of its own.
 */
function shapeOf({ metadata: { namespace, labels = {}, annotations = {} }, spec }: Pod): string {
  const amounts = (containers: readonly Container[] = []) =>
    containers.map(({ resources }) => resources ?? {});
  const isId = (name: string, value: string): boolean =>
    !name.startsWith('mezzo.dev/') && /\d/.test(value);
  // One function builds all these Pods, so the keys need no sorting.
  return JSON.stringify({
    namespace,
    labels: Object.entries(labels).map(([name, value]) => [name, isId(name, value) ? '' : value]),
    containers: amounts(spec.containers),
    initContainers: amounts(spec.initContainers),
    account: spec.serviceAccountName,
    tolerations: spec.tolerations,
    hostNetwork: spec.hostNetwork,
    // Only templates set these.
    annotations: Object.entries(annotations).filter(([name]) => !name.includes('mezzo.dev/')),
    rules: [spec.nodeSelector, spec.affinity, spec.runtimeClassName, spec.overhead],
  });
}
