import { z } from 'zod';
import { quantityPasses, quantityRule, RequestedQuantity } from './amounts.ts';
import { celString, objectName, patterned, text } from './fields.ts';
import { type CelRule, kube } from './kubeMeta.ts';

/** A task's environment variables and volumes, in the same shapes as in a Kubernetes Pod. */

const optional = (what: string) =>
  z.boolean().optional().describe(`If true, the task starts even if the ${what} does not exist.`);

const dataKey = patterned(
  { maxLength: 253, pattern: /^[-._a-zA-Z0-9]+$/, must: 'must be letters, digits, - _ and .' },
  'Key in the data of the secret or config map.',
);

const oneOf = (what: string, fields: readonly string[]): CelRule => ({
  rule: `[${fields.map((field) => `has(self.${field})`).join(', ')}].filter(x, x).size() == 1`,
  message: `${what} must have exactly one of ${fields.slice(0, -1).join(', ')} and ${fields.at(-1)}`,
});

const keyOf = (kind: string) =>
  z.object({
    name: objectName(`Name of the ${kind}, in the namespace of the job.`),
    key: dataKey,
    optional: optional(`${kind} or the key`),
  });

const EnvVar = z
  .object({
    name: patterned(
      {
        maxLength: 256,
        pattern: /^[A-Za-z_][A-Za-z0-9_.-]*$/,
        must: 'must be letters, digits, _ . and -, not starting with a digit',
      },
      'Name of the variable; names that start with MEZZO_ are set by Mezzo.',
    ),
    value: text(
      32768,
      'Value of the variable; references such as $(NAME) are not expanded.',
    ).optional(),
    valueFrom: z
      .object({
        secretKeyRef: keyOf('secret').optional().describe('A key of a secret.'),
        configMapKeyRef: keyOf('config map').optional().describe('A key of a config map.'),
      })
      .optional()
      .meta(
        kube({
          description: 'Where the value is read when the task starts.',
          rules: [oneOf('valueFrom', ['secretKeyRef', 'configMapKeyRef'])],
        }),
      ),
  })
  .meta(kube({ rules: [oneOf('a variable', ['value', 'valueFrom'])] }));

export const TaskEnv = z
  .array(EnvVar)
  .max(256)
  .optional()
  .meta(
    kube({
      description: 'Environment of the program, besides MEZZO_INSTANCE and MEZZO_JOB.',
      list: { keys: ['name'] },
      rules: [
        {
          rule: "!self.exists(e, e.name.startsWith('MEZZO_'))",
          message: 'names that start with MEZZO_ are set by Mezzo; choose another name',
        },
      ],
    }),
  );

const allKeysOf = (kind: string) =>
  z.object({
    name: objectName(`Name of the ${kind}, in the namespace of the job.`),
    optional: optional(kind),
  });

export const TaskEnvFrom = z
  .array(
    z
      .object({
        prefix: text(256, 'Prefix added to each variable name.').optional(),
        secretRef: allKeysOf('secret').optional().describe('All keys of a secret.'),
        configMapRef: allKeysOf('config map').optional().describe('All keys of a config map.'),
      })
      .meta(kube({ rules: [oneOf('a source', ['secretRef', 'configMapRef'])] })),
  )
  .max(64)
  .optional()
  .meta(
    kube({
      description:
        'Secrets and config maps whose keys all become variables. env takes precedence, and later sources override earlier sources.',
      list: 'atomic',
    }),
  );

export const PullSecrets = z
  .array(z.object({ name: objectName('Name of the secret, in the namespace of the job.') }))
  .max(16)
  .optional()
  .meta(
    kube({
      description: 'Secrets with which the nodes fetch the image.',
      list: { keys: ['name'] },
    }),
  );

const OUTSIDE = /^\/|(^|\/)[.][.](\/|$)/;
const INSIDE: CelRule = {
  rule: `!self.matches(${celString(OUTSIDE.source)})`,
  message: 'must be a path inside the volume: not starting with /, without ..',
};

const pathInside = (description: string) =>
  z
    .string()
    .min(1)
    .max(256)
    .refine((path) => !OUTSIDE.test(path), INSIDE.message)
    .meta(kube({ description, rules: [INSIDE] }));

