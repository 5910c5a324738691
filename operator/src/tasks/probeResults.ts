import { type Clock, within } from '../../../common/ports/clock.ts';
import { isKubeError, type KubeApi, type KubeObject } from '../../../common/ports/kubeApi.ts';
import { EVENTS } from '../../../common/schema/kubeKinds.ts';
import { ExpiringCache } from '../../../common/system/expiringCache.ts';
import type { TaskView } from './taskView.ts';
import { type FailingProbe, failingProbeOf } from './whyUnready.ts';

interface ProbeEvent extends KubeObject {
  readonly note?: string;
  readonly regarding?: { readonly uid?: string; readonly fieldPath?: string };
  readonly deprecatedLastTimestamp?: string | null;
}

/** The kubelet's last result of each failing probe, by `resultKey`. */
type Results = ReadonlyMap<string, string>;

/** The probe results that are known for a job's tasks. */
export interface ProbeReport {
  readonly results: Results;
  /** When a probe will have failed for long enough to read its result. */
  readonly dueAtMs?: number;
}

/** Most probes pass within this time, so ordinary starts cost no read. */
const PATIENCE_MS = 10_000;
const CACHED_MS = 30_000;
/** A job does not wait longer for the events, which only add detail to a message. */
const MAX_WAIT_MS = 1_000;
const MAX_NAMESPACES = 200;
const MAX_EVENTS = 500;
const MAX_RESULT_LENGTH = 200;

const NONE: Results = new Map();

/**
 * Reads why probes fail. The kubelet reports that only in events, which are not watched. All jobs
 * of a namespace share one read, because the API server scans the whole namespace for any selector.
 */
export class ProbeResults {
  readonly #kube: Pick<KubeApi, 'list'>;
  readonly #clock: Clock;
  readonly #reads: ExpiringCache<Promise<Results>>;

  constructor(kube: Pick<KubeApi, 'list'>, clock: Clock) {
    this.#kube = kube;
    this.#clock = clock;
    this.#reads = new ExpiringCache(clock, MAX_NAMESPACES);
  }

  /** Returns no results if the events cannot be read. */
  async of(namespace: string, tasks: readonly TaskView[]): Promise<ProbeReport> {
    let dueAtMs = Number.POSITIVE_INFINITY;
    for (const task of tasks)
      dueAtMs = Math.min(dueAtMs, (probeOf(task)?.sinceMs ?? dueAtMs) + PATIENCE_MS);
    if (dueAtMs > this.#clock.nowMs())
      return { results: NONE, ...(Number.isFinite(dueAtMs) ? { dueAtMs } : {}) };
    const cached = this.#reads.get(namespace);
    const read = cached ?? this.#read(namespace);
    if (cached === undefined) this.#reads.set(namespace, read, CACHED_MS);
    return { results: (await within(this.#clock, MAX_WAIT_MS, read)) ?? NONE };
  }

  async #read(namespace: string): Promise<Results> {
    const options = { namespace, fieldSelector: 'reason=Unhealthy', limit: MAX_EVENTS };
    try {
      return resultsIn((await this.#kube.list<ProbeEvent>(EVENTS, options)).items);
    } catch (error) {
      if (!isKubeError(error)) throw error;
      return NONE;
    }
  }
}

const probeOf = ({ pod, state }: TaskView): FailingProbe | undefined =>
  state.state === 'STARTING' ? failingProbeOf(pod) : undefined;

/** Source: Kubernetes `pkg/kubelet/prober/prober.go`. */
const FAILURE = /^(?<probe>Readiness|Startup) probe (?:failed|errored[^:]*):(?<result>.*)$/s;

const resultKey = (podUid = '', container = '', field = ''): string =>
  `${podUid}/${container}/${field}`;

function resultsIn(events: readonly ProbeEvent[]): Results {
  const results = new Map<string, string>();
  const seenAt = (event: ProbeEvent): number =>
    Date.parse(event.deprecatedLastTimestamp ?? '') || 0;
  for (const { note = '', regarding } of events.toSorted((a, b) => seenAt(a) - seenAt(b))) {
    const { probe, result = '' } = FAILURE.exec(note)?.groups ?? {};
    const container = /\{(.+)\}/.exec(regarding?.fieldPath ?? '')?.[1];
    const text = result.trim().replaceAll(/\s+/g, ' ').slice(0, MAX_RESULT_LENGTH);
    if (probe === undefined || text === '') continue;
    results.set(resultKey(regarding?.uid, container, `${probe.toLowerCase()}Probe`), text);
  }
  return results;
}

/** Adds the last result of a task's failing probe to the message of its state. */
export function withProbeResult(task: TaskView, report: ProbeReport | undefined): TaskView {
  const probe = report === undefined || report.results.size === 0 ? undefined : probeOf(task);
  const result =
    probe &&
    report?.results.get(resultKey(task.pod.metadata.uid, probe.container.name, probe.field));
  if (result === undefined) return task;
  const message = `${task.state.message}, last probe result: \`${result}\``;
  return { ...task, state: { ...task.state, message } };
}
