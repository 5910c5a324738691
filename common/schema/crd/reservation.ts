import { z } from 'zod';
import { quantityRule, RequestedQuantity, ResourceAmounts, reservedAmounts } from './amounts.ts';
import { bornUnobserved, StatusBase } from './common.ts';
import {
  count,
  labels,
  objectName,
  patterned,
  RolePathField,
  roleIsImmutable,
  seconds,
  text,
  time,
} from './fields.ts';
import { kube } from './kubeMeta.ts';

/**
 * Disk of a reservation that has been made a persistent volume. Source: Mesos
 * `docs/persistent-volume.md`.
 */
const VolumeSpec = z
  .object({
    id: patterned(
      {
        maxLength: 255,
        pattern: /^[^/\\]+$/,
        must: 'must be a persistence id: text without slashes and backslashes',
      },
      'Persistence id, unique among the volumes of the role on the node.',
    ),
    principal: text(253, 'Principal that created the volume.').optional(),
    containerPath: text(4096, 'Default path of the volume in tasks.'),
    shared: z
      .boolean()
      .optional()
      .describe('If true, several tasks may use the volume concurrently.'),
    from: z
      .array(
        z
          .object({
            reservation: objectName(
              'Reservation that provides part of the disk space of the volume.',
            ),
            disk: RequestedQuantity.describe('Amount of disk taken from that reservation.'),
          })
          .meta(kube({ rules: [quantityRule('disk')] })),
      )
      .min(1)
      .max(64)
      .meta(
        kube({
          description: 'Reservations that the disk is taken from and returned to.',
          list: 'atomic',
        }),
      ),
  })
  .meta(
    kube({
      description:
        'Set for a persistent volume: its data stay on the node until the volume is destroyed.',
    }),
  );

export const ReservationSpec = z
  .object({
    role: RolePathField.meta(
      kube({
        description:
          'Role for which the resources are reserved. Its sub-roles are also offered these resources.',
        rules: [
          ...roleIsImmutable(
            'role',
            'create another Reservation for the other role and delete this one',
          ),
          {
            rule: "self != '*'",
            message: 'may not be *; the default role stands for unreserved resources',
          },
        ],
      }),
    ),
    resources: reservedAmounts('Resources to reserve on each node.'),
    agent: objectName('The node to reserve on.').optional(),
    selector: labels(16, 'Attributes that select the nodes to reserve on.').optional(),
    count: z
      .int()
      .min(1)
      .max(10000)
      .optional()
      .describe('Number of selected nodes to reserve on; 1 when left out.'),
    labels: labels(16, 'Labels that frameworks see on the reserved resources.').optional(),
    principal: text(
      253,
      'Principal that may release the reservation, besides administrators.',
    ).optional(),
    ttlSeconds: seconds(
      1,
      31_536_000,
      'Time after which the reservation expires; never when left out.',
    ).optional(),
    parent: objectName(
      "Reservation from which this one takes a part, for a sub-role of that reservation's role.",
    ).optional(),
    volume: VolumeSpec.optional(),
  })
  .meta(
    kube({
      description: 'The resources, role and nodes of the reservation.',
      rules: [
        {
          rule: 'has(self.agent) != has(self.selector)',
          message: 'must have exactly one of agent and selector',
        },
        {
          rule: 'has(self.selector) || !has(self.count)',
          message: 'may be set only together with selector',
          fieldPath: '.count',
        },
        {
          rule: "!has(self.volume) || (has(self.agent) && self.resources.all(k, k == 'disk'))",
          message: 'requires agent to be set, and resources to contain only disk',
          fieldPath: '.volume',
        },
        {
          rule: 'has(self.volume) == has(oldSelf.volume) && (!has(self.volume) || (self.volume.id == oldSelf.volume.id && self.agent == oldSelf.agent))',
          message: 'cannot be replaced by another volume; destroy it and create the other',
          fieldPath: '.volume',
        },
      ],
    }),
  );

export const ReservationStatus = StatusBase.extend({
  agents: z
    .array(text(253, 'Name of a node.'))
    .max(10000)
    .optional()
    .meta(kube({ description: 'Nodes the reservation is bound on.', list: 'atomic' })),
  suspended: z
    .array(text(253, 'Name of a node.'))
    .max(10000)
    .optional()
    .meta(
      kube({
        description:
          'Bound nodes that are unschedulable, or that were unschedulable and whose reserved resources have not fully returned, for lack of quota.',
        list: 'atomic',
      }),
    ),
  missing: z
    .array(
      z.object({
        name: text(253, 'Name of the node.'),
        since: time('When the node disappeared.'),
        substitute: text(253, 'Node that has the reservation in its place.').optional(),
      }),
    )
    .max(1000)
    .optional()
    .meta(
      kube({
        description:
          'Bound nodes that have disappeared. Each gets the reservation back if it returns within ten minutes.',
        list: 'atomic',
      }),
    ),
  resources: ResourceAmounts.optional().describe(
    'Amounts bound on each node. If a change to the spec does not fit, these amounts differ from the spec and the Ready condition gives the reason.',
  ),
  wanted: count('Number of nodes that the reservation should be bound on.').optional(),
  boundCount: count('Number of nodes that the reservation is bound on.').optional(),
  allocated: ResourceAmounts.optional().describe('Part of the reserved resources that tasks hold.'),
  expiresAt: time('When the reservation expires.').optional(),
});

export const Reservation = z
  .object({ spec: ReservationSpec, status: bornUnobserved(ReservationStatus) })
  .describe('Reserves resources on chosen nodes for a role, whether or not the role uses them.');
