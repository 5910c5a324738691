import { z } from 'zod';
import { PARAMETERS_NAME, STAGE_PREFIX } from '../../model/stages/names.ts';
import { bornUnobserved, StatusBase } from './common.ts';
import { count, givenTime, patterned, RolePathField, text } from './fields.ts';
import { kube } from './kubeMeta.ts';

/** Maximum length of the lists in the status. */
export const MAX_STATUS_NAMES = 100;

const label = (what: string, description: string) =>
  patterned(
    {
      maxLength: 63,
      pattern: /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/,
      must: `must be the name of a ${what}: lower-case letters, digits and dashes`,
    },
    description,
  );

const StageSpec = z
  .object({
    base: label(
      'Stage',
      'Stage whose Services and parameters this one uses, unless it has its own.',
    ).optional(),
    owner: text(
      512,
      'If set, Mezzo creates the namespace, lets this user edit it, and deletes it with the stage. If omitted, the namespace must exist, and is never deleted.',
    )
      .min(1)
      .optional(),
    role: RolePathField.optional().describe(
      'Role to which the copied jobs are charged. If Mezzo creates the namespace, its other Pods are charged to this role too.',
    ),
    defaultRole: RolePathField.optional().describe(
      'Role that the mezzo command and the console propose for stages with this base. Defaults to role.',
    ),
    expiresAt: givenTime(
      'When the stage is deleted, with everything that was created for it. Never, if omitted.',
    ).optional(),
    parameters: z
      .record(z.string().max(253), text(2048, 'Value of the parameter.'))
      .optional()
      .meta(
        kube({
          description: `Values for the ConfigMap ${PARAMETERS_NAME}. They replace the base's values of the same name. Do not put secrets here.`,
          maxProperties: 64,
          rules: [
            {
              rule: "self.all(k, k.size() <= 253 && k.matches('^[A-Za-z0-9_][-A-Za-z0-9_.]*$'))",
              message: 'names must be letters, digits, _ . and -, not starting with . or -',
            },
          ],
        }),
      ),
    overrides: z
      .array(label('Service', 'Name of a Service or a ServiceJob.'))
      .max(1000)
      .optional()
      .meta(
        kube({
          description:
            'Service names that must never resolve to the base. The stage is not ready until it has a Service or a ServiceJob of each name. Existing jobs need no entry.',
          list: 'set',
        }),
      ),
  })
  .meta(
    kube({
      description: 'Base, owner, parameters and expiry.',
      rules: [
        {
          rule: 'has(self.owner) == has(oldSelf.owner) && (!has(self.owner) || self.owner == oldSelf.owner)',
          message: 'may not be changed; create another stage',
          fieldPath: '.owner',
        },
        {
          rule: '!has(self.owner) || has(self.role)',
          message: 'must name the role that pays when owner is set',
          fieldPath: '.role',
        },
      ],
    }),
  );

const names = (description: string) =>
  z
    .array(text(63, 'A name.'))
    .max(MAX_STATUS_NAMES)
    .optional()
    .meta(kube({ description, list: 'atomic' }));

const StageStatus = StatusBase.extend({
  provisioned: z
    .boolean()
    .optional()
    .describe('True once the namespace is set up, so that jobs can be created in it.'),
  services: count('Number of ServiceJobs in the namespace.').optional(),
  aliases: count('Number of Services that are aliases of a Service in a base.').optional(),
  overridden: names(
    `The first ${MAX_STATUS_NAMES} names of the stage's ServiceJobs, and of other Services that replace one of the base. Empty without a base.`,
  ),
  dependants: names(`The first ${MAX_STATUS_NAMES} stages that have this stage as their base.`),
});

export const Stage = z.object({ spec: StageSpec, status: bornUnobserved(StageStatus) }).meta(
  kube({
    description:
      'A preview environment. The namespace of the same name runs its own version of some services, and uses all other services of a base environment.',
    rules: [
      {
        rule: "self.metadata.name.size() <= 63 && !self.metadata.name.contains('.')",
        message:
          'metadata.name must be the name of a namespace: at most 63 characters, and no dots',
      },
      {
        rule: `!has(self.spec.owner) || self.metadata.name.startsWith('${STAGE_PREFIX}')`,
        message: `metadata.name must start with ${STAGE_PREFIX} when spec.owner is set, because Mezzo creates no other namespaces`,
      },
      {
        rule: '!has(self.spec.base) || self.spec.base != self.metadata.name',
        message: 'must name another stage',
        fieldPath: '.spec.base',
      },
      {
        rule:
          '!has(self.spec.owner) || !has(oldSelf.status) || !has(oldSelf.status.provisioned) || !oldSelf.status.provisioned || ' +
          '!has(self.spec.role) || !has(oldSelf.spec.role) || self.spec.role == oldSelf.spec.role',
        message: 'may not be changed after Mezzo has created the namespace; create another stage',
        fieldPath: '.spec.role',
      },
    ],
  }),
);
