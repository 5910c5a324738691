import { BoundedMap } from '../../../common/model/boundedMap.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { formatResources } from '../../../common/schema/quantity.ts';
import { type Controller, watch } from '../runtime/controller.ts';
import { cacheKey } from '../runtime/objectIndex.ts';
import { type RecordTools, withRecords } from '../scheduler/records/preemptionRecords.ts';
import { recordLoss } from '../scheduler/records/recordLoss.ts';
import type { Preemption } from '../scheduler/workload.ts';
import { admittedAsOf } from '../tasks/admittedAs.ts';
import { chargedTaskOf, type TaskView } from '../tasks/taskView.ts';
import { givesWay } from './rules/needs.ts';
import { isSchedulersVictim } from './rules/nominations.ts';

/** A Pod that kube-scheduler has preempted, for a Pod that is not known yet. */
interface Sighting {
  readonly victim: Pod;
  /** The admitted guests of a higher Pod priority that had no node when the victim was chosen. */
  readonly suspects: readonly Pod[];
  readonly untilMs: number;
}

const RULE = 'KubeSchedulerPriority';
/** kube-scheduler may nominate the preemptor after it has marked the victims. */
const NOMINATION_MS = 10_000;
const MAX_SIGHTINGS = 1_000;

/**
 * Records the Pods that kube-scheduler preempts for an admitted guest. It does so by PriorityClass,
 * if the guest's room is taken between its admission and its binding.
 */
export function createSchedulerVictimRecorder(tools: RecordTools): Controller {
  const { world, clock } = tools;
  const sightings = new BoundedMap<string, Sighting>(MAX_SIGHTINGS);
  const noteSighting = (victim: Pod): readonly string[] => {
    // A guest that was admitted without a node is meant to displace an expendable Pod.
    const isExpendable = givesWay(victim) || chargedTaskOf(victim) === undefined;
    const suspects = world.pods
      .byIndex('unboundGuest', 'admitted')
      .filter((pod) => !(isExpendable && admittedAsOf(pod)?.unplaced))
      .filter(({ spec }) => (spec.priority ?? 0) > (victim.spec.priority ?? 0));
    if (suspects.length === 0) return [];
    const key = cacheKey(victim.metadata);
    sightings.set(key, { victim, suspects, untilMs: clock.nowMs() + NOMINATION_MS });
    return [key];
  };
  return {
    name: 'schedulerVictim',
    concurrency: 1,
    watches: [
      watch(world.pods, (event) =>
        event.kind === 'modified' &&
        isSchedulersVictim(event.object) &&
        !isSchedulersVictim(event.previous)
          ? noteSighting(event.object)
          : [],
      ),
    ],
    async reconcile(key) {
      const { victim, suspects = [], untilMs = 0 } = sightings.get(key) ?? {};
      // The preemptor is the suspect that Mezzo now charges on the victim's node.
      const preemptor = suspects
        .flatMap((pod) => chargedTaskOf(world.pods.get(pod.metadata) ?? pod) ?? [])
        .find(({ agent }) => agent === victim?.spec.nodeName);
      if (victim && preemptor) await record(tools, preemptor, victim);
      else if (clock.nowMs() < untilMs) return { kind: 'requeueAfter', delayMs: 1_000 };
      sightings.delete(key);
      return { kind: 'awaitChange' };
    },
  };
}

/** Writes the preemption into the status of both workloads, and reports it in events. */
async function record(tools: RecordTools, preemptor: TaskView, victim: Pod): Promise<void> {
  const { jobKey: by = '', agent, instance, resources } = preemptor;
  const { uid = '' } = victim.metadata;
  const pod = cacheKey(victim.metadata);
  const task = chargedTaskOf(victim);
  const id = `kube-scheduler.${uid}`;
  const at = isoTime(tools.clock.nowMs());
  const message = `kube-scheduler preempted ${pod} on ${agent} for ${preemptor.key}, which had no capacity after its admission; a PriorityClass with preemptionPolicy Never prevents this`;
  if (task) {
    const cause = { code: 'KubeScheduler' } as const;
    await recordLoss(tools, { task, record: { id, by, rule: RULE, cause, at, message } });
    const job = task.pod.guest ? undefined : tools.workloads.get(task.jobKey ?? '')?.object;
    const subject = job ? `instance ${task.instance}` : `Pod ${victim.metadata.name}`;
    const note = `${subject} on ${task.agent} was preempted by kube-scheduler for ${preemptor.key}`;
    tools.recorder.event(job ?? victim, 'Warning', 'TaskPreempted', note);
  }
  const completed: Preemption = {
    id,
    phase: 'Completed',
    preemptor: by,
    instance,
    rule: RULE,
    agent,
    victims: [{ pod, uid, job: task?.jobKey ?? `Pod/${pod}`, role: task?.role ?? '' }],
    resources: formatResources(resources),
    graceDeadline: at,
    startedAt: at,
    finishedAt: at,
    message,
  };
  const workload = tools.workloads.get(by);
  await workload?.saveRecords({
    preemptions: withRecords(workload.records.preemptions, [completed]),
  });
  tools.recorder.event(preemptor.pod, 'Warning', 'KubeSchedulerPreempted', message);
  tools.metrics.kubeSchedulerPreemption();
}
