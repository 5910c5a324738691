import { z } from 'zod';
import { bornUnobserved, StatusBase } from './common.ts';
import { count, givenTime, labels, objectName, seconds, text } from './fields.ts';
import { kube } from './kubeMeta.ts';

export const MaintenanceWindowSpec = z
  .object({
    agents: z
      .array(objectName('Name of a node.'))
      .min(1)
      .max(1000)
      .optional()
      .meta(kube({ description: 'Nodes that the window applies to.', list: 'set' })),
    selector: labels(16, 'Attributes that select the nodes that the window applies to.').optional(),
    start: givenTime('When the window opens.'),
    durationSeconds: seconds(1, 31_536_000, 'How long the window stays open.'),
    mode: z
      .enum(['Freeze', 'Drain'])
      .optional()
      .meta(
        kube({
          description:
            'Freeze starts no new tasks on the nodes. Drain also moves their tasks to other nodes.',
          default: 'Drain',
        }),
      ),
    slaPolicy: z
      .enum(['Honour', 'Ignore'])
      .optional()
      .meta(
        kube({
          description:
            'Honour: until the deadline, a ready instance is not moved if its ServiceJob would fall below spec.sla.minAvailable. ' +
            'Ignore: all tasks are moved.',
          default: 'Honour',
        }),
      ),
    concurrency: z
      .int()
      .min(1)
      .max(10000)
      .optional()
      .meta(kube({ description: 'Maximum number of nodes drained at the same time.', default: 1 })),
    deadlineSeconds: seconds(
      1,
      31_536_000,
      'Time from the start of the window until slaPolicy is treated as Ignore. If omitted, there is no deadline.',
    ).optional(),
  })
  .meta(
    kube({
      description: 'The nodes, time and mode of the maintenance.',
      rules: [
        {
          rule: 'has(self.agents) != has(self.selector)',
          message: 'must have exactly one of agents and selector',
        },
      ],
    }),
  );

export const MaintenanceWindowStatus = StatusBase.extend({
  phase: z
    .enum(['Scheduled', 'Active', 'Done'])
    .optional()
    .describe('Whether the window is upcoming, open or finished.'),
  agents: z
    .array(
      z.object({
        name: text(253, 'Name of the node.'),
        state: z
          .enum(['Waiting', 'Frozen', 'Draining', 'Drained', 'Released'])
          .describe('Progress of the node.'),
        tasksLeft: count('Tasks that remain on the node.'),
        otherPods: count(
          'Pods that remain on the node because a drain does not move them. It leaves out the Pods of DaemonSets, and is absent if there are none.',
        ).optional(),
        answers: z
          .object({
            accepted: count('Frameworks that agreed to vacate the node.'),
            declined: count('Frameworks that declined to vacate the node.'),
            unknown: count('Frameworks that have not answered.'),
          })
          .optional()
          .describe('Responses of frameworks to the inverse offers for the node.'),
      }),
    )
    .max(1000)
    .optional()
    .meta(kube({ description: 'Progress, one entry per node.', list: 'atomic' })),
});

export const MaintenanceWindow = z
  .object({ spec: MaintenanceWindowSpec, status: bornUnobserved(MaintenanceWindowStatus) })
  .describe('A planned time in which nodes take no new tasks, or are drained.');
