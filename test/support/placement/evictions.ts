import { agentId, frameworkId, offerId, rolePath } from '../../../common/model/ids.ts';
import type { DisruptionBudget } from '../../../common/schema/kubeObjects.ts';
import type { RescindableOffer } from '../../../operator/src/placement/preemption/forecast.ts';
import type { Draft } from '../../../operator/src/placement/preemption/spareVictims.ts';
import type { Standing } from '../../../operator/src/placement/preemption/taskIndex.ts';
import type { TaskView } from '../../../operator/src/tasks/taskView.ts';
import { type GuestShape, guestPod } from '../guestPod.ts';
import { roleWith, type TaskSetting } from '../preemptionState.ts';
import { cpuTask } from './smallCluster.ts';

/** `preemptionState` reads a task's standing from the task itself. */
export type Setting = TaskSetting & Partial<Omit<Standing, 'role'>>;

export const task = (name: string, cpus: number, agent = 'A', more: Setting = {}): TaskView =>
  cpuTask(name, cpus, agent, more);

/** Tasks of one job, with its name and a number. */
export const several = (
  job: string,
  count: number,
  cpus: number,
  agent = 'A',
  more: Setting = {},
) => Array.from({ length: count }, (_, at) => task(`${job}${at}`, cpus, agent, { job, ...more }));

/** Makes a task a guest. By default it belongs to a Job, and so is spare. */
export function asGuest(own: TaskView, guest: GuestShape['guest'] = {}, owner = 'Job'): TaskView {
  const shape = { owner: `${owner}/${own.jobUid}`, labels: { app: `${own.jobUid}` }, guest };
  const pod = guestPod(own.key, 'ready', { ...shape, spec: { nodeName: own.agent } });
  return { ...own, jobKey: `PodSet/apps/${own.jobUid}`, pod };
}

export const FIXED = { tier: 'production' } as const;

export const limited = (role: string, cpus: number) =>
  roleWith(role, { limits: { cpus: cpus * 1000 } });

export const guaranteed = (role: string, cpus: number) =>
  roleWith(role, { guarantees: { cpus: cpus * 1000 } });

/** A budget for the tasks of one job. */
export const budgetOf = (app: string, disruptionsAllowed: number): DisruptionBudget => ({
  metadata: { name: app, namespace: 'apps' },
  spec: { selector: { matchLabels: { app } } },
  status: { disruptionsAllowed },
});

export const offerOf = (id: string, cpus: number, agent = 'A', role = 'x'): RescindableOffer => ({
  id: offerId(id),
  agent: agentId(agent),
  framework: frameworkId('spark'),
  role: rolePath(role),
  resources: { cpus: cpus * 1000 },
  revocable: {},
  kind: 'offer',
});

/** What a cluster sees if these agents have a GPU, and others have none. */
export const gpusOn = (...agents: string[]) => {
  const scarce = new Map(agents.map((agent) => [agent, ['gpus']]));
  return { scarceDevices: () => scarce };
};

/** What a cluster sees if the waiting job has failed so often on each agent. */
export const failuresOn = (counts: Readonly<Record<string, number>>) => ({
  failuresOf: () => new Map(Object.entries(counts)),
});

export const keysOf = (tasks: Iterable<TaskView>): string =>
  Array.from(tasks, ({ key }) => key).join(' ');

export const idsOf = (agents: Iterable<{ readonly id: string }>): string =>
  Array.from(agents, ({ id }) => id).join('');

/** Writes drafts as `A: x y, B:`, with the agent and the victims of each. */
export const linesOf = (drafts: readonly Draft[]): string =>
  drafts
    .map(({ placed, victims }) =>
      [`${placed.agent.id}:`, ...victims.map(({ key }) => key).toSorted()].join(' '),
    )
    .join(', ');
