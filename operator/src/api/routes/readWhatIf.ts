import { LABEL } from '../../../../common/model/labels.ts';
import type { AccessScope } from '../../../../common/ports/access.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import {
  IMAGINED_KINDS,
  ImaginedHead,
  ImaginedWorkload,
  ManifestQuestion,
  READ_FIELDS,
} from '../../../../common/schema/http/whatIf.ts';
import {
  effectOf,
  groupOf,
  MANIFEST_LIMITS,
  nameOf,
} from '../../../../common/schema/http/whatIfKinds.ts';
import { PODS } from '../../../../common/schema/kubeKinds.ts';
import { faultOf } from '../../../../common/schema/mesos/lenient.ts';
import { GROUP, QUOTAS, ROLES } from '../../../../common/schema/mezzoKinds.ts';
import { kindEntryOf, schemaFaultOf } from '../../../../common/schema/schemaFault.ts';
import type { ImaginedJob, ImaginedOwner } from '../../whatIf/types.ts';

/** A valid workload. The caller must be allowed to list `ref` in `namespace`. */
export interface AskedWorkload extends Pick<AccessScope, 'ref'> {
  readonly namespace: string;
  readonly imagined:
    | Pick<ImaginedJob, 'kind' | 'job' | 'isCronRun'>
    | Pick<ImaginedOwner, 'object'>;
}

/** Each reader returns a question, or else what is wrong with the body. */
export interface Question {
  readonly workloads: readonly AskedWorkload[];
  /** Unset in a question about one workload, whose response is the answer for that workload. */
  readonly objects?: readonly KubeObject[];
}

export function readJob(body: unknown): Question | string {
  const head = ImaginedHead.safeParse(body);
  if (!head.success) return faultOf(head.error, 'job');
  const { kind, metadata } = head.data;
  const { spec, metadata: written } = body as ImaginedJob['job'];
  const run = written.labels?.[LABEL.cronJob] === undefined ? {} : { isCronRun: true };
  const job = { ...head.data, spec } as ImaginedJob['job'];
  const ref = IMAGINED_KINDS[kind];
  const entry = kindEntryOf(ref);
  const fault = entry && schemaFaultOf(entry, job);
  if (fault !== undefined) return fault.message;
  return { workloads: [{ ref, namespace: metadata.namespace, imagined: { kind, job, ...run } }] };
}

function readWorkload(body: unknown): Question | string {
  const read = ImaginedWorkload.safeParse(body);
  if (!read.success) return faultOf(read.error, 'workload');
  const object = read.data as ImaginedOwner['object'];
  const { namespace } = read.data.metadata;
  return { workloads: [{ ref: PODS, namespace, imagined: { object } }] };
}

export function readManifest(body: unknown): Question | string {
  const read = ManifestQuestion.safeParse(body);
  if (!read.success) return faultOf(read.error, 'manifest');
  const workloads: AskedWorkload[] = [];
  for (const [index, each] of read.data.workloads.entries()) {
    const isJob = groupOf({ apiVersion: String(each['apiVersion']) }) === GROUP;
    const one = (isJob ? readJob : readWorkload)(each);
    if (typeof one === 'string') return `workload ${index + 1} of the manifest: ${one}`;
    workloads.push(...one.workloads);
  }
  if (new Set(workloads.map(({ namespace }) => namespace)).size > MANIFEST_LIMITS.namespaces)
    return `the workloads are in over ${MANIFEST_LIMITS.namespaces} namespaces; ask about a part of the manifest`;
  const objects = read.data.objects as readonly KubeObject[];
  for (const object of objects) {
    const fault = effectOf(object) === 'counted' ? faultOfObject(object) : undefined;
    if (fault !== undefined) return `${nameOf(object)}: ${fault}`;
  }
  return { workloads, objects };
}

function faultOfObject(object: KubeObject): string | undefined {
  const ref = [ROLES, QUOTAS].find(({ kind }) => kind === object.kind);
  const entry = ref && kindEntryOf(ref);
  if (entry !== undefined) return schemaFaultOf(entry, object)?.message;
  const error = READ_FIELDS.get(object.kind ?? '')?.safeParse(object).error;
  return error && faultOf(error, 'object');
}
