import type { PodRules } from '../../../common/model/podRules.ts';
import type { Resources } from '../../../common/model/resources.ts';
import { ok, type Result, refuse } from '../../../common/model/result.ts';
import type { Clock } from '../../../common/ports/clock.ts';
import type { Container, Pod } from '../../../common/schema/kubeObjects.ts';
import { addedRequests } from '../../../common/schema/podRequests.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import type { DryRun } from './dryRunPod.ts';
import type { LaunchFailure } from './launchFailure.ts';

/** The changes of admission that decide whether a Pod fits on its agent. */
export interface AdmissionEffect {
  readonly added: Resources;
  readonly overhead?: Pod['spec']['overhead'];
  readonly rules: Pick<PodRules, 'nodeSelector' | 'affinity' | 'tolerations'>;
}

interface Entry {
  readonly effect: AdmissionEffect;
  readonly freshUntilMs: number;
}

const MAX_SHAPES = 2_000;
/** After this time without a created Pod of a shape, the next launch makes a dry run again. */
const FRESH_MS = 60_000;
/** Time until a dry run that got no answer is repeated. */
const UNANSWERED_MS = 5_000;
/** An older effect is still used while no dry run is answered. */
const KEPT_MS = 60 * 60_000;

/**
 * Remembers what admission does to the Pods of external frameworks. Pods of
 * one shape share a dry run, and each created Pod renews the result.
 */
export class AdmissionEffects {
  readonly #clock: Clock;
  readonly #known: ExpiringCache<Entry>;
  readonly #running = new Map<string, Promise<unknown>>();

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#known = new ExpiringCache(clock, MAX_SHAPES);
  }

  /**
   * Returns the effect on a Pod, or why its dry run was refused. A refusal is not cached, because
   * it may concern only this Pod. If nothing is known, the Pod counts as written.
   */
  async of(
    pod: Pod,
    dryRun: () => Promise<DryRun>,
  ): Promise<Result<AdmissionEffect, LaunchFailure>> {
    const shape = shapeOf(pod);
    while (this.#running.has(shape)) await this.#running.get(shape);
    const known = this.#known.get(shape);
    if (known !== undefined && known.freshUntilMs > this.#clock.monotonicMs())
      return ok(known.effect);
    const running = this.#try(pod, dryRun, known?.effect ?? effectOf(pod, pod));
    this.#running.set(shape, running);
    try {
      return await running;
    } finally {
      this.#running.delete(shape);
    }
  }

  /** Records the effect on a Pod that was created. */
  learn(written: Pod, created: Pod): void {
    this.#remember(written, effectOf(written, created), FRESH_MS);
  }

  async #try(
    pod: Pod,
    dryRun: () => Promise<DryRun>,
    last: AdmissionEffect,
  ): Promise<Result<AdmissionEffect, LaunchFailure>> {
    const answer = await dryRun();
    if (answer.kind === 'admitted')
      return ok(this.#remember(pod, effectOf(pod, answer.pod), FRESH_MS));
    if (answer.kind === 'unsupported') return ok(this.#remember(pod, last, FRESH_MS));
    const { failure } = answer;
    if (failure.reason === 'Unavailable') return ok(this.#remember(pod, last, UNANSWERED_MS));
    // The launch waits for the Pod of an earlier task with the same id to be deleted.
    return failure.reason === 'AlreadyExists' ? ok(last) : refuse(failure);
  }

  #remember(pod: Pod, effect: AdmissionEffect, freshMs: number): AdmissionEffect {
    const freshUntilMs = this.#clock.monotonicMs() + freshMs;
    this.#known.set(shapeOf(pod), { effect, freshUntilMs }, KEPT_MS);
    return effect;
  }
}

function effectOf(written: Pod, { spec }: Pod): AdmissionEffect {
  const { nodeSelector, affinity, tolerations } = spec;
  return {
    added: addedRequests(written.spec, spec),
    overhead: spec.overhead,
    rules: { nodeSelector, affinity, tolerations },
  };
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
