import * as mesosCall from '../../../common/schema/mesos/call.ts';
import * as executorPod from '../../../operator/src/mesos/frameworks/executor/executorPod.ts';
import * as executorPresence from '../../../operator/src/mesos/frameworks/executor/executorPresence.ts';
import * as killPolicy from '../../../operator/src/mesos/frameworks/pod/killPolicy.ts';
import * as openRoles from '../../../operator/src/mesos/frameworks/registration/openRoles.ts';
import * as refusalReports from '../../../operator/src/mesos/frameworks/status/refusalReports.ts';
import * as offerBackOffs from '../../../operator/src/offers/offerBackOffs.ts';
import * as offerTypes from '../../../operator/src/offers/types.ts';
import * as withheldOffers from '../../../operator/src/offers/withheldOffers.ts';
import * as frameworkDemand from '../../../operator/src/scheduler/frameworks/frameworkDemand.ts';
import * as heldOffers from '../../../operator/src/scheduler/frameworks/heldOffers.ts';
import * as evictionWarnings from '../../../operator/src/scheduler/passes/frameworks/evictionWarnings.ts';
import { SECOND_MS } from './spelledTime.ts';

/** The section of `fixedTimes.ts` on frameworks. */
export const FRAMEWORK_TIMES = {
  title: 'Frameworks',
  introduction:
    'See [offers](../concepts/offers.md), [the scheduler API](mesos-api.md#the-scheduler-api) and [the executor API](mesos-api.md#the-executor-api).',
  rows: [
    [
      mesosCall.DEFAULT_REFUSE_SECONDS * SECOND_MS,
      'How long declined resources are not offered to the same framework again, unless it sets `refuse_seconds`.',
    ],
    [
      offerTypes.ANSWER_WAIT_MS,
      'How long other work waits for the answer to an offer before it may take the offered resources.',
    ],
    [
      offerBackOffs.MAX_BACK_OFF_MS,
      'The longest back-off of a framework that lets its offers expire.',
    ],
    [
      withheldOffers.QUIET_MS,
      'A framework in that back-off gets offers only if nobody else has wanted resources for this long.',
    ],
    [
      openRoles.OUTGROWN_MS,
      "After a task did not fit in a framework's allowance, the framework gets no offers for that allowance for this long.",
    ],
    [
      refusalReports.REPORT_INTERVAL_MS,
      "The shortest time between two events `TaskRefused`, or log lines, about a framework's tasks that are refused with one reason.",
    ],
    [frameworkDemand.REQUEST_MS, 'A `REQUEST` expires after this time.'],
    [
      heldOffers.PATIENCE_MS,
      'How long capacity stays reserved for a framework that is disconnected or does not answer.',
    ],
    [
      evictionWarnings.WARNING_MS,
      "The time between the warning and the eviction when a framework's task is reclaimed.",
    ],
    [
      killPolicy.DEFAULT_GRACE_SECONDS * SECOND_MS,
      'The grace period of a task without a `kill_policy`.',
    ],
    [executorPresence.FIRST_LIMIT_MS, 'How long a custom executor may take to subscribe.'],
    [
      executorPresence.RETURN_LIMIT_MS,
      'How long a custom executor may take to subscribe again after it lost its connection.',
    ],
    [
      executorPod.SHUTDOWN_GRACE_SECONDS * SECOND_MS,
      'The default time that a custom executor gets to shut down.',
    ],
  ],
} as const;
