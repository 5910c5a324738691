import type { PodRules } from '../../../common/model/podRules.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { ok, type Result, refuse } from '../../../common/model/result.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Container, Pod } from '../../../common/schema/kubeObjects.ts';
import { addedRequests } from '../../../common/schema/podRequests.ts';
import { DryRunCache } from './dryRunCache.ts';
import type { DryRun } from './dryRunPod.ts';
import { DRY_RUN_USES } from './dryRunTimes.ts';
import type { LaunchFailure } from './launchFailure.ts';

/** The changes of admission that decide whether a Pod fits on its agent. */
export interface AdmissionEffect {
  readonly added: Resources;
  readonly overhead?: Pod['spec']['overhead'];
  readonly rules: Pick<PodRules, 'nodeSelector' | 'affinity' | 'tolerations'>;
}

type Answer =
  | { readonly kind: 'admitted'; readonly effect: AdmissionEffect }
  | { readonly kind: 'unavailable' }
  | Exclude<DryRun, { kind: 'admitted' }>;

/**
 * Finds out what admission does to the Pods of external frameworks. Pods of
 * one shape share a dry run, and each created Pod renews the result.
 */
export class AdmissionEffects {
  readonly #cache: DryRunCache<Answer>;

  constructor(clock: Clock) {
    this.#cache = new DryRunCache<Answer>(clock, DRY_RUN_USES.launch);
  }

  /** Returns the effect on a Pod, or why it is refused. If nothing is known, it counts as written. */
  async of(
    pod: Pod,
    dryRun: () => Promise<DryRun>,
  ): Promise<Result<AdmissionEffect, LaunchFailure>> {
    const key = { shape: shapeOf(pod) };
    const { answer } = await this.#cache.of(key, async () => answerOf(pod, await dryRun()));
    // A launch waits for the deletion of an earlier task with the same id.
    if (answer.kind === 'failed' && answer.failure.reason !== 'AlreadyExists')
      return refuse(answer.failure);
    const known = answer.kind === 'admitted' ? answer : this.#cache.lastAdmitted(key);
    return ok((known ?? admitted(pod, pod)).effect);
  }

  /** Records the effect on a Pod that was created. */
  learn(written: Pod, created: Pod): void {
    this.#cache.set({ shape: shapeOf(written) }, admitted(written, created));
  }
}

/** A launch waits for an API server that is unavailable, so that is no refusal. */
function answerOf(written: Pod, tried: DryRun): Answer {
  if (tried.kind === 'admitted') return admitted(written, tried.pod);
  const isUnavailable = tried.kind === 'failed' && tried.failure.reason === 'Unavailable';
  return isUnavailable ? { kind: 'unavailable' } : tried;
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
