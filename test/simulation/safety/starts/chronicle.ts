import { LABEL } from '../../../../common/model/labels.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { type AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { objectOf } from '../../model/observed/restScene.ts';
import { hasFinished } from '../../model/observed/scene.ts';
import { STEPS } from '../../pipelines/drawStory.ts';
import { pronounce } from '../../swarm/judges/judge.ts';
import type { Run } from '../../swarm/run.ts';

/** Records from the writes of Pods what each job has run, and judges each new task by that. */
export class Chronicle {
  readonly #run: Run;
  /** The numbers of the finished instances of each job. */
  readonly #finished = new Map<string, Set<string>>();

  constructor(run: Run) {
    this.#run = run;
    run.stage.api.onCommit(({ ref, change }) => {
      const pod = change.object as Pod;
      const { [LABEL.job]: job, [LABEL.instance]: instance = '' } = pod.metadata.labels ?? {};
      if (ref.plural !== PODS.plural || job === undefined) return;
      // The final pipeline has its own oracles, which know retries and clean-ups.
      if (STEPS.includes(job.split('-')[0] ?? '')) return;
      if (change.type === 'added') this.#judgeLaunch(pod, job, instance);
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
    return objectOf(this.#run.stage.facts, { name })?.spec;
  }

  #judgeLaunch({ metadata: { name: subject, labels } }: Pod, job: string, instance: string): void {
    const run = this.#run;
    const { facts } = run.stage;
    if (this.#specOf(job)?.after) {
      const fault =
        this.awaitedParents(job).length > 0 && 'a child starts before its parent has finished';
      pronounce(run, 'children', 'parents', { subject, fault });
    }
    if (this.#finished.has(job)) {
      const fault = this.#finished.get(job)?.has(instance) && 'a finished instance runs again';
      pronounce(run, 'finished instances', 'finished', { subject, fault });
    }
    if (labels?.['app']?.startsWith('cron')) {
      const runs = facts.live.filter(
        (other) => other.pod.metadata.labels?.['app'] === labels['app'] && !facts.isLost(other),
      );
      pronounce(run, 'runs of CronJobs', 'cron', {
        subject,
        fault: runs.length > 1 && 'two runs of a CronJob overlap',
      });
    }
  }
}
