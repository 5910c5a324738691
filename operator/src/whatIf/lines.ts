import type { PendingTask, TaskGroup } from '../../../common/model/job.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { Line, Subject } from './types.ts';

/** Maximum number of instances of one workload to evaluate. Each is compared with every agent. */
export const MAX_EVALUATED_INSTANCES = 100;
/** The maximum for a gang, whose answer depends on its last member. */
export const MAX_EVALUATED_MEMBERS = 500;

interface OwnedTask {
  readonly task: PendingTask;
  readonly subject: Subject;
}

/** Divides the tasks of a job or PodSet into lines. A gang that has yet to start is one line. */
export function linesOf(pending: readonly OwnedTask[], together: number): Line[] {
  const parts =
    together > 0
      ? [pending]
      : [...Map.groupBy(pending, ({ subject }) => subject).values()].flatMap((own) => [
          ...Map.groupBy(own, ({ task }) => task.group).values(),
        ]);
  return parts.flatMap(([first, ...rest]): Line[] => {
    if (first === undefined) return [];
    return [
      {
        tasks: [first.task, ...rest.map(({ task }) => task)],
        subjects: [first.subject, ...rest.map(({ subject }) => subject)],
        together,
      },
    ];
  });
}

/** Returns the group that gives a line its role and rank. */
export const headOf = ({ tasks: [first] }: Line): TaskGroup => first.group;

export const claimNamesOf = ({ volumes = [] }: Pod['spec']): string[] =>
  volumes.flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
