import { z } from 'zod';
import { agentAmounts, ResourceAmounts } from './amounts.ts';
import { Fetch } from './fetch.ts';
import { count, labels, objectName, patterned, seconds, text, time } from './fields.ts';
import { imageReference } from './image.ts';
import { type CelRule, kube } from './kubeMeta.ts';
import { Processes, processRules, Runner } from './processes.ts';
import { PullSecrets, TaskEnv, TaskEnvFrom, TaskVolumes } from './taskInputs.ts';
import { WaitCauses } from './waitCauses.ts';

/** Shapes that several kinds share. Field names are API: renaming one is a breaking change. */

export const Tier = z
  .enum(['production', 'preemptible', 'revocable'])
  .describe(
    'What a task can be evicted for. A production task may preempt tasks of the other tiers. A preemptible task may be preempted. A revocable task runs on CPU that other Pods have requested but leave idle, and is evicted first.',
  );

export const Condition = z.object({
  type: text(316, 'What the condition is about, such as Ready.'),
  status: z.enum(['True', 'False', 'Unknown']).describe('Whether the condition holds.'),
  observedGeneration: count('Generation of the object that this condition is based on.').optional(),
  lastTransitionTime: time('When the status last changed.'),
  reason: z.string().min(1).max(1024).describe('Machine-readable reason, in CamelCase.'),
  message: text(32768, 'Human-readable explanation, with advice on what to do.'),
});

export const StatusBase = z.object({
  observedGeneration: z
    .int()
    .min(-1)
    .max(Number.MAX_SAFE_INTEGER)
    .optional()
    .describe(
      'Generation of the spec that this status describes; -1 until the operator has seen the object.',
    ),
  conditions: z
    .array(Condition)
    .max(32)
    .optional()
    .meta(
      kube({
        description: 'Current conditions, one per type.',
        list: { keys: ['type'] },
      }),
    ),
});

/**
 * Wraps a status schema so that it defaults to `observedGeneration: -1`. This keeps tools from
 * treating a new object as already reconciled.
 */
export const bornUnobserved = <T extends z.ZodType>(status: T) =>
  status.optional().meta(
    kube({
      description: 'Observed state. Only the operator writes it.',
      default: { observedGeneration: -1 },
    }),
  );

export const TaskPort = z.object({
  name: patterned(
    {
      maxLength: 15,
      pattern: /^([0-9]+-?)*[a-z]([-a-z0-9]*[a-z0-9])?$/,
      must: 'must be lower-case letters, digits and -, with at least one letter, such as http',
    },
    'Name by which health checks and discovery refer to the port.',
  ),
  containerPort: z.int().min(1).max(65535).describe('Port the program listens on.'),
});

const portName = z.string().min(1).max(15).describe('Name of one of the ports of the template.');

export const HealthCheck = z
  .object({
    http: z
      .object({
        path: patterned(
          { maxLength: 1024, pattern: /^\/\S*$/, must: 'must start with / and contain no spaces' },
          'HTTP path to request.',
        ),
        port: portName,
      })
      .optional()
      .describe('Healthy while GET answers with a status from 200 to 399.'),
    tcp: z
      .object({ port: portName })
      .optional()
      .describe('Healthy while the port accepts connections.'),
    command: z
      .array(text(4096, 'The program, or one argument.'))
      .min(1)
      .max(64)
      .optional()
      .meta(
        kube({
          description: 'Healthy while the command, run in the container, exits with 0.',
          list: 'atomic',
        }),
      ),
    initialDelaySeconds: seconds(0, 86400, 'Time between the start and the first check.')
      .optional()
      .meta(kube({ default: 15 })),
    startupSeconds: seconds(
      0,
      86400,
      'Time after initialDelaySeconds in which failed checks do not count. The first success ends it. Until then, checks are at most 5 seconds apart.',
    ).optional(),
    intervalSeconds: seconds(1, 3600, 'Time between two checks.')
      .optional()
      .meta(kube({ default: 10 })),
    timeoutSeconds: seconds(
      1,
      600,
      'Timeout of one check. A check that times out counts as failed.',
    )
      .optional()
      .meta(kube({ default: 1 })),
    maxConsecutiveFailures: z
      .int()
      .min(0)
      .max(100)
      .optional()
      .meta(
        kube({
          description: 'Consecutive failures that are tolerated; the next one kills the task.',
          default: 0,
        }),
      ),
  })
  .meta(
    kube({
      description: 'Health check of a running task.',
      rules: [
        {
          rule: '[has(self.http), has(self.tcp), has(self.command)].filter(x, x).size() == 1',
          message: 'must have exactly one of http, tcp and command',
        },
      ],
    }),
  );

/**
 * Returns a CEL rule that requires a health check to refer to a declared port by name. Allowing a
 * port number would require an extra port besides the named ports.
 */
const healthPortRule = (check: 'http' | 'tcp'): CelRule => ({
  rule:
    `!has(self.health) || !has(self.health.${check}) || ` +
    `(has(self.ports) && self.ports.exists(p, p.name == self.health.${check}.port))`,
  message: 'must be the name of one of the ports of the template',
  fieldPath: `.health.${check}.port`,
});

const words = (description: string) =>
  z
    .array(text(32768, 'One argument, passed on unchanged.'))
    .max(256)
    .optional()
    .meta(kube({ description, list: 'atomic' }));

