import type { KubeObject } from '../../common/ports/kubeApi.ts';

export const ORACLES = {
  instance: 'never two live Pods for one instance',
  capacity: 'never above the capacity of a node',
  quota: 'never above the limit of a role',
  successor: 'no update stops an instance whose successor gets no room',
  victim: 'no task is evicted without need',
  order: 'workloads that are unblocked together start by priority',
  foreign: 'Pods that are neither tasks nor guests are never touched',
  finished: 'a finished instance never runs again',
  unfinished: 'nothing counts as finished that was stopped half-way',
  lifecycle: 'no task is seen to take a way its lifecycle does not know',
  parents: 'a job starts when its parents have finished, and a clean-up follows each attempt',
  cron: 'at most one run per cron target',
  needless: 'no healthy, wanted Pod is killed',
  lease: 'nothing is written without a valid lease',
  convergence: 'everything converges when the faults stop',
  finalizers: 'finalizers finish',
  crash: 'the operator never crashes, and logs no unexpected error',
  harness: 'no judge and no fake throws',
  recount: 'what the operator keeps up to date by differences equals a recount',
  determinism: 'a seed has one history',
  waiting: 'no task waits that has free room or a legal preemption',
  placement: 'no task or Reservation gets an agent that a rule or a guarantee forbids',
  preemption: 'every preemption is needed, and its preemptor gets the room',
  reason: 'the reason given for a waiting task is true',
  notices: 'a receiver is notified of each preempted task once',
  outcome: 'the last thing asked for runs, or the job says truly why not',
  availability: 'never fewer ready instances than promised',
  ports: 'every port of a ready instance is served',
  status: 'the status of a job, and what a framework is told, match the Pods',
  loops: 'preemptions go down in rank, and end while demand is fixed',
  reclaim: 'only borrowed room is taken back, and only room that can come back is lent',
  due: 'an instance starts in time if room is free, owed to it or gathered for it',
  essential: 'a team gives up what it can spare, and keeps what it needs',
  hopeless: 'an instance that cannot run delays no other, and holds nothing',
  gangs: 'a gang runs no instance or at least minCount',
  moves: 'only a movable task moves, at no cost to its service, and for a task that then starts',
  pools: 'a task starts in the first of its pools that has room, and a gang in one pool',
  shares: 'each role gets its share of each pool, and its status shows that share',
  bursts: 'only work that is larger than its share gets a burst, and no fair share ends it',
  holds: 'every hold has an owner and an end, and survives a restart',
  release: 'a guest is released once, to a node, and only when no other gate is left',
  untouched: 'a guest gets no finalizer, and keeps what its author wrote',
  eviction: 'a guest is stopped only by eviction, and never while it waits',
  protected:
    'counted Pods, system Pods, protected databases and Pods without a controller are never evicted',
  explained: 'every waiting guest has an event that says why, and the event is true',
} as const;
export type Oracle = keyof typeof ORACLES;

export interface Violation {
  readonly oracle: Oracle;
  readonly atMs: number;
  readonly message: string;
  /** If set, a run of many seeds groups its failures by this text. */
  readonly kind?: string;
}

export function cronTargetOf({ metadata }: KubeObject): string | undefined {
  const owner = metadata.ownerReferences?.find(({ kind }) => kind === 'CronJob');
  if (owner === undefined) return undefined;
  const at = metadata.annotations?.['mezzo.dev/scheduled-at'];
  return at === undefined ? undefined : `${owner.uid}@${at}`;
}
