import { LABEL } from '../../../../common/model/labels.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  SERVICE_JOBS,
} from '../../../../common/schema/mezzoKinds.ts';
import { FakeApiServer } from '../../../support/fakeApiServer.ts';
import { NAMESPACE } from '../../jobs.ts';
import { STEPS } from '../../pipelines/drawStory.ts';
import { requestsOf } from '../../podFacts.ts';
import { hasFinished } from '../../sharing/scene.ts';
import type { Finding } from '../../untidy/finding.ts';

/** Records from the writes of Pods what each job has run, and judges each new task by that. */
export class Chronicle {
  readonly findings: Finding[] = [];
  /** The milli-CPUs of the task that each job has started last. */
  readonly lastCpus = new Map<string, number>();
  readonly #api: FakeApiServer;
  /** The numbers of the finished instances of each job. */
  readonly #finished = new Map<string, Set<string>>();

  constructor(api: FakeApiServer) {
    this.#api = api;
    api.onCommit(({ ref, change }) => {
      const pod = change.object as Pod;
      const { [LABEL.job]: job, [LABEL.instance]: instance = '' } = pod.metadata.labels ?? {};
      if (ref.plural !== PODS.plural || job === undefined) return;
      // The final pipeline has its own oracles, which know retries and clean-ups.
      if (STEPS.includes(job.split('-')[0] ?? '')) return;
      if (change.type === 'added') {
        this.#judgeLaunch(job, instance);
        this.lastCpus.set(job, requestsOf(pod).cpuMillis);
      }
      if (hasFinished(pod))
        this.#finished.set(job, (this.#finished.get(job) ?? new Set<string>()).add(instance));
    });
  }

  /** Returns the parents of the job that have an unfinished instance. */
  awaitedParents(job: string): readonly string[] {
    return (this.#specOf(job)?.after ?? [])
      .map((entry) => entry.job)
      .filter(
        (name) => (this.#finished.get(name)?.size ?? 0) < (this.#specOf(name)?.instances ?? 1),
      );
  }

  #specOf(name: string): AdhocJobObject['spec'] | undefined {
    const key = { name, namespace: NAMESPACE };
    const job = this.#api.peek(ADHOC_JOBS, key) ?? this.#api.peek(SERVICE_JOBS, key);
    return (job as AdhocJobObject | undefined)?.spec;
  }

  #judgeLaunch(job: string, instance: string): void {
    const parents = this.awaitedParents(job);
    if (parents.length > 0)
      this.findings.push({
        oracle: 'parents',
        kind: 'a child starts before its parent has finished',
        message: `${job} starts before ${parents.join(' and ')} finished`,
      });
    if (this.#finished.get(job)?.has(instance))
      this.findings.push({
        oracle: 'finished',
        kind: 'a finished instance runs again',
        message: `instance ${instance} of ${job} runs again`,
      });
  }
}
