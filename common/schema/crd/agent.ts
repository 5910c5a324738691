import { z } from 'zod';
import { ResourceAmounts } from './amounts.ts';
import { bornUnobserved, StatusBase } from './common.ts';
import { count, text, time } from './fields.ts';
import { HardwareInventory } from './hardwareInventory.ts';
import { kube } from './kubeMeta.ts';

/** With this much lent and no actuator, a busy owner just keeps 95 % of its CPU in `bench:lending`. */
export const DEFAULT_REVOCABLE_CPU_PERCENT = 55;

const Overcommit = z.object({
  enabled: z
    .boolean()
    .optional()
    .meta(
      kube({
        description:
          'If true, the node is oversubscribed: revocable tasks may use CPU that other Pods leave idle.',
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
        description: "Maximum CPU for revocable tasks, as a percentage of the node's capacity.",
        default: DEFAULT_REVOCABLE_CPU_PERCENT,
      }),
    ),
  revocableMemory: z
    .boolean()
    .optional()
    .meta(
      kube({
        description:
          'If true, memory is oversubscribed too. This also needs the chart value agent.actuator.lendMemory.',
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
          description: 'If true, Mezzo starts no new tasks on this node. Running tasks stay.',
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
      kube({
        description: 'How much idle capacity revocable tasks may use (oversubscription).',
        default: {},
      }),
    ),
  })
  .describe('How Mezzo treats the node.');

export const MAX_DEVICE_PAUSES = 16;

export const AgentStatus = StatusBase.extend({
  hardware: HardwareInventory.optional(),
  pool: text(127, 'Pool of the node. Absent if the node is in the pool named default.').optional(),
  capacity: ResourceAmounts.optional().describe(
    "Resources that Mezzo may allocate: the node's allocatable resources minus status.foreign, the requests of lost tasks, and idle quarantined devices.",
  ),
  foreign: ResourceAmounts.optional().describe('Requests of Pods that are not tasks.'),
  allocated: ResourceAmounts.optional().describe('Resources allocated to tasks.'),
  offered: ResourceAmounts.optional().describe('Resources in outstanding offers.'),
  revocable: z
    .object({
      cpuMillis: count('Idle milli-CPUs. spec.overcommit limits how many of them are offered.'),
      memoryBytes: z
        .int()
        .min(0)
        .max(Number.MAX_SAFE_INTEGER)
        .describe('Bytes of memory that revocable tasks may use.'),
      observedAt: time('When this was estimated; an estimate older than 2 minutes counts as 0.'),
      limitedBy: text(
        32,
        'What limits or prevents the oversubscription of CPU. The Lending condition has the details.',
      ).optional(),
      limitsBorrowers: z
        .boolean()
        .optional()
        .describe(
          "True while the node's actuator can throttle revocable Pods. Otherwise Mezzo's own revocable tasks start there with a CPU limit of the idle CPU that they request.",
        ),
    })
    .optional()
    .describe(
      'Unused capacity, as the node agent estimates it. The operator derives revocablePublished and the condition Lending from it a moment later.',
    ),
  revocablePublished: ResourceAmounts.optional().describe(
    'Revocable capacity published on the node: the estimate, or the amount that revocable tasks already hold if that is larger.',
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
      'How far the memory usage of Pods rose above their previous peak, as observed by the node agent. Set only where memory is oversubscribed.',
    ),
  devicePauses: z
    .array(
      z.object({
        resource: text(317, 'Name of the device resource.'),
        count: count('Number of consecutive quarantines.'),
        until: time(
          'When the quarantine ends, and Mezzo tries the next task with this resource on the node.',
        ),
      }),
    )
    .max(MAX_DEVICE_PAUSES)
    .optional()
    .meta(
      kube({
        description:
          'Devices that are quarantined because the kubelet rejects their Pods. The DevicesReady condition has the details.',
        list: 'atomic',
      }),
    ),
  agentHeartbeat: time('When the node agent last reported.').optional(),
  tasks: count('Live tasks on the node.').optional(),
});

export const Agent = z
  .object({ spec: AgentSpec.optional(), status: bornUnobserved(AgentStatus) })
  .describe("Mezzo's settings and status for one node. The Agent has the same name as the node.");
