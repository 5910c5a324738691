import type { BacklogObstacle, WorkloadCause } from '../../model/causes/waitCause.ts';
import { isoTime } from '../../model/timestamps.ts';
import { countOf } from '../phrases.ts';
import type { Wording } from '../wording.ts';
import type { Context } from './context.ts';

const AWAITED: Record<BacklogObstacle, string> = {
  agents: 'a node that suits them',
  limit: 'quota under a limit',
  room: 'free capacity',
  rule: 'a node where they conflict with no other Pod',
  guarantee: 'capacity that the quotas let them use',
};

export const WORKLOAD_WORDING: Wording<WorkloadCause, Context> = {
  Fault: ({ message }) => message,
  Blocked: ({ message }) => message,
  Note: ({ message }) => message,
  BackingOff: () => 'backing off after failed or short-lived runs',
  NextTry: ({ untilMs }) => `next try at ${isoTime(untilMs)}`,
  SidecarsStopping: () => 'the other containers of the ended task are being stopped',
  PodBeingDeleted: () => 'the Pod of the ended task is being deleted',
  EarlierTaskOnNode: () => 'an earlier task there was refused or is still ending',
  Parallelism: ({ count }) => `spec.parallelism lets ${count} run at once`,
  BehindBacklog: ({ count, awaited }) =>
    `at least ${count} equal jobs of its namespace are ahead of it, and wait for ${awaited.map((obstacle) => AWAITED[obstacle]).join(', or for ')}; the oldest of them has the details`,
  AwaitsOffer: () =>
    'there is capacity for such a task, which starts when the framework accepts an offer',
  OfferPassedOver: ({ answerMs }) =>
    `the framework did not use a fitting offer within ${answerMs / 1000} s, so other work may rescind its offers: accept the next one in time, or remove the tasks from the REQUEST`,
  FrameworkHasNoTier: () =>
    'tasks of lower tiers could free capacity, but the Framework has no spec.tier: set it to production to preempt them',
  FreedInBatches: ({ count }) =>
    `capacity is freed for ${countOf(count, 'task')} at a time, and for more as the framework launches them`,
};
