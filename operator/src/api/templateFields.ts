import { z } from 'zod';
import { LABEL } from '../../../common/model/labels.ts';
import { ignoring, isKubeError, type KubeApi } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import { CRON_JOBS } from '../../../common/schema/mezzoKinds.ts';

const Holder = z.object({ podTemplate: z.looseObject({}).optional() });
const Written = z.object({
  metadata: z.object({ labels: z.record(z.string(), z.string()).default({}) }),
  spec: Holder.extend({
    jobTemplate: z.object({ spec: Holder }).optional(),
    templates: z.array(Holder).max(16).default([]),
  }).prefault({}),
});

/** The admission request for a job, a CronJob or a Framework. */
export const TemplateRequest = z.object({
  uid: z.string(),
  namespace: z.string(),
  object: Written,
  oldObject: Written.nullish(),
});

export interface TemplateJudge {
  readonly kube: Pick<KubeApi, 'get' | 'create'>;
  /** A namespace in which the operator may create Pods. */
  readonly namespace: string;
}

/** A field that no Pod has. With it, the API server ends the request before any admission sees the Pod. */
const MARK = 'mezzoChecksFieldsOnly';

/**
 * Says which unknown fields a request adds to a podTemplate. A field that the stored object has is
 * accepted, and so is one that a run takes from its CronJob.
 * Errors: those of the API server, if it does not answer.
 */
export async function refuseAddedFields(
  judge: TemplateJudge,
  { namespace, object, oldObject }: z.infer<typeof TemplateRequest>,
): Promise<string | undefined> {
  const name = object.metadata.labels[LABEL.cronJob];
  const cron =
    !oldObject && name
      ? await judge.kube.get(CRON_JOBS, { namespace, name }).catch(ignoring('notFound'))
      : undefined;
  const origin = oldObject ?? Written.safeParse(cron).data;
  const stored = origin ? templatesOf(origin) : [];
  const added: string[] = [];
  for (const { path, template } of templatesOf(object)) {
    const unknown = await unknownFieldsOf(judge, template);
    if (unknown.length === 0) continue;
    const former = await Promise.all(stored.map((each) => unknownFieldsOf(judge, each.template)));
    const kept = new Set(former.flat().map(withoutIndexes));
    for (const field of unknown)
      if (!kept.has(withoutIndexes(field))) added.push(`unknown field "${path}.${field}"`);
  }
  if (added.length === 0) return undefined;
  return `${added.join(', ')}; correct or remove it: kubectl explain pod.spec --recursive lists the fields of this cluster`;
}

/** A stored field may move within its list. */
const withoutIndexes = (field: string): string => field.replaceAll(/\[\d+\]/g, '[]');

/** A Framework's `spec.podTemplate` is no Pod template. It has defaults for tasks, and no `spec`. */
function templatesOf({ spec }: z.infer<typeof Written>) {
  const holders = [
    ['spec', spec] as const,
    ['spec.jobTemplate.spec', spec.jobTemplate?.spec] as const,
    ...spec.templates.map((each, index) => [`spec.templates[${index}]`, each] as const),
  ];
  return holders.flatMap(([path, holder]) =>
    holder?.podTemplate?.['spec']
      ? [{ path: `${path}.podTemplate`, template: holder.podTemplate }]
      : [],
  );
}

/** Source: Kubernetes `sigs.k8s.io/json`, which names up to 100 fields in a strict decoding error. */
async function unknownFieldsOf({ kube, namespace }: TemplateJudge, template: object) {
  const { metadata } = template as { readonly metadata?: object };
  const head = { apiVersion: 'v1', kind: 'Pod', metadata: { ...metadata, name: 'x', namespace } };
  const pod = { ...template, ...head, [MARK]: true };
  const message = await kube.create(PODS, pod, { dryRun: true, strict: true }).then(
    () => '',
    (error: unknown) => {
      if (isKubeError(error, 'badRequest')) return error.message;
      throw error;
    },
  );
  const fields = Array.from(message.matchAll(/unknown field "(.*?)"(?=,|$)/g), ([, it = '']) => it);
  return fields.filter((field) => field !== MARK);
}
