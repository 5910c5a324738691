import { backOffMs } from '../../../../common/model/backOff.ts';
import type { JobFault, PriorityClasses } from '../../../../common/model/job.ts';
import { LABEL } from '../../../../common/model/labels.ts';
import type { Reason } from '../../../../common/model/reason.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { isKubeError, type KubeApi, type KubeApiError } from '../../../../common/ports/kubeApi.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { parseQuantity } from '../../../../common/schema/quantity.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { withPriorityClass } from '../../offers/placedPod.ts';
import { NO_DRY_RUN } from '../../tasks/dryRunPod.ts';
import { podRefusal } from '../../tasks/podRefusal.ts';
import { lacksRunnerImage, type RunnerSource, withRunnerImage } from '../../tasks/runnerPod.ts';

/** The answer of the API server to a dry run of a Pod. */
export type Trial =
  /** The admitted Pod, with namespace defaults, runtime overhead and webhook changes applied. */
  | { readonly kind: 'admitted'; readonly pod: Pod }
  | { readonly kind: 'refused'; readonly fault: JobFault }
  /** The API server cannot answer now, so the Pod counts as last admitted, or as written. */
  | {
      readonly kind: 'undecided';
      /** True if a webhook that may add resources to the Pod did not respond. */
      readonly isSizeUnknown: boolean;
      /**
       * Set if stopping instances would not help, for example when a service account is missing. An
       * update then waits.
       */
      readonly fault?: JobFault;
      /** The Pod of the last dry run that was admitted, if any. */
      readonly lastAdmitted?: Pod;
    };

/** Returns the best knowledge of how admission changes a template's Pods. */
export function admittedPodOf(trial: Trial | undefined): Pod | undefined {
  if (trial?.kind === 'undecided') return trial.lastAdmitted;
  return trial?.kind === 'admitted' ? trial.pod : undefined;
}

/**
 * Returns why no Pod of the template may be created now. Without any admitted dry run, a job waits
 * for a missing webhook too: it could not create its Pods, and would not know their size afterwards.
 */
export function refusalBy(trial: Trial | undefined): JobFault | undefined {
  if (trial?.kind !== 'undecided') return trial?.kind === 'refused' ? trial.fault : undefined;
  return trial.isSizeUnknown && trial.lastAdmitted === undefined ? trial.fault : undefined;
}

const MAX_TRIALS = 5_000;
/**
 * How long an admitted dry run is cached. The time can be long: defaults and webhooks rarely
 * change, and once a Pod exists, its real values are counted.
 */
const ADMITTED_MS = 10 * 60_000;
/**
 * How long a refusal is cached. This is short, so that a job starts soon after its namespace is
 * corrected.
 */
const REFUSED_MS = 15_000;
const UNDECIDED_MS = 30_000;
/** Delays between dry runs while a webhook or a service account is missing: under 60 in an hour. */
const UNAVAILABLE = { firstMs: 1_000, longestMs: 68_000 };
/** How long an admitted Pod is reused for dry runs that get no answer. */
const LAST_ADMITTED_MS = 24 * 60 * 60_000;
/** How long a job waits for a dry run if an earlier one was admitted. */
const MAX_RENEWAL_WAIT_MS = 1_000;

/**
 * The QoS class whose Pods get only otherwise idle CPU. Pods of any other class would compete with
 * the tasks that own the CPU.
 */
const BEST_EFFORT = 'BestEffort';
const NOT_BEST_EFFORT =
  'a default or webhook of the namespace adds CPU or memory requests to the Pod, such as those of a sidecar, but a revocable task must have none: exclude Pods with the label mezzo.dev/tier=revocable, or use another tier';

/** Scheduling groups are refused because Mezzo would start the group's Pods one by one. */
const NO_GROUPS =
  'spec.podTemplate.spec.schedulingGroup does not work in a job, as Mezzo places its Pods; set spec.gang instead, or use a Deployment';

const NO_RUNNER =
  "spec.template.processes and spec.template.fetch need Mezzo's image; start the operator with --fetcher-image";

interface PodTrialsOptions {
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly priorityClasses?: PriorityClasses | undefined;
  readonly runner?: RunnerSource | undefined;
  readonly clusterPicksUser?: boolean | undefined;
}

/** Creates Pods as dry runs, one for each template in a namespace. */
export class PodTrials {
  /** Whether admission assigns users. Dry runs and launches must agree on it. */
  readonly clusterPicksUser: boolean;
  readonly #kube: KubeApi;
  readonly #clock: Clock;
  readonly #known: ExpiringCache<Trial>;
  readonly #lastAdmitted: ExpiringCache<Pod>;
  /** The number of consecutive `PodUnavailable` answers. */
  readonly #failures: ExpiringCache<number>;
  readonly #running = new Map<string, Promise<Trial>>();
  readonly #priorityClasses: PriorityClasses | undefined;
  readonly #runner: RunnerSource | undefined;

