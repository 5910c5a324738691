import { z } from 'zod';
import { quantityRule, RequestedQuantity, ResourceAmounts } from './amounts.ts';
import { labels, objectName, text } from './fields.ts';
import { type CelRule, kube } from './kubeMeta.ts';
import { volumeName, volumesHaveSource } from './taskInputs.ts';

/** The fields of a ServiceJob whose instances have state. They are named as in a StatefulSet. */

const asInClaim = (description: string) =>
  z
    .looseObject({})
    .optional()
    .meta(kube({ description, keepsUnknown: true }));

const ClaimSpec = z
  .object({
    accessModes: z
      .array(
        z
          .enum(['ReadWriteOnce', 'ReadWriteOncePod', 'ReadWriteMany', 'ReadOnlyMany'])
          .describe('An access mode.'),
      )
      .min(1)
      .max(4)
      .meta(kube({ description: 'How the volume may be mounted.', list: 'atomic' })),
    storageClassName: text(253, 'Storage class; the default class when left out.').optional(),
    resources: z
      .object({
        requests: z
          .object({
            storage: RequestedQuantity.describe(
              'Size of the volume, such as 10Gi. A larger size also expands the existing claims; they never shrink.',
            ),
          })
          .meta(kube({ description: 'Minimum resources.', rules: [quantityRule('storage')] })),
        limits: asInClaim('Maximum resources.'),
      })
      .describe('Resources of the volume.'),
    volumeMode: z
      .enum(['Filesystem', 'Block'])
      .optional()
      .describe('Whether the volume is a file system or a raw block device.'),
    volumeAttributesClassName: objectName('VolumeAttributesClass of the volume.').optional(),
    selector: asInClaim('Labels of the volumes that may be bound.'),
    dataSource: asInClaim('Snapshot or claim from which a new volume is filled.'),
    dataSourceRef: asInClaim('Object from which a new volume is filled.'),
  })
  .describe('Spec of each claim. Except for a larger size, a change applies only to new claims.');

const ClaimTemplate = z
  .object({
    apiVersion: text(63, 'Ignored.').optional(),
    kind: text(63, 'Ignored.').optional(),
    metadata: z
      .object({
        name: volumeName('Name of the volume, by which containers mount it.'),
        labels: labels(32, 'Labels of new claims.').optional(),
        annotations: z
          .record(z.string().max(317), text(4096, 'Value of the annotation.'))
          .optional()
          .meta(kube({ description: 'Annotations of new claims.', maxProperties: 32 })),
      })
      .meta(kube({ description: 'Metadata of each claim.', keepsUnknown: true })),
    spec: ClaimSpec,
    status: asInClaim('Ignored.'),
  })
  .describe('A PersistentVolumeClaim that each instance gets.');

const retention = (description: string) =>
  z
    .enum(['Retain', 'Delete'])
    .optional()
    .meta(kube({ description, default: 'Retain' }));

export const stateFields = {
  volumeClaimTemplates: z
    .array(ClaimTemplate)
    .max(8)
    .optional()
    .meta(
      kube({
        description:
          'Volumes that belong to an instance number and outlive its Pods. The claim of instance N is named TEMPLATE-JOB-N; ' +
          'if it exists already, it is used. Implies strictNumbers. Templates cannot be added, removed or renamed later.',
        list: 'atomic',
        rules: [
          {
            rule: 'self.all(t, self.exists_one(other, other.metadata.name == t.metadata.name))',
            message: 'each template needs a metadata.name of its own',
          },
        ],
      }),
    ),
  persistentVolumeClaimRetentionPolicy: z
    .object({
      whenDeleted: retention(
        'With Delete, the claims and their data are deleted when the job is deleted.',
      ),
      whenScaled: retention(
        'With Delete, the claims and data of an instance number are deleted when the job is scaled down and no longer has that number.',
      ),
    })
    .optional()
    .describe('Whether the claims of volumeClaimTemplates are kept. By default they are.'),
  podManagementPolicy: z
    .enum(['Parallel', 'OrderedReady'])
    .optional()
    .describe(
      'With OrderedReady, an instance starts only while all lower numbers are ready, and scaling down stops one instance at a time; ' +
        'it implies strictNumbers. Defaults to Parallel.',
    ),
};

const namesIn = (spec: string): string =>
  `(has(${spec}.volumeClaimTemplates) ? ${spec}.volumeClaimTemplates.map(t, t.metadata.name) : [])`;

/** A rollback would otherwise run a template whose volumes no longer exist. */
const claimTemplatesStay: CelRule = {
  rule: `${namesIn('self')} == ${namesIn('oldSelf')}`,
  message:
    'may not be added, removed, renamed or reordered; delete the job and create it again, ' +
    'which keeps its claims unless persistentVolumeClaimRetentionPolicy.whenDeleted is Delete',
  fieldPath: '.volumeClaimTemplates',
};

/** CEL rules on the `spec` of a ServiceJob. */
export const stateRules: readonly CelRule[] = [
  claimTemplatesStay,
  volumesHaveSource(
    'has(self.volumeClaimTemplates) && self.volumeClaimTemplates.exists(t, t.metadata.name == v.name)',
    ', or the name of one of the volumeClaimTemplates',
  ),
];

export const MAX_VOLUME_AGENTS = 500;

export const LocalVolumes = z
  .object({
    resources: ResourceAmounts.describe('Resources of one instance.'),
    agents: z
      .array(
        z.object({
          name: text(253, 'Name of the node.'),
          instances: text(400_000, 'Instances whose volumes are on it, as ranges: 0-3,5.'),
        }),
      )
      .max(MAX_VOLUME_AGENTS)
      .meta(kube({ description: `The first ${MAX_VOLUME_AGENTS} such nodes.`, list: 'atomic' })),
  })
  .describe(
    'Instances whose volume only one node can mount. While such an instance has no task, its capacity on that node is reserved for it.',
  );
