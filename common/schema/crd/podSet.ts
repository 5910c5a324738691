import { z } from 'zod';
import { AccumulationRecord, BurstRecord } from './accumulation.ts';
import { Allowance } from './allowance.ts';
import { ResourceAmounts } from './amounts.ts';
import { bornUnobserved, PendingExplanation, StatusBase, Tier } from './common.ts';
import { count, text, time } from './fields.ts';
import { kube } from './kubeMeta.ts';
import { RecentMoves } from './moves.ts';
import { Outbox } from './notifications.ts';
import { Preempted, Preemptions } from './preemptions.ts';

export const MAX_ALLOWANCES = 2000;

const OwnerAllowance = Allowance.pick({ tasks: true, resources: true, tier: true }).extend({
  owner: z
    .object({ kind: text(253, 'Kind of the owner.'), name: text(253, 'Name of the owner.') })
    .describe('Workload that has the allowance.'),
});

const PodSetSpec = z
  .object({
    owner: z
      .object({
        kind: text(
          253,
          'Kind of the owner, such as Deployment. Pod if the Pods have no controller.',
        ),
        name: text(253, 'Name of the owner; unowned if the Pods have no controller.'),
      })
      .describe('Workload that the Pods belong to.'),
    role: text(253, 'Role to which the Pods are charged.'),
    tier: Tier,
    priority: count('Priority of the Pods within the role.'),
    allowances: z
      .array(OwnerAllowance)
      .max(MAX_ALLOWANCES)
      .optional()
      .meta(
        kube({
          description:
            'Capacity that the workloads of the namespace may keep in the role, which has closed to the namespace. A PodSet with this field has no Pods.',
          list: 'atomic',
        }),
      ),
  })
  .describe(
    'What the Pods have in common. Mezzo reads these values from the Pods, so change them on the Pods.',
  );

export const MAX_STORED_SUCCESSORS = 100;

/** Kubernetes evicts no Pod that has two budgets, so further ones do not matter. */
export const MAX_STORED_BUDGETS = 2;

export const SuccessorRecord = z.object({
  pod: text(253, 'Name of the old Pod.'),
  uid: text(253, 'Uid of the old Pod.').optional(),
  instance: count(
    'Number that identifies the reserved capacity. In a StatefulSet it is the ordinal of the Pod.',
  ),
  part: text(253, 'Part of the old Pod in its gang.').optional(),
  revision: text(253, 'Revision of its owner that the old Pod ran.').optional(),
  ownerGroup: text(253, "API group of the old Pod's controller.").optional(),
  cause: text(32, 'How the old Pod left, such as update, eviction or drain.').optional(),
  quotaKeptSince: time(
    "Since when the old Pod's quota is kept. Absent if it may be taken.",
  ).optional(),
  agent: text(253, 'Node on which capacity is reserved.'),
  role: text(253, 'Role of the old Pod. Default: that of the PodSet.').optional(),
  tier: Tier.optional().describe('Tier of the old Pod. Default: that of the PodSet.'),
  resources: ResourceAmounts.describe('Resources of the old Pod.'),
  revocable: ResourceAmounts.describe('Revocable resources of the old Pod.'),
  evictable: z.boolean().optional().describe('Whether Mezzo was allowed to evict the old Pod.'),
  budgets: z
    .array(z.string().max(253))
    .max(MAX_STORED_BUDGETS)
    .optional()
    .meta(kube({ description: 'PodDisruptionBudgets that select the old Pod.', list: 'atomic' })),
});

const PodSetStatus = StatusBase.extend({
  pending: PendingExplanation.optional(),
  preemptions: Preemptions,
  preempted: Preempted,
  moves: RecentMoves,
  notices: Outbox.optional(),
  burst: BurstRecord.optional(),
  gathering: AccumulationRecord.optional().describe(
    'Capacity that is reserved for large Pods or a gang. Capacity for gang members that do not exist yet is released at the time in the Ready condition, regardless of until.',
  ),
  successors: z
    .array(SuccessorRecord)
    .max(MAX_STORED_SUCCESSORS)
    .optional()
    .meta(
      kube({
        description:
          'Capacity that is reserved for replacement Pods while the owner replaces old Pods.',
        list: 'atomic',
      }),
    ),
  drained: z
    .array(z.string().max(253))
    .max(MAX_STORED_SUCCESSORS)
    .optional()
    .meta(
      kube({
        description: 'Uids of the waiting Pods that a drain left without capacity.',
        list: 'atomic',
      }),
    ),
  gang: z
    .object({
      incompleteSince: time(
        'Since when some members of the gang have been admitted while others wait.',
      ),
    })
    .optional()
    .describe('Set while a gang is incomplete.'),
  stuck: z
    .object({
      message: text(1024, 'Member that was stuck last, with its node and its error.'),
      timeouts: count('Consecutive timeouts. Each one doubles the back-off.'),
      since: time('When the timeout began to run.').optional(),
      clearSince: time('Since when no needed member shows an error.').optional(),
      stoppedAt: time('When the gang timed out. Absent once its members have ended.').optional(),
      retryAt: time('When the back-off ends.').optional(),
      waitingUid: text(253, 'Uid of a waiting Pod whose deletion ends the back-off.').optional(),
    })
    .optional()
    .describe('Set when a required member of a gang is stuck with an error, until the gang runs.'),
});

export const PodSet = z
  .object({ spec: PodSetSpec, status: bornUnobserved(PodSetStatus) })
  .describe(
    'Records why the Pods of a Deployment, Job or other controller wait, and which of them were preempted. The operator creates a PodSet when there is something to record, and deletes it afterwards.',
  );
