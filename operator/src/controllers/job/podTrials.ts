import { LABEL } from '../../model/labels.ts';
import type { Clock } from '../../ports/clock.ts';
import { isKubeError, type KubeApi, type KubeApiError } from '../../ports/kubeApi.ts';
import { ExpiringCache } from '../../runtime/expiringCache.ts';
import { PODS } from '../../schema/kubeKinds.ts';
import type { Pod } from '../../schema/kubeObjects.ts';
import { podRefusal } from '../task/podRefusal.ts';
import { exceedsQuotaAlone } from './exceedsQuotaAlone.ts';
import type { JobFault } from './types.ts';

/** The answer of the API server to a dry run of a Pod. */
export type Trial =
  /** The Pod with defaults of the namespace, overhead of its runtime and changes by webhooks. */
  | { readonly kind: 'admitted'; readonly pod: Pod }
  | { readonly kind: 'refused'; readonly fault: JobFault }
  /** The API server cannot answer now: the Pod counts as written. */
  | {
      readonly kind: 'undecided';
      /** A webhook that may add to the Pod did not answer. */
      readonly isSizeUnknown: boolean;
      /**
       * Set when stopping instances would not help, as for a missing service account: an update
       * waits.
       */
      readonly fault?: JobFault;
    };

const MAX_TRIALS = 2_000;
/** Long, since defaults and webhooks change rarely, and a created Pod counts with its real values. */
const ADMITTED_MS = 10 * 60_000;
/** Short, so that a job starts soon after its namespace was corrected. */
const REFUSED_MS = 15_000;
const UNDECIDED_MS = 30_000;

/** The QoS class of Pods that get only what others leave. Any other class would compete with the owners of the CPU. */
const BORROWS = 'BestEffort';
const NOT_BEST_EFFORT =
  'a default or webhook of the namespace adds CPU or memory requests to the Pod, such as those of a sidecar, but a revocable task must have none: exclude Pods with the label mezzo.dev/tier=revocable, or use another tier';

/** Mezzo would start its Pods one by one. */
const NO_GROUPS =
  'spec.podTemplate.spec.schedulingGroup does not work in a job, as Mezzo places its Pods; leave it out, or use a Deployment';

/** A webhook with side effects fails every dry run, but may admit the real Pod. */
const NO_DRY_RUN = /does not support dry run/;

/** Creates Pods as dry runs, one for each template in a namespace. */
export class PodTrials {
  readonly #kube: KubeApi;
  readonly #clock: Clock;
  readonly #known: ExpiringCache<Trial>;

  constructor({ kube, clock }: { readonly kube: KubeApi; readonly clock: Clock }) {
    this.#kube = kube;
    this.#clock = clock;
    this.#known = new ExpiringCache(clock, MAX_TRIALS);
  }

  /** `build`: returns a Pod of the template without a node, under a name that no task has. */
  async of(namespace: string, templateHash: string, build: () => Pod): Promise<Trial> {
    const key = `${namespace}/${templateHash}`;
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const trial = await this.#try(build());
    this.#known.set(key, trial, TTL_MS[trial.kind]);
    return trial;
  }

  async #try(pod: Pod): Promise<Trial> {
    const tier = pod.metadata.labels?.[LABEL.tier] === 'revocable' ? 'revocable' : undefined;
    try {
      const made = await this.#kube.create(PODS, pod, { dryRun: true });
      if (made.spec.schedulingGroup !== undefined) return this.#refused('PodInvalid', NO_GROUPS);
      const { qosClass = BORROWS } = made.status ?? {};
      return tier === 'revocable' && qosClass !== BORROWS
        ? this.#refused('PodNotBestEffort', NOT_BEST_EFFORT)
        : { kind: 'admitted', pod: made };
    } catch (error) {
      if (!isKubeError(error)) throw error;
      const isRefusal = isKubeError(error, 'forbidden', 'invalid', 'badRequest');
      if (!isRefusal) return this.#undecided(error);
      const reason = error.code === 'forbidden' ? 'PodForbidden' : 'PodInvalid';
      return this.#refused(reason, podRefusal(error.message, tier));
    }
  }

  #undecided({ code, message }: KubeApiError): Trial {
    const isSizeUnknown = code === 'undecided';
    const isCertain =
      code === 'quotaExceeded'
        ? exceedsQuotaAlone(message)
        : isSizeUnknown && !NO_DRY_RUN.test(message);
    if (!isCertain) return { kind: 'undecided', isSizeUnknown };
    const reason = isSizeUnknown ? 'PodUnavailable' : 'PodQuotaExceeded';
    const fault = { reason, message, retryAtMs: this.#clock.nowMs() + UNDECIDED_MS };
    return { kind: 'undecided', isSizeUnknown, fault };
  }

  #refused(reason: string, message: string): Trial {
    const retryAtMs = this.#clock.nowMs() + REFUSED_MS;
    return { kind: 'refused', fault: { reason, message, retryAtMs } };
  }
}

const TTL_MS = {
  admitted: ADMITTED_MS,
  refused: REFUSED_MS,
  undecided: UNDECIDED_MS,
} as const satisfies Record<Trial['kind'], number>;
