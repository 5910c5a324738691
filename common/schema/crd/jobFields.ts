import { z } from 'zod';
import { MAX_PRIORITY } from '../../model/job.ts';
import { TaskTemplate, Tier } from './common.ts';
import { type CelRule, kube } from './kubeMeta.ts';
import { PodTemplate } from './podTemplate.ts';

/** Fields and rules that service jobs and ad-hoc jobs have in common. */

export const jobTier = Tier.optional().meta(kube({ default: 'preemptible' }));

export const instancePriority = z
  .int()
  .min(0)
  .max(MAX_PRIORITY)
  .optional()
  .meta(
    kube({
      description:
        'Priority within the role. Jobs with a higher priority are placed first and may preempt jobs with a lower priority.',
      default: 0,
    }),
  );

/** The two ways to define a job's instances: a short template or a full Pod template. */
export const templateFields = {
  template: TaskTemplate.optional(),
  podTemplate: PodTemplate.optional(),
};

const ONE_TEMPLATE =
  'must have either template (the short form) or podTemplate (any Pod, as in a Deployment)';

export const hasOneTemplate = [
  (spec: { readonly template?: unknown; readonly podTemplate?: unknown }): boolean =>
    (spec.template === undefined) !== (spec.podTemplate === undefined),
  ONE_TEMPLATE,
] as const;

/**
 * CEL rules on `spec`: it has exactly one template, and a revocable `template` may request only
 * CPU and memory.
 */
export const templateRules: readonly CelRule[] = [
  {
    rule: 'has(self.template) != has(self.podTemplate)',
    message: ONE_TEMPLATE,
  },
  {
    rule:
      "!has(self.tier) || self.tier != 'revocable' || !has(self.template) || " +
      "'cpus' in self.template.resources",
    message: 'must name cpus when tier is revocable',
    fieldPath: '.template.resources',
  },
  {
    rule:
      "!has(self.tier) || self.tier != 'revocable' || !has(self.template) || " +
      "self.template.resources.all(k, k in ['cpus', 'mem'])",
    message: 'may name only cpus and mem when tier is revocable',
    fieldPath: '.template.resources',
  },
  {
    rule:
      '!has(self.template) || !has(self.template.borrowsMemory) || !self.template.borrowsMemory || ' +
      "(has(self.tier) && self.tier == 'revocable')",
    message: 'may be true only when tier is revocable; other tiers cannot use idle memory',
    fieldPath: '.template.borrowsMemory',
  },
];
