import { z } from 'zod';
import { count, text, time } from './fields.ts';
import { type CelRule, kube } from './kubeMeta.ts';

export const DEFAULT_GANG_TIMEOUT_SECONDS = 300;
export const MAX_GANG_TIMEOUT_SECONDS = 86_400;
export const MAX_GANG_SIZE = 5000;

export const Gang = z
  .object({
    minCount: z
      .int()
      .min(1)
      .max(MAX_GANG_SIZE)
      .describe(
        'Number of instances that must run together. No instance starts until there is capacity for this many. Finished instances count.',
      ),
    topologyKey: z
      .string()
      .min(1)
      .max(317)
      .optional()
      .describe(
        'Attribute or node label, such as topology.kubernetes.io/zone. All instances run on nodes that have the same value of it.',
      ),
    timeoutSeconds: z
      .int()
      .min(1)
      .max(MAX_GANG_TIMEOUT_SECONDS)
      .optional()
      .meta(
        kube({
          description:
            'How long fewer than minCount instances may run. After that, all instances are stopped, and the gang waits again.',
          default: DEFAULT_GANG_TIMEOUT_SECONDS,
        }),
      ),
  })
  .describe('Runs at least minCount instances together, or none.');

export const GangStatus = z
  .object({
    incompleteSince: time(
      'Since when the gang has tasks, but fewer than spec.gang.minCount members that run or have finished.',
    ).optional(),
    stopping: z
      .enum(['TimedOut', 'Preempted'])
      .optional()
      .describe('Why all tasks of the gang are being stopped. Absent once they have ended.'),
    timeouts: count('Consecutive timeouts. Each one doubles the back-off.').optional(),
    retryAt: time('When the back-off after a timeout ends.').optional(),
    message: text(1024, 'Cause of the latest stop.').optional(),
  })
  .describe('Set while the gang is incomplete, and from a stop until it is complete again.');

const gangRule = (rule: string, message: string, fieldPath = '.gang'): CelRule => ({
  rule: `!has(self.gang) || ${rule}`,
  message,
  fieldPath,
});

const sharedRules = [
  gangRule(
    'self.instances == 0 || self.gang.minCount <= self.instances',
    'must not be above instances, as the gang could never start; lower minCount or raise instances',
    '.gang.minCount',
  ),
  gangRule(
    "!has(self.tier) || self.tier != 'revocable'",
    'cannot be combined with tier revocable, as nodes revoke tasks one by one; use tier preemptible',
  ),
  gangRule(
    '!has(self.perAgent) || !self.perAgent',
    'cannot be combined with perAgent, whose instances come and go with the nodes; remove one of them',
  ),
];

export const adhocGangRules: readonly CelRule[] = [
  ...sharedRules,
  gangRule(
    '!has(self.parallelism) || self.gang.minCount <= self.parallelism',
    'must not be above parallelism, as the gang could never start; lower minCount or raise parallelism',
    '.gang.minCount',
  ),
];

export const serviceGangRules: readonly CelRule[] = [
  ...sharedRules,
  gangRule(
    '!has(self.volumeClaimTemplates) || size(self.volumeClaimTemplates) == 0',
    'cannot be combined with volumeClaimTemplates, as each instance is then placed with its own volumes; remove one of them',
  ),
];