const files = {
  items: z
    .array(
      z.object({
        key: dataKey,
        path: pathInside('Path of the file that holds the value of the key.'),
      }),
    )
    .max(32)
    .optional()
    .meta(kube({ description: 'The keys that become files; all when omitted.', list: 'atomic' })),
  defaultMode: z
    .int()
    .min(0)
    .max(0o777)
    .optional()
    .describe(
      'Permissions of the files, as a decimal number: write 256 for octal 0400. Defaults to octal 0644.',
    ),
};

const SOURCES = ['secret', 'configMap', 'emptyDir', 'persistentVolumeClaim'] as const;

const ONE_SOURCE = oneOf('a volume', SOURCES);

/**
 * Returns the rule for a job's spec that each volume of its template has a source. `isClaimed` is
 * CEL that is true for a volume `v` that needs none.
 */
export const volumesHaveSource = (isClaimed = 'false', hint = ''): CelRule => ({
  rule:
    '!has(self.template) || !has(self.template.volumes) || self.template.volumes.all(v, ' +
    `${SOURCES.map((source) => `has(v.${source})`).join(' || ')} || ${isClaimed})`,
  message: ONE_SOURCE.message + hint,
  fieldPath: '.template.volumes',
});

export const volumeName = (description: string) =>
  patterned(
    {
      maxLength: 63,
      pattern: /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/,
      must: 'must be lower-case letters, digits and dashes',
    },
    description,
  );

const TaskVolume = z
  .object({
    name: volumeName(
      "Name of the volume. If it is the name of one of the ServiceJob's volumeClaimTemplates, the volume needs no source.",
    ),
    mountPath: patterned(
      {
        maxLength: 256,
        pattern: /^(\/[^/:]+)+$/,
        must: 'must be an absolute path such as /etc/app, with no colon and no trailing slash',
      },
      'Path in the container.',
    ),
    subPath: pathInside(
      'File or folder of the volume to mount; all of it when omitted.',
    ).optional(),
    readOnly: z.boolean().optional().describe('If true, the volume is mounted read-only.'),
    secret: z
      .object({
        secretName: objectName('Name of the secret, in the namespace of the job.'),
        ...files,
        optional: optional('secret or a key'),
      })
      .optional()
      .describe('The keys of a secret as files.'),
    configMap: z
      .object({
        name: objectName('Name of the config map, in the namespace of the job.'),
        ...files,
        optional: optional('config map or a key'),
      })
      .optional()
      .describe('The keys of a config map as files.'),
    emptyDir: z
      .object({
        sizeLimit: RequestedQuantity.optional().describe('Size at which the task is evicted.'),
        medium: z
          .enum(['Memory'])
          .optional()
          .describe(
            'If set to Memory, the files are stored in RAM and count toward the memory usage of the task.',
          ),
      })
      .optional()
      .meta(
        kube({
          description: 'A folder that is empty at the start and deleted with the task.',
          rules: [
            quantityRule('sizeLimit'),
            {
              rule: `!has(self.sizeLimit) || ${quantityPasses('self.sizeLimit', "compareTo(quantity('1Mi')) >= 0")}`,
              message: 'sizeLimit must be at least 1Mi; it counts bytes, so write 512Mi, not 512m',
              fieldPath: '.sizeLimit',
            },
          ],
        }),
      ),
    persistentVolumeClaim: z
      .object({
        claimName: objectName('Name of the claim, in the namespace of the job.'),
      })
      .optional()
      .describe('An existing PersistentVolumeClaim.'),
  })
  .meta(kube({ rules: [{ ...ONE_SOURCE, rule: ONE_SOURCE.rule.replace('== 1', '<= 1') }] }));

export const TaskVolumes = z
  .array(TaskVolume)
  .max(32)
  .optional()
  .meta(
    kube({
      description: 'Volumes that are mounted into the task.',
      list: { keys: ['name'] },
      rules: [
        {
          rule: 'self.all(v, self.exists_one(other, other.mountPath == v.mountPath))',
          message: 'each volume needs a mountPath of its own',
        },
      ],
    }),
  );
