import { z } from 'zod';
import { ResourceAmounts } from './amounts.ts';
import { bornUnobserved, StatusBase } from './common.ts';
import { count, text, time } from './fields.ts';
import { HardwareInventory } from './hardwareInventory.ts';
import { kube } from './kubeMeta.ts';

export const DEFAULT_REVOCABLE_CPU_PERCENT = 60;

const Overcommit = z.object({
  enabled: z
    .boolean()
    .optional()
    .meta(
      kube({
        description: 'If true, CPU that no Pod uses is lent to revocable tasks.',
        default: true,
      }),
    ),
  maxRevocableCpuPercent: z
    .int()
    .min(0)
    .max(100)
    .optional()
    .meta(
      kube({
        description: "Maximum CPU to lend, as a percentage of the agent's capacity.",
        default: DEFAULT_REVOCABLE_CPU_PERCENT,
      }),
    ),
  revocableMemory: z
    .boolean()
    .optional()
    .meta(
      kube({
        description:
          'If true, memory is lent too, provided that the node agent is allowed to lend it (chart value agent.actuator.lendMemory).',
        default: false,
      }),
    ),
});

export const AgentSpec = z
  .object({
    mode: z
      .enum(['Shared', 'Dedicated'])
      .optional()
      .meta(
        kube({
          description:
            'Dedicated: only tasks and daemons are expected on the node, and the Dedicated condition reports any other Pod. Shared: any Pod may run on the node.',
          default: 'Shared',
        }),
      ),
    freeze: z
      .boolean()
      .optional()
      .meta(
        kube({
          description: 'If true, this agent is not offered. Its tasks keep running.',
          default: false,
        }),
      ),
    attributes: z
      .record(z.string().max(317), z.string().max(253).describe('Value of the attribute.'))
      .optional()
      .meta(
        kube({
          description: 'Attributes for constraints, besides the labels of the node.',
          maxProperties: 64,
        }),
      ),
    overcommit: Overcommit.optional().meta(
      kube({ description: 'How much idle capacity may be lent to revocable tasks.', default: {} }),
    ),
  })
  .describe('How Mezzo treats the node.');

export const MAX_DEVICE_PAUSES = 16;

export const AgentStatus = StatusBase.extend({
  hardware: HardwareInventory.optional(),
  pool: text(127, 'Name of the pool of the agent. Absent in the pool default.').optional(),
  capacity: ResourceAmounts.optional().describe(
    'Resources that Mezzo may offer: the allocatable resources of the node minus status.foreign, the requests of lost tasks, and idle devices that are paused.',
  ),
  foreign: ResourceAmounts.optional().describe('Requests of Pods that are not tasks.'),
  allocated: ResourceAmounts.optional().describe('Resources allocated to tasks.'),
  offered: ResourceAmounts.optional().describe('Resources in outstanding offers.'),
  revocable: z
    .object({
      cpuMillis: count('Milli-CPUs that may be lent.'),
      memoryBytes: z.int().min(0).max(Number.MAX_SAFE_INTEGER).describe('Bytes that may be lent.'),
      observedAt: time('When this was estimated; an estimate older than 2 minutes counts as 0.'),
      limitedBy: text(
        32,
        'The factor that limits or prevents CPU lending. The Lending condition has the details.',
      ).optional(),
      limitsBorrowers: z
        .boolean()
        .optional()
        .describe(
          'True while the actuator of the node can limit the CPU of any borrower. Otherwise the node takes only BestEffort borrowers.',
        ),
    })
    .optional()
    .describe('Unused capacity, as the node agent estimates it.'),
  revocablePublished: ResourceAmounts.optional().describe(
    'Revocable capacity published on the node: the larger of the estimate and the amount that tasks have already borrowed.',
  ),
  cpuRises: z
    .string()
    .max(1024)
    .optional()
    .describe(
      'How much CPU usage rose between samples. The node agent continues from these values after a restart.',
    ),
  memoryRises: z
    .string()
    .max(1024)
    .optional()
    .describe(
      'How far the memory usage of Pods rose above their previous peak, as observed by the node agent. Set only where memory may be lent.',
    ),
  devicePauses: z
    .array(
      z.object({
        resource: text(317, 'Name of the device resource.'),
        count: count('Pauses in a row.'),
        until: time('When the node gets the next task with this resource, as a trial.'),
      }),
    )
    .max(MAX_DEVICE_PAUSES)
    .optional()
    .meta(
      kube({
        description:
          'Devices whose Pods the kubelet rejects. The DevicesReady condition has the details.',
        list: 'atomic',
      }),
    ),
  agentHeartbeat: time('When the node agent last reported.').optional(),
  tasks: count('Live tasks on the agent.').optional(),
});

export const Agent = z
  .object({ spec: AgentSpec.optional(), status: bornUnobserved(AgentStatus) })
  .describe('A node managed by Mezzo. The Agent has the same name as the node.');
