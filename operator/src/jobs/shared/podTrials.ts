import { backOffMs } from '../../../../common/model/backOff.ts';
import type { JobFault, PriorityClasses } from '../../../../common/model/job.ts';
import { LABEL } from '../../../../common/model/labels.ts';
import type { Reason } from '../../../../common/model/reason.ts';
import { type Clock, within } from '../../../../common/ports/clock.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { parseQuantity } from '../../../../common/schema/quantity.ts';
import { ExpiringCache } from '../../../../common/system/expiringCache.ts';
import { withPriorityClass } from '../../offers/placedPod.ts';
import { DryRunCache, type DryRunKey } from '../../tasks/dryRunCache.ts';
import { type DryRun, dryRunPod } from '../../tasks/dryRunPod.ts';
import { POD_FAULTS } from '../../tasks/launchFailure.ts';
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
  readonly #options: PodTrialsOptions;
  readonly #cache: DryRunCache<Trial>;
  /** The number of consecutive `PodUnavailable` answers. */
  readonly #failures: ExpiringCache<number>;

  constructor(options: PodTrialsOptions) {
    const { clock, clusterPicksUser = false } = options;
    this.clusterPicksUser = clusterPicksUser;
    this.#options = options;
    this.#cache = new DryRunCache(clock, (trial) => freshMsOf(trial, clock.nowMs()));
    this.#failures = new ExpiringCache(clock, MAX_TRIALS);
  }

  /**
   * Returns the dry-run result for a template. `build` must return a Pod of the template that has
   * no node and an unused name.
   */
  async of(namespace: string, template: string, build: () => Pod, job = ''): Promise<Trial> {
    const key = { shape: `${namespace}/${template}`, owner: job };
    const known = this.#cache.fresh(key);
    if (known !== undefined) return known;
    const running = this.#cache.of(key, () => this.#try(build(), key));
    const lastAdmitted = this.#cache.lastAdmitted(key)?.pod;
    if (lastAdmitted === undefined) return await running;
    const trial = await within(this.#options.clock, MAX_RENEWAL_WAIT_MS, running);
    return trial ?? { kind: 'undecided', isSizeUnknown: false, lastAdmitted };
  }

  async #try(written: Pod, key: DryRunKey): Promise<Trial> {
    const { kube, clock, runner, priorityClasses } = this.#options;
    const pod = withPriorityClass(withRunnerImage(written, runner), priorityClasses);
    if (lacksRunnerImage(pod)) return refused('RunnerNotConfigured', NO_RUNNER, clock.nowMs());
    const answer = await dryRunPod(kube, pod);
    const series = `${key.shape}/${key.owner}`;
    const isUnavailable = answer.kind === 'failed' && answer.code === 'undecided';
    const failures = isUnavailable ? (this.#failures.get(series) ?? 0) + 1 : 0;
    if (isUnavailable) this.#failures.set(series, failures, ADMITTED_MS);
    else this.#failures.delete(series);
    const trial = decideTrial(pod, answer, { failures, nowMs: clock.nowMs() });
    const lastAdmitted = this.#cache.lastAdmitted(key)?.pod;
    return trial.kind === 'undecided' && lastAdmitted ? { ...trial, lastAdmitted } : trial;
  }
}

/** Says what the answer to a dry run of `pod` means for the job. */
function decideTrial(
  pod: Pod,
  answer: DryRun,
  { failures, nowMs }: { readonly failures: number; readonly nowMs: number },
): Trial {
  if (answer.kind === 'unsupported') return { kind: 'undecided', isSizeUnknown: true };
  const tier = pod.metadata.labels?.[LABEL.tier] === 'revocable' ? 'revocable' : undefined;
  if (answer.kind === 'admitted') {
    const { spec, status: { qosClass = BEST_EFFORT } = {} } = answer.pod;
    if (spec.schedulingGroup !== undefined) return refused('PodInvalid', NO_GROUPS, nowMs);
    const competes = tier === 'revocable' && qosClass !== BEST_EFFORT;
    return competes ? refused('PodNotBestEffort', NOT_BEST_EFFORT, nowMs) : answer;
  }
  const { code, failure } = answer;
  if (code === 'forbidden' || code === 'invalid' || code === 'badRequest')
    return refused(POD_FAULTS[failure.reason], podRefusal(failure.message, tier), nowMs);
  const isSizeUnknown = code === 'undecided';
  const isCertain = code === 'quotaExceeded' ? exceedsQuotaAlone(failure.message) : isSizeUnknown;
  if (!isCertain) return { kind: 'undecided', isSizeUnknown };
  const fault = {
    reason: POD_FAULTS[failure.reason],
    message: podRefusal(failure.message),
    retryAtMs: nowMs + (isSizeUnknown ? backOffMs(UNAVAILABLE, failures) : UNDECIDED_MS),
  };
  return { kind: 'undecided', isSizeUnknown, fault };
}

const refused = (reason: Reason, message: string, nowMs: number): Trial => ({
  kind: 'refused',
  fault: { reason, message, retryAtMs: nowMs + REFUSED_MS },
});

function freshMsOf(trial: Trial, nowMs: number): number {
  if (trial.kind === 'admitted') return ADMITTED_MS;
  return trial.fault?.retryAtMs === undefined ? UNDECIDED_MS : trial.fault.retryAtMs - nowMs;
}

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
