import { KIND_TABLE, type KindEntry } from '../../../common/schema/kindTable.ts';
import { RESERVATIONS, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import type { StructuralSchema } from '../../../common/schema/structuralSchema.ts';
import { rootSchemaOf } from '../customResourceDefinition.ts';

/** A field as kustomize names it. Its path passes through lists without naming them. */
interface FieldSpec {
  readonly group: string;
  readonly kind: string;
  readonly path: string;
}

/** Paths of fields within a container and within a Pod's spec. */
interface PodFields {
  readonly container?: readonly string[];
  readonly pod?: readonly string[];
}

/** The fields that name an object, by the object's kind. kustomize has the same list for Pods. */
const REFERENCES: { readonly [kind: string]: PodFields } = {
  ConfigMap: {
    container: ['env/valueFrom/configMapKeyRef/name', 'envFrom/configMapRef/name'],
    pod: ['volumes/configMap/name', 'volumes/projected/sources/configMap/name'],
  },
  Secret: {
    container: ['env/valueFrom/secretKeyRef/name', 'envFrom/secretRef/name'],
    pod: [
      'volumes/secret/secretName',
      'volumes/projected/sources/secret/name',
      'imagePullSecrets/name',
    ],
  },
  PersistentVolumeClaim: { pod: ['volumes/persistentVolumeClaim/claimName'] },
  ServiceAccount: { pod: ['serviceAccountName'] },
};

/** Returns the configuration that applies kustomize's transformers to Mezzo's kinds. */
export function kustomizeFields(): object {
  const labels = jobFields(['podTemplate/metadata/labels', 'template/labels']);
  return {
    images: templateFields({ container: ['image'], pod: ['volumes/image/reference'] }),
    replicas: jobFields(['instances']).map((field) => ({ ...field, create: true })),
    // Without `create`, which would add a podTemplate to a job that has a template.
    commonLabels: labels,
    templateLabels: labels,
    nameReference: [
      ...Object.entries(REFERENCES).map(([kind, fields]) => ({
        version: 'v1',
        kind,
        fieldSpecs: templateFields(fields),
      })),
      {
        group: 'storage.k8s.io',
        kind: 'StorageClass',
        fieldSpecs: jobFields(['volumeClaimTemplates/spec/storageClassName']),
      },
      {
        group: SERVICE_JOBS.group,
        kind: SERVICE_JOBS.kind,
        fieldSpecs: [{ kind: 'HorizontalPodAutoscaler', path: 'spec/scaleTargetRef/name' }],
      },
      { group: RESERVATIONS.group, kind: RESERVATIONS.kind, fieldSpecs: jobFields(['parent']) },
    ],
  };
}

/** A short template has the fields of a Pod and of its only container side by side. */
function templateFields({ container = [], pod = [] }: PodFields): readonly FieldSpec[] {
  const inPodSpec = ['containers', 'initContainers']
    .flatMap((list) => container.map((path) => `${list}/${path}`))
    .concat(pod);
  return jobFields([
    ...[...container, ...pod].map((path) => `template/${path}`),
    ...inPodSpec.map((path) => `podTemplate/spec/${path}`),
    ...[...container, ...pod].map((path) => `podTemplate/${path}`),
  ]);
}

/** Returns the given paths that a kind has below its spec, the spec of its runs, or its templates. */
function jobFields(paths: readonly string[]): readonly FieldSpec[] {
  return KIND_TABLE.flatMap((entry: KindEntry) => {
    const { group, kind } = entry.ref;
    const schema = rootSchemaOf(entry);
    return ['spec', 'spec/jobTemplate/spec', 'spec/templates']
      .flatMap((spec) => paths.map((path) => `${spec}/${path}`))
      .filter((path) => hasField(schema, path.split('/')))
      .map((path) => ({ group, kind, path }));
  });
}

/** The schema of a Pod's spec lists only the fields that Mezzo reads, so any field counts there. */
function hasField(schema: StructuralSchema, [name, ...rest]: readonly string[]): boolean {
  if (name === undefined) return true;
  const { properties = {} } = schema.items ?? schema;
  const field = properties[name];
  return 'containers' in properties || (field !== undefined && hasField(field, rest));
}
