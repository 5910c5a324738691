import { LABEL } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { AdhocJobObject } from '../../../common/schema/mezzoKinds.ts';
import { isTerminal } from '../podFacts.ts';
import { type Graph, ROOT } from './drawStory.ts';

/** Moments are counted in recorded writes, because several writes may have the same time. */
interface Task {
  readonly began: number;
  ended: number;
  hasSucceeded: boolean;
}

/** An AdhocJob of the pipeline, also after its deletion. */
export interface Run {
  readonly name: string;
  readonly step: string;
  readonly round: Round;
  readonly created: number;
  readonly createdAt: string;
  /** The jobs in its `spec.after`. */
  readonly parents: readonly string[];
  readonly tasks: Task[];
  readonly requests: ('stop' | 'delete' | 'retry' | 'succeed')[];
  /** The moment of the last request. */
  requested: number;
  /** True if the operator created the run while its CronJob was suspended. */
  readonly isSuspended: boolean;
}

export interface Round {
  /** The step with which the round began. */
  readonly first: string;
  readonly began: number;
  /** The time that its tasks are told. Plain AdhocJobs have none. */
  readonly time: string | undefined;
  readonly runs: Map<string, Run>;
}

/** Records the runs of a pipeline and their tasks. It reads no status of a job. */
export class RunBook {
  readonly graph: Graph;
  readonly runs = new Map<string, Run>();
  readonly rounds = new Map<string, Round>();
  readonly suspended = new Set<string>();
  /** The steps with `collisionPolicy: Allow`. */
  readonly overlapping = new Set<string>();
  readonly #tasks = new Map<string | undefined, Task>();
  #moment = 0;

  constructor(graph: Graph) {
    this.graph = graph;
  }

  addJob({ metadata, spec }: AdhocJobObject): void {
    const { name, labels, annotations = {}, creationTimestamp: createdAt = '' } = metadata;
    const cron = labels?.[LABEL.cronJob];
    const step = cron ?? name;
    if (!(step in this.graph) || this.runs.has(name)) return;
    const created = ++this.#moment;
    const scheduled = annotations['mezzo.dev/scheduled-at'];
    const key =
      cron === undefined
        ? ''
        : (scheduled ?? annotations['mezzo.dev/origin']?.split('/')[1] ?? name);
    const round = this.rounds.get(key) ?? {
      first: cron ?? ROOT,
      began: created,
      time: cron && (scheduled ?? createdAt),
      runs: new Map(),
    };
    const isSuspended = this.suspended.has(step) && step !== round.first;
    const run = {
      name,
      step,
      round,
      created,
      createdAt,
      parents: (spec.after ?? []).map(({ job }) => job),
      tasks: [],
      requests: [],
      requested: 0,
      isSuspended,
    };
    this.rounds.set(key, round);
    round.runs.set(step, run);
    this.runs.set(name, run);
  }

  /** Returns the Pod's run, if it belongs to the pipeline. */
  notePod(pod: Pod, isGone: boolean): Run | undefined {
    const { uid, labels } = pod.metadata;
    const run = this.runs.get(labels?.[LABEL.job] ?? '');
    if (run === undefined) return undefined;
    const task = this.#tasks.get(uid) ?? {
      began: ++this.#moment,
      ended: Infinity,
      hasSucceeded: false,
    };
    if (!this.#tasks.has(uid)) run.tasks.push(task);
    this.#tasks.set(uid, task);
    if (task.ended === Infinity && (isGone || isTerminal(pod))) {
      task.ended = ++this.#moment;
      task.hasSucceeded = hasSucceededByItself(pod);
    }
    return run;
  }

  noteRequest(run: Run, request: Run['requests'][number]): void {
    run.requests.push(request);
    run.requested = ++this.#moment;
  }

  ancestors(step: string): readonly string[] {
    return (this.graph[step] ?? []).flatMap((parent) => [parent, ...this.ancestors(parent)]);
  }

  /** True if the step has a run in the round, sooner or later. */
  reaches({ first }: Round, step: string): boolean {
    return step === first || this.ancestors(step).includes(first);
  }
}

export const isLive = (run: Run | undefined): boolean =>
  run?.tasks.some(({ ended }) => ended === Infinity) === true;

/** A task that is deleted may exit with 0 too. One that a deadline stops has the phase Failed. */
const hasSucceededByItself = ({ metadata, status }: Pod): boolean =>
  status?.phase === 'Succeeded' && metadata.deletionTimestamp === undefined;
