import { z } from 'zod';
import { ADHOC_JOBS, API_VERSION, SERVICE_JOBS } from '../mezzoKinds.ts';
import { isWorkload } from '../workloadKinds.ts';
import { MANIFEST_LIMITS } from './whatIfKinds.ts';

export const WHAT_IF_PATH = '/api/what-if';

/**
 * Query parameter for a caller that asks for a user with fewer permissions. The reason why the job
 * waits then names no other namespace and no volume claim.
 */
export const RESTRICTED = 'restricted';

/** The job kinds that a what-if request supports. */
export const IMAGINED_KINDS = { ServiceJob: SERVICE_JOBS, AdhocJob: ADHOC_JOBS } as const;

const Name = z.string().min(1).max(253);

/** Kind and metadata of the job. Its spec is validated with the schema of its kind. */
export const ImaginedHead = z.object({
  apiVersion: z.literal(API_VERSION),
  kind: z.enum(['ServiceJob', 'AdhocJob']),
  metadata: z.object({ name: Name, namespace: Name, uid: Name.optional() }),
});

const Texts = z.record(z.string(), z.string()).optional();

/** A Pod, or a workload of another controller. */
export const ImaginedWorkload = z
  .object({
    apiVersion: Name,
    kind: Name,
    metadata: z.object({
      name: Name,
      namespace: Name,
      uid: Name.optional(),
      labels: Texts,
      annotations: Texts,
    }),
    spec: z.looseObject({}),
    status: z.object({ rayClusterName: Name.optional() }).optional(),
  })
  .refine(isWorkload, { path: ['kind'], message: 'Mezzo does not know the Pods of this kind' });

export const WHAT_IF_MANIFEST_PATH = `${WHAT_IF_PATH}/manifest`;

/** An object that is no workload. `whatIfKinds.ts` says what each kind means for the answer. */
const ImaginedObject = z.looseObject({
  apiVersion: Name,
  kind: Name,
  metadata: z.object({
    name: Name,
    namespace: Name.optional(),
    uid: Name.optional(),
    labels: Texts,
    annotations: Texts,
  }),
});

const atMost = (what: keyof typeof MANIFEST_LIMITS) =>
  [
    MANIFEST_LIMITS[what],
    `at most ${MANIFEST_LIMITS[what]}; ask about a part of the manifest`,
  ] as const;

/** Each workload is validated like the body of a question about it alone. */
export const ManifestQuestion = z.strictObject({
  workloads: z
    .array(z.looseObject({}))
    .min(1)
    .max(...atMost('workloads')),
  objects: z
    .array(ImaginedObject)
    .max(...atMost('objects'))
    .default([]),
});

const ClaimSpec = z.looseObject({
  accessModes: z.array(z.string()).optional(),
  storageClassName: z.string().optional(),
  volumeName: z.string().optional(),
});

const Topology = z.object({
  matchLabelExpressions: z.array(z.object({ key: Name, values: z.array(z.string()) })).optional(),
});

/** The fields that the operator reads of Kubernetes's kinds. No API server may have checked them. */
export const READ_FIELDS: ReadonlyMap<string, z.ZodType> = new Map<string, z.ZodType>([
  ['PersistentVolumeClaim', z.object({ spec: ClaimSpec })],
  ['StorageClass', z.object({ allowedTopologies: z.array(Topology).optional() })],
  [
    'PodGroup',
    z.object({
      spec: z.object({
        schedulingPolicy: z
          .object({ gang: z.object({ minCount: z.int().min(1) }).optional() })
          .optional(),
      }),
    }),
  ],
]);

export interface ReclaimVictim {
  /** The Pod, as `namespace/name`. */
  readonly pod: string;
  readonly role: string;
  readonly agent: string;
  readonly rule: string;
  /** The key of the job that gets the room. Absent if the caller may not list that job. */
  readonly forJob?: string | undefined;
}

/** The tasks that would be stopped at the present demand. */
export interface ReclaimPreview {
  readonly victims: readonly ReclaimVictim[];
  /** The number of further victims, which the caller may not list. */
  readonly hiddenVictims?: number;
  /** True if the search ended at its limit, so that more tasks may be stopped. */
  readonly truncated: boolean;
}

export const WHAT_IF_ADMIT_PATH = `${WHAT_IF_PATH}/admit`;

/** The namespaces that are supposed to have the label `mezzo.dev/admit=true`. */
export const ImaginedAdmission = z.strictObject({
  namespace: Name,
  others: z.array(Name).max(200).default([]),
});

/** A live Pod of another controller, once its namespace is admitted. */
export interface PreviewedPod {
  /** Unset in the answer of an operator that takes only one namespace. */
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly role: string;
  /** True if it runs below the tier production, and may be evicted for other work. */
  readonly isPreemptible: boolean;
  /** True if it is preemptible and essential. Among equal replicas, the choice is arbitrary. */
  readonly isEssential?: boolean | undefined;
  /** Why its settings are refused, so that its replacement would stay gated. */
  readonly refusal?: string | undefined;
  /** The PodDisruptionBudget or Job that limits or prevents its eviction. */
  readonly obstacle?: string | undefined;
}

/** Its victims are stopped in the namespaces or for them, by any rule of preemption. */
export interface AdmissionPreview extends ReclaimPreview {
  readonly pods: readonly PreviewedPod[];
}
