import { containersIn, podFieldsOf } from './references.ts';
import type { Container, JobManifest, JobSpec, PodFields, Texts } from './types.ts';

export interface CopyContext {
  readonly role: string;
  /** The jobs that are copied together. */
  readonly jobs: readonly JobManifest[];
}

/** A changed spec, with what the user should know about the change. */
type Copy = readonly [spec: JobSpec, ...notes: readonly string[]];
type Rule = (spec: JobSpec, context: CopyContext) => Copy | undefined;

/** How a copy differs from its original. */
const TASK_RULES: readonly Rule[] = [
  small,
  silent,
  withoutAbsentParents,
  unexposed,
  withoutHostPorts,
  withoutClaims,
  withEmptyClaims,
  noteDevices,
];
const CRON_RULES: readonly Rule[] = [silent, withoutAbsentParents, untriggered, withCopiedRuns];

/** Returns the spec that a job has in a stage, followed by notes for the user. */
export function copyJob(original: JobSpec, context: CopyContext): Copy {
  const rules = original.jobTemplate === undefined ? TASK_RULES : CRON_RULES;
  return rules.reduce<Copy>(
    ([spec, ...notes], rule) => {
      const [next, ...more] = rule(spec, context) ?? [spec];
      return [next, ...notes, ...more];
    },
    [original],
  );
}

/** Sets images by container name. The empty name stands for the only container. */
export const withImages = (spec: JobSpec, images: Texts): JobSpec =>
  withContainers(spec, (container) => {
    const isOnly = container === containersIn(podFieldsOf(spec))[0];
    const [, image] =
      Object.entries(images).find(([name]) => (name === '' ? isOnly : name === container.name)) ??
      [];
    return image === undefined ? container : { ...container, image };
  });

export const without = <T extends object>(object: T, ...fields: readonly string[]): T =>
  Object.fromEntries(Object.entries(object).filter(([field]) => !fields.includes(field))) as T;

function withPod(spec: JobSpec, change: (pod: PodFields) => PodFields): JobSpec {
  const { template = {}, podTemplate, jobTemplate } = spec;
  if (jobTemplate)
    return { ...spec, jobTemplate: { ...jobTemplate, spec: withPod(jobTemplate.spec, change) } };
  if (podTemplate)
    return { ...spec, podTemplate: { ...podTemplate, spec: change(podTemplate.spec) } };
  return { ...spec, template: change(template) };
}

const withContainers = (spec: JobSpec, change: (container: Container) => Container): JobSpec =>
  withPod(spec, (pod) =>
    pod.containers === undefined
      ? change(pod)
      : {
          ...pod,
          containers: pod.containers.map(change),
          ...(pod.initContainers && { initContainers: pod.initContainers.map(change) }),
        },
  );

/** `update` goes too: its revision numbers, approvals and webhooks belong to the original. */
function small(spec: JobSpec, { role }: CopyContext): Copy {
  const plain = withPod(without(spec, 'perAgent', 'priority', 'sla', 'update'), (pod) =>
    without(pod, 'borrowsMemory', 'priorityClassName'),
  );
  const instances = spec.gang?.minCount ?? 1;
  const copy = { ...plain, role, tier: 'preemptible', instances };
  return instances === 1 ? [copy] : [copy, `has ${instances} instances, the minimum of its gang`];
}

function silent(spec: JobSpec): Copy | undefined {
  if (spec['notify'] === undefined) return undefined;
  return [without(spec, 'notify'), "does not notify the original's webhook"];
}

function withoutAbsentParents(spec: JobSpec, { jobs }: CopyContext): Copy | undefined {
  const { after: parents = [] } = spec;
  const after = parents.filter((parent) =>
    jobs.some(
      ({ kind, metadata }) => metadata.name === parent.job && (parent.kind ?? kind) === kind,
    ),
  );
  const absent = parents.filter((parent) => !after.includes(parent)).map(({ job }) => job);
  if (absent.length === 0) return undefined;
  return [
    after.length === 0 ? without(spec, 'after') : { ...spec, after },
    `does not wait for jobs that are not copied with it: ${absent.join(', ')}`,
  ];
}

/** Annotations go too: they can claim the original's DNS name or load balancer. */
function unexposed(spec: JobSpec): Copy | undefined {
  const { discovery = {} } = spec;
  const { type = 'ClusterIP', annotations, ports } = discovery;
  if (type === 'ClusterIP' && annotations === undefined) return undefined;
  const internal = {
    ...without(discovery, 'type', 'annotations'),
    ...(ports && { ports: ports.map((port) => without(port, 'nodePort')) }),
  };
  return [
    { ...spec, discovery: internal },
    'gets a ClusterIP Service without annotations; use kubectl port-forward to reach it',
  ];
}

function withoutHostPorts(spec: JobSpec): Copy | undefined {
  if (!containersIn(podFieldsOf(spec)).some(({ ports }) => ports?.some(({ hostPort }) => hostPort)))
    return undefined;
  const copy = withContainers(spec, ({ ports, ...container }) => ({
    ...container,
    ...(ports && { ports: ports.map((port) => without(port, 'hostPort', 'hostIP')) }),
  }));
  return [copy, 'gets no host ports'];
}

function withoutClaims(spec: JobSpec): Copy | undefined {
  const originals = podFieldsOf(spec).volumes ?? [];
  const claims = originals.flatMap((volume) => volume.persistentVolumeClaim?.claimName ?? []);
  if (claims.length === 0) return undefined;
  const volumes = originals.map((volume) =>
    volume.persistentVolumeClaim
      ? { ...without(volume, 'persistentVolumeClaim'), emptyDir: {} }
      : volume,
  );
  return [
    withPod(spec, (pod) => ({ ...pod, volumes })),
    ...claims.map((claim) => `gets an emptyDir instead of the claim ${claim}`),
  ];
}

/** A selector or a data source could reach the original's data. */
function withEmptyClaims(spec: JobSpec): Copy | undefined {
  const volumeClaimTemplates = (spec.volumeClaimTemplates ?? []).map((claim) => ({
    ...claim,
    spec: without(claim.spec, 'selector', 'dataSource', 'dataSourceRef'),
  }));
  if (volumeClaimTemplates.length === 0) return undefined;
  // In an existing namespace the job may adopt older claims, which the expiry must not delete.
  const retaining = without(spec, 'persistentVolumeClaimRetentionPolicy');
  return [
    { ...retaining, volumeClaimTemplates },
    "gets claims of its own, without the original's data",
  ];
}

function noteDevices(spec: JobSpec): Copy | undefined {
  if (!podFieldsOf(spec).resourceClaims?.length) return undefined;
  return [spec, 'waits until you create the objects that its resourceClaims name'];
}

/** A scheduled copy would repeat the original's work on shared data. */
function untriggered(spec: JobSpec): Copy | undefined {
  if (spec['schedule'] !== undefined)
    return [{ ...spec, suspend: true }, 'is suspended; `mezzo cron resume` starts its schedule'];
  if (spec.after?.length || spec['onDemand'] === true) return undefined;
  return [{ ...spec, onDemand: true }, 'runs only on demand'];
}

function withCopiedRuns(spec: JobSpec, context: CopyContext): Copy {
  const [run, ...notes] = copyJob(spec.jobTemplate?.spec ?? {}, context);
  return [{ ...spec, jobTemplate: { ...spec.jobTemplate, spec: run } }, ...notes];
}
