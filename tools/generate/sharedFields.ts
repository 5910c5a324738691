import { AdhocJob } from '../../common/schema/crd/adhocJob.ts';
import { ServiceJob } from '../../common/schema/crd/serviceJob.ts';
import { type StructuralSchema, structuralSchemaOf } from '../../common/schema/structuralSchema.ts';

/** A field that several kinds share. */
interface SharedField {
  readonly name: string;
  readonly isStatus: boolean;
  readonly schema: StructuralSchema;
}

/** A reference page for fields that several kinds share. The page of each kind links to it. */
export interface SharedPage {
  readonly file: string;
  readonly title: string;
  readonly introduction: string;
  readonly fields: readonly SharedField[];
}

const SERVICE_JOB = structuralSchemaOf(ServiceJob);

function fieldAt(kind: StructuralSchema, path: string): StructuralSchema {
  let at: StructuralSchema | undefined = kind;
  for (const name of path.split('.')) at = at?.properties?.[name];
  if (at === undefined) throw new Error(`the schema has no field ${path}`);
  return at;
}

/** Looks up shared fields in the ServiceJob schema, which has all of them. */
const shared = (...paths: readonly string[]): readonly SharedField[] =>
  paths.map((path) => ({
    name: path.slice(path.indexOf('.') + 1),
    isStatus: path.startsWith('status.'),
    schema: fieldAt(SERVICE_JOB, path),
  }));

export const SHARED_PAGES: readonly SharedPage[] = [
  {
    file: 'tasktemplate.md',
    title: 'Task template',
    introduction:
      'The template says what each task (Pod) of a job runs and needs. A [ServiceJob](servicejob.md), an [AdhocJob](adhocjob.md) and the `jobTemplate` of a\n' +
      '[CronJob](cronjob.md) have either `template` or `podTemplate`.',
    fields: shared('spec.template', 'spec.podTemplate'),
  },
  {
    file: 'common.md',
    title: 'Fields of several kinds',
    introduction: 'More than one kind has these fields in its `spec` or `status`.',
    fields: shared(
      'spec.constraints',
      'spec.notify',
      'status.conditions',
      'status.after',
      'status.counts',
      'status.pending',
      'status.recentFailures',
      'status.preemptions',
      'status.preempted',
      'status.gathering',
      'status.gang',
      'status.allowance',
      'status.sizing',
      'status.receivers',
      'status.notices',
    ),
  },
];

/**
 * Returns a key that is the same in every kind that shares the field. The key excludes the field's
 * description, which each kind shows, and its own rules, because an AdhocJob has more rules than a
 * CronJob's job template.
 */
function shapeOf(schema: StructuralSchema): string {
  const { 'x-kubernetes-validations': _rules, description: _text, ...shape } = schema;
  return JSON.stringify(shape);
}

const LINKS = new Map<string, string>();
for (const { file, fields } of SHARED_PAGES) {
  for (const { name, schema } of fields) {
    LINKS.set(shapeOf(schema), `See [${name}](${file}#${name.toLowerCase()}).`);
  }
}
LINKS.set(
  shapeOf(fieldAt(structuralSchemaOf(AdhocJob), 'spec')),
  'See the [spec of an AdhocJob](adhocjob.md#usual-fields); here all of it may be changed.',
);

/**
 * Returns a sentence that links to the description of a shared field, or undefined if the field is
 * not shared.
 */
export const linkOf = (schema: StructuralSchema): string | undefined => LINKS.get(shapeOf(schema));
