import type { ActivityEntry } from '../../../console/wire.ts';
import type { Random } from './random.ts';
import { MINUTE, type World } from './types.ts';

type Said = Pick<ActivityEntry, 'kind' | 'status' | 'message'> & {
  readonly subject: string;
  readonly job?: string;
  readonly object?: string;
  readonly pod?: string;
  readonly by?: string;
};

const CHECKOUT = 'ServiceJob/shop/checkout';
const STORY: readonly (readonly [minutesAgo: number, said: Said])[] = [
  [
    1.4,
    {
      kind: 'agent',
      status: 'AgentLost',
      subject: 'node-0272',
      object: 'Agent',
      message: 'its node has not answered for 40 s; its 13 tasks are replaced in 3 min 40 s',
    },
  ],
  [
    1.32,
    {
      kind: 'task',
      status: 'FAILED',
      subject: 'checkout-7c1f-131-4',
      pod: 'checkout-7c1f-131-4',
      job: CHECKOUT,
      message: 'exit 1: cannot reach payments:8443',
    },
  ],
  [
    8,
    {
      kind: 'preemption',
      status: 'TaskPreempted',
      subject: 'nightly-29967930',
      job: 'AdhocJob/data/nightly-29967930',
      message: '6 tasks made room for ServiceJob/shop/checkout: production before preemptible',
    },
  ],
  [
    8.1,
    {
      kind: 'preemption',
      status: 'PreemptionStarted',
      subject: 'checkout',
      job: CHECKOUT,
      message: 'checkout-7c1f-96-0 takes the place of 6 tasks of data/nightly-29967930',
    },
  ],
  [
    14,
    {
      kind: 'job',
      status: 'RolledBack',
      subject: 'landing',
      job: 'ServiceJob/shop/landing',
      message: '3 of 40 instances failed their health check; all run revision 8 again',
    },
  ],
  [
    21,
    {
      kind: 'job',
      status: 'UpdateStarted',
      subject: 'checkout',
      job: CHECKOUT,
      message: 'revision 14: “fix for #4411”',
    },
  ],
  [
    21.2,
    {
      kind: 'job',
      status: 'CHANGED',
      subject: 'checkout',
      object: 'ServiceJob',
      job: CHECKOUT,
      message: 'changed template: fix for #4411',
      by: 'ana@example.com',
    },
  ],
  [
    33,
    {
      kind: 'cluster',
      status: 'LimitExceeded',
      subject: 'eng-web',
      object: 'Quota',
      message: 'eng/web holds 1,198 of 1,200 cpus',
    },
  ],
  [
    47,
    {
      kind: 'cron',
      status: 'Scheduled',
      subject: 'nightly',
      job: 'CronJob/data/nightly',
      message: 'run nightly-29967930 has begun',
    },
  ],
];

function entryOf(world: World, minutesAgo: number, said: Said, id: number): ActivityEntry {
  const { kind, status, message, subject, job = '', object, pod, by } = said;
  return {
    id: `entry-${id}`,
    timestamp: new Date(world.madeMs - minutesAgo * MINUTE).toISOString(),
    kind,
    namespace: job.split('/')[1] ?? '',
    subject,
    job,
    role: world.jobs.get(job)?.role ?? '',
    status,
    message,
    details: { ...(object && { object }), ...(pod && { pod }), ...(by && { by }) },
  };
}

/** The entries of the last day: those of `STORY`, and random changes of tasks. */
export function makeEvents(world: World, random: Random): readonly ActivityEntry[] {
  const tasks = [...world.tasks.values()];
  if (tasks.length === 0) return [];
  const small = Array.from({ length: 420 }, (_, index) => {
    const task = random.pick(tasks);
    const state = random.pick(['RUNNING', 'RUNNING', 'RUNNING', 'STARTING', 'FAILED', 'KILLED']);
    const pod = task.task.split('/')[1] ?? '';
    return entryOf(
      world,
      4 + random.next() ** 2 * 1_400,
      {
        kind: 'task',
        status: state,
        subject: pod,
        pod,
        ...(task.job === undefined ? {} : { job: task.job }),
        message: state === 'FAILED' ? 'exit 137: memory limit' : '',
      },
      100 + index,
    );
  });
  const main = STORY.map(([minutesAgo, said], index) => entryOf(world, minutesAgo, said, index));
  return [...main, ...small].toSorted(
    (left, right) => Date.parse(right.timestamp) - Date.parse(left.timestamp),
  );
}