/** The program and resources of one task, as a single container. */
export const TaskTemplate = z
  .object({
    image: imageReference('Container image.'),
    command: words("Program and first arguments; the image's entry point when left out."),
    args: words('Arguments after the command.'),
    processes: Processes,
    runner: Runner,
    fetch: Fetch,
    env: TaskEnv,
    envFrom: TaskEnvFrom,
    ports: z
      .array(TaskPort)
      .max(64)
      .optional()
      .meta(kube({ description: 'Ports the program listens on.', list: { keys: ['name'] } })),
    resources: agentAmounts('Resources of one task, used as both its requests and its limits.'),
    borrowsMemory: z
      .boolean()
      .optional()
      .describe(
        'If true, a revocable task also runs on oversubscribed memory. That memory counts only against the quota limit of the revocable tier. The task starts only on nodes that oversubscribe memory, and has 2 seconds to end if its node runs short of memory.',
      ),
    labels: labels(32, 'Labels of the Pods of the job.').optional(),
    health: HealthCheck.optional(),
    volumes: TaskVolumes,
    fsGroup: z
      .int()
      .min(0)
      .max(2_147_483_647)
      .optional()
      .describe(
        'Group that gets access to the files in the volumes. If omitted, the group ownership of the files is not changed.',
      ),
    serviceAccountName: objectName(
      'Service account the Pods run as; its token is not mounted.',
    ).optional(),
    runAsUser: z
      .int()
      .min(1)
      .max(2_147_483_647)
      .optional()
      .describe('Numeric user the program runs as, never root; 65534 (nobody) when left out.'),
    imagePullPolicy: z
      .enum(['Always', 'IfNotPresent', 'Never'])
      .optional()
      .meta(kube({ description: 'When the node fetches the image.', default: 'IfNotPresent' })),
    imagePullSecrets: PullSecrets,
    killGraceSeconds: seconds(0, 3600, 'Time between SIGTERM and SIGKILL when a task is stopped.')
      .optional()
      .meta(kube({ default: 30 })),
  })
  .meta(
    kube({
      description: 'What one task runs and needs.',
      rules: [
        healthPortRule('http'),
        healthPortRule('tcp'),
        ...processRules,
        {
          rule: "!has(self.labels) || !self.labels.exists(k, k.startsWith('mezzo.dev/'))",
          message: 'mezzo.dev labels are set by Mezzo; choose another prefix',
          fieldPath: '.labels',
        },
      ],
    }),
  );

/** A hard placement rule on agents. */
export const Constraint = z
  .object({
    attribute: z
      .string()
      .min(1)
      .max(317)
      .describe(
        'Node label or attribute of the Agent, such as topology.kubernetes.io/zone. The attribute hostname is the name of the node.',
      ),
    operator: z
      .enum(['In', 'NotIn', 'Exists', 'DoesNotExist', 'MaxPerValue'])
      .describe(
        'In and NotIn compare the attribute with values. MaxPerValue places at most limit instances for each value of the attribute.',
      ),
    values: z
      .array(text(253, 'One value of the attribute.'))
      .max(64)
      .optional()
      .meta(kube({ description: 'Values for In and NotIn.', list: 'set' })),
    limit: z
      .int()
      .min(1)
      .max(10000)
      .optional()
      .describe(
        'For MaxPerValue: maximum number of instances of the job on nodes with the same attribute value.',
      ),
  })
  .meta(
    kube({
      description: 'A rule that a node must meet to run an instance.',
      rules: [
        {
          rule: "!(self.operator in ['In', 'NotIn']) || (has(self.values) && self.values.size() > 0)",
          message: 'values must name at least one value when operator is In or NotIn',
        },
        {
          rule: "self.operator in ['In', 'NotIn'] || !has(self.values) || self.values.size() == 0",
          message: 'values may be set only when operator is In or NotIn',
        },
        {
          rule: "(self.operator == 'MaxPerValue') == has(self.limit)",
          message: 'limit must be set when operator is MaxPerValue, and only then',
        },
      ],
    }),
  );

/** The constraints of a job. */
export const Constraints = z
  .array(Constraint)
  .max(32)
  .optional()
  .meta(kube({ description: 'Rules on where instances may run; all must hold.', list: 'atomic' }));

/** Details of failed tasks, which remain after their Pods are deleted. */
export const RecentFailures = z
  .array(
    z.object({
      pod: text(253, 'Pod of the task.'),
      agent: text(253, 'Node it ran on.'),
      at: time('When it ended.'),
      reason: text(253, 'The reason in CamelCase.'),
      message: text(1024, 'Human-readable cause of the failure.'),
      lastWords: text(
        1024,
        'The end of the termination message of the task, or the end of its log if it wrote no such message.',
      ).optional(),
    }),
  )
  .max(5)
  .optional()
  .meta(kube({ description: 'The most recently failed tasks, newest first.', list: 'atomic' }));

export const PendingExplanation = z
  .object({
    instances: count('Number of pending instances.'),
    since: time('When the longest-pending instance began to wait.').optional(),
    position: count(
      "Position of the job in its role's queue, from 1. A position above 10 is rounded up to 100, 1000 and so on.",
    ).optional(),
    summary: text(2048, 'Why the instances are pending, and what to do about it.'),
    causes: WaitCauses.optional(),
    heldBack: z
      .array(
        z.object({
          check: text(64, 'Check that failed.'),
          cause: text(
            64,
            'What occupies the missing resources, if running tasks are not the cause: ForeignPods, ReservedForRole:ROLE, HeldForThisJob, HeldForOtherJob or StuckTerminating.',
          ).optional(),
          agents: count('Number of nodes that failed this check.'),
          nearestAgent: text(253, 'Node with the smallest shortfall.').optional(),
          shortfall: ResourceAmounts.optional().describe('Resources that this node lacks.'),
        }),
      )
      .max(16)
      .optional()
      .meta(
        kube({
          description:
            'Nodes that cannot run an instance, grouped by the first check that failed and its cause.',
          list: 'atomic',
        }),
      ),
  })
  .describe('Why instances are not running yet.');