  constructor({
    kube,
    clock,
    priorityClasses,
    runner,
    clusterPicksUser = false,
  }: PodTrialsOptions) {
    this.clusterPicksUser = clusterPicksUser;
    this.#runner = runner;
    this.#priorityClasses = priorityClasses;
    this.#lastAdmitted = new ExpiringCache(clock, MAX_TRIALS);
    this.#failures = new ExpiringCache(clock, MAX_TRIALS);
    this.#kube = kube;
    this.#clock = clock;
    this.#known = new ExpiringCache(clock, MAX_TRIALS);
  }

  /**
   * Returns the dry-run result for a template. `build` must return a Pod of the template that has
   * no node and an unused name. Jobs with the same template share only an admitted result, because
   * a policy may refuse a Pod for the name of its job.
   */
  async of(namespace: string, template: string, build: () => Pod, job = ''): Promise<Trial> {
    const shared = `${namespace}/${template}`;
    const own = `${shared}/${job}`;
    const known = this.#known.get(own) ?? this.#known.get(shared);
    if (known !== undefined) return known;
    const running =
      this.#running.get(own) ??
      this.#renew(build(), { shared, own }).finally(() => this.#running.delete(own));
    this.#running.set(own, running);
    const lastAdmitted = this.#lastAdmitted.get(shared);
    if (lastAdmitted === undefined) return await running;
    const late = Promise.withResolvers<Trial>();
    const cancel = this.#clock.setTimer(MAX_RENEWAL_WAIT_MS, () =>
      late.resolve({ kind: 'undecided', isSizeUnknown: false, lastAdmitted }),
    );
    return await Promise.race([running, late.promise]).finally(cancel);
  }

  async #renew(pod: Pod, { shared, own }: Record<'shared' | 'own', string>): Promise<Trial> {
    const answer = await this.#try(
      withPriorityClass(withRunnerImage(pod, this.#runner), this.#priorityClasses),
    );
    if (answer.kind === 'admitted') this.#lastAdmitted.set(shared, answer.pod, LAST_ADMITTED_MS);
    const lastAdmitted = answer.kind === 'undecided' ? this.#lastAdmitted.get(shared) : undefined;
    const trial = lastAdmitted === undefined ? answer : { ...answer, lastAdmitted };
    if (trial.kind !== 'undecided' || trial.fault?.reason !== 'PodUnavailable') {
      this.#failures.delete(own);
      this.#known.set(trial.kind === 'admitted' ? shared : own, trial, TTL_MS[trial.kind]);
      return trial;
    }
    const failures = (this.#failures.get(own) ?? 0) + 1;
    const waitMs = backOffMs(UNAVAILABLE, failures);
    const delayed = {
      ...trial,
      fault: { ...trial.fault, retryAtMs: this.#clock.nowMs() + waitMs },
    };
    this.#failures.set(own, failures, ADMITTED_MS);
    this.#known.set(own, delayed, waitMs);
    return delayed;
  }

  async #try(pod: Pod): Promise<Trial> {
    if (lacksRunnerImage(pod)) return this.#refused('RunnerNotConfigured', NO_RUNNER);
    const tier = pod.metadata.labels?.[LABEL.tier] === 'revocable' ? 'revocable' : undefined;
    try {
      const made = await this.#kube.create(PODS, pod, { dryRun: true });
      if (made.spec.schedulingGroup !== undefined) return this.#refused('PodInvalid', NO_GROUPS);
      const { qosClass = BEST_EFFORT } = made.status ?? {};
      return tier === 'revocable' && qosClass !== BEST_EFFORT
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
    const retryAtMs = this.#clock.nowMs() + UNDECIDED_MS;
    const fault: JobFault = { reason, message: podRefusal(message), retryAtMs };
    return { kind: 'undecided', isSizeUnknown, fault };
  }

  #refused(reason: Reason, message: string): Trial {
    const retryAtMs = this.#clock.nowMs() + REFUSED_MS;
    return { kind: 'refused', fault: { reason, message, retryAtMs } };
  }
}

const TTL_MS = {
  admitted: ADMITTED_MS,
  refused: REFUSED_MS,
  undecided: UNDECIDED_MS,
} as const satisfies Record<Trial['kind'], number>;

/**
 * Source: Kubernetes `apiserver/pkg/admission/plugin/resourcequota/controller.go`, CheckRequest.
 */
const EXCEEDED = /requested: (?<requested>\S+), used: \S+, limited: (?<limited>\S+)/;

/**
 * Parses `pods=1,requests.cpu=500m`. All amounts get the same unit, since they are only compared.
 */
const amountsOf = (list: string): ReadonlyMap<string, number> =>
  new Map(
    list.split(',').map((entry) => {
      const [name = '', text = ''] = entry.split('=');
      return [name, parseQuantity(name, text) ?? Number.POSITIVE_INFINITY];
    }),
  );

/**
 * True if a ResourceQuota refusal shows that the Pod would exceed the quota even in an empty
 * namespace.
 */
function exceedsQuotaAlone(message: string): boolean {
  const { requested, limited } = EXCEEDED.exec(message)?.groups ?? {};
  if (requested === undefined || limited === undefined) return false;
  const limits = amountsOf(limited);
  return [...amountsOf(requested)].some(([name, amount]) => amount > (limits.get(name) ?? amount));
}
