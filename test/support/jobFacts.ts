import { rolePath } from '../../common/model/ids.ts';
import { jobKeyOf } from '../../common/model/job.ts';
import type { ServiceJobFacts } from '../../operator/src/jobs/service/types.ts';
import type { JobFacts } from '../../operator/src/jobs/shared/types.ts';
import { taskViewOf } from '../../operator/src/tasks/taskView.ts';
import { type TaskShape, taskPod } from './operatorWorld.ts';

/** The current time in tests: half an hour after the Pods of `taskPod` were created. */
export const NOW_MS = Date.UTC(2026, 0, 1, 0, 30);

/** Builds the facts for the job `shop` with these tasks, as `gatherJob` would. */
export function factsOf<Spec extends object, Status extends object>(
  spec: Spec,
  status: Status,
  tasks: readonly TaskShape[],
  more: Partial<JobFacts<Spec, Status>> = {},
): JobFacts<Spec, Status> {
  const kind = more.kind ?? 'ServiceJob';
  const key = jobKeyOf(kind, 'apps', 'shop');
  return {
    kind,
    key,
    namespace: 'apps',
    name: 'shop',
    uid: 'uid-shop',
    uidHash: 'abcde',
    generation: 3,
    stopping: false,
    spec,
    status,
    group: {
      jobKey: key,
      jobUid: 'uid-shop',
      role: rolePath('web'),
      tier: 'preemptible',
      priority: 0,
      resources: { cpus: 1000 },
      revocable: {},
      constraints: [],
    },
    templateHash: 'hash-1',
    tasks: tasks.map((shape) => taskViewOf(taskPod({ kind, ...shape }))),
    fault: undefined,
    rejection: undefined,
    pendingReport: undefined,
    pendingSinceMs: NOW_MS - 90_000,
    nowMs: NOW_MS,
    retentionMs: 120_000,
    coming: [],
    previousLeaderWritesUntilMs: undefined,
    ...more,
  };
}

/** Like `factsOf`, but for a ServiceJob in a cluster that has room for every update. */
export const serviceFactsOf = (
  spec: ServiceJobFacts['spec'],
  status: ServiceJobFacts['status'],
  tasks: readonly TaskShape[],
  more: Partial<ServiceJobFacts> = {},
): ServiceJobFacts => ({
  ...factsOf(spec, status, tasks),
  drainingAgents: new Set(),
  isAgentDown: () => false,
  attributesOf: (hostname) => ({ hostname }),
  replaceable: ({ candidates, count }) => ({ tasks: candidates.slice(0, count) }),
  queuedForMs: () => 90_000,
  readinessOf: ({ readySinceMs, createdAtMs }) => ({
    sinceMs: readySinceMs ?? createdAtMs,
    hasPassed: false,
    lapses: 0,
  }),
  ...more,
});
