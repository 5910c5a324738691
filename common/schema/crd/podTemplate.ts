import { z } from 'zod';
import { text } from './fields.ts';
import { kube } from './kubeMeta.ts';

/**
 * A Kubernetes PodTemplateSpec, as in a Deployment. The API server validates it when Mezzo creates
 * a Pod, so only the fields that Mezzo reads are typed here. Fields may be null, because rendered
 * Helm charts leave some empty.
 */

const open = (description: string) => kube({ description, keepsUnknown: true });

const amounts = (description: string) =>
  z
    .looseObject({})
    .nullish()
    .meta(open(`${description}, by Kubernetes resource name.`));

const Resources = z
  .looseObject({ requests: amounts('Resource requests'), limits: amounts('Resource limits') })
  .nullish()
  .meta(open('Requests and limits.'));

const list = <T extends z.ZodType>(entry: T, description: string) =>
  z
    .array(entry)
    .max(1024)
    .nullish()
    .meta(kube({ description, list: 'atomic' }));

const Container = z
  .looseObject({
    name: z.string().min(1).max(63).describe('Name of the container.'),
    image: text(1024, 'Image of the container.').nullish(),
    env: list(
      z.looseObject({ name: text(1024, 'Name of the variable.') }).meta(open('A variable.')),
      'Environment; MEZZO_INSTANCE, MEZZO_JOB and the parameters of the job come first, so values can refer to them as $(NAME).',
    ),
    ports: z
      .array(
        z
          .looseObject({
            name: text(15, 'Name of the port.').nullish(),
            containerPort: z.int().min(1).max(65535).describe('Port the program listens on.'),
          })
          .meta(open('A port.')),
      )
      .max(128)
      .nullish()
      .meta(kube({ description: 'Ports the program listens on.', list: 'atomic' })),
    resources: Resources,
    lifecycle: z
      .looseObject({
        preStop: z
          .looseObject({})
          .nullish()
          .meta(open('Hook that runs before the stop signal is sent.')),
      })
      .nullish()
      .meta(open('Hooks that run after the container starts and before it stops.')),
  })
  .meta(open('A container.'));

const containers = (description: string) =>
  z
    .array(Container)
    .max(64)
    .meta(kube({ description, list: { keys: ['name'] } }));

const Volume = z
  .looseObject({
    name: z.string().min(1).max(63).describe('Name of the volume.'),
    persistentVolumeClaim: z
      .looseObject({ claimName: text(253, 'Name of the claim, in the namespace of the job.') })
      .nullish()
      .meta(open('An existing PersistentVolumeClaim.')),
  })
  .meta(open('A volume.'));

const MEZZO_OWNS = (field: string) => ({
  rule: `!has(self.${field}) || !self.${field}.exists(k, k.startsWith('mezzo.dev/') || k.startsWith('executor-task.mezzo.dev/'))`,
  message: `mezzo.dev ${field} are set by Mezzo; choose another prefix`,
  fieldPath: `.${field}`,
});

const Metadata = z
  .looseObject({
    labels: z
      .record(z.string().max(317), z.string().max(63).describe('Value of the label.'))
      .nullish()
      .meta(kube({ description: 'Labels of the Pods.', maxProperties: 256 })),
    annotations: z
      .record(z.string().max(317), z.string().max(262_144).describe('Value of the annotation.'))
      .nullish()
      .meta(kube({ description: 'Annotations of the Pods.', maxProperties: 256 })),
    finalizers: list(text(317, 'Name of a finalizer.'), 'Finalizers of the Pods.'),
  })
  .nullish()
  .meta({
    ...open('Labels, annotations and finalizers of the Pods; other fields have no effect.'),
    ...kube({ rules: [MEZZO_OWNS('labels'), MEZZO_OWNS('annotations')] }),
  });

const Spec = z
  .looseObject({
    containers: containers('Containers of the Pod.').min(1),
    initContainers: containers(
      'Containers that run before the others, and sidecars: those with restartPolicy Always.',
    ).nullish(),
    volumes: z
      .array(Volume)
      .max(1024)
      .nullish()
      .meta(kube({ description: 'Volumes of the Pod.', list: { keys: ['name'] } })),
    resources: Resources,
    overhead: amounts('Overhead of the container runtime'),
    restartPolicy: text(
      16,
      'Whether the node restarts containers that end: Always, OnFailure or Never. An AdhocJob runs each Pod once; use its ' +
        'maxRetries instead.',
    ).nullish(),
    terminationGracePeriodSeconds: z
      .int()
      .min(0)
      .max(Number.MAX_SAFE_INTEGER)
      .nullish()
      .describe('Time between SIGTERM and SIGKILL.'),
    nodeName: text(253, 'Must be left out: Mezzo chooses the node.').nullish(),
    schedulerName: text(253, 'May only be default-scheduler.').nullish(),
    ephemeralContainers: list(
      z.looseObject({}).meta(open('A container.')),
      'Must be left out: ephemeral containers can only be added to running Pods.',
    ),
    schedulingGates: list(
      z.looseObject({}).meta(open('A gate.')),
      'Must be left out: Mezzo assigns each Pod to a node at creation.',
    ),
  })
  .meta({
    ...open('Any field of a PodSpec, as in a Deployment.'),
    ...kube({
      rules: [
        {
          rule: "!has(self.nodeName) || self.nodeName == ''",
          message:
            'Mezzo chooses the node; leave it out, and use constraints of the job, such as {attribute: hostname, operator: In, values: [a]}',
          fieldPath: '.nodeName',
        },
        {
          rule: "!has(self.schedulerName) || self.schedulerName in ['', 'default-scheduler']",
          message: 'Mezzo places the Pods of its jobs itself; leave it out',
          fieldPath: '.schedulerName',
        },
        {
          rule: '!has(self.ephemeralContainers) || self.ephemeralContainers.size() == 0',
          message:
            'can only be added to a running Pod, as kubectl debug does; leave them out, or make them containers',
          fieldPath: '.ephemeralContainers',
        },
        {
          rule: '!has(self.schedulingGates) || self.schedulingGates.size() == 0',
          message:
            'have no effect, as Mezzo assigns each Pod to a node at creation; leave them out',
          fieldPath: '.schedulingGates',
        },
      ],
    }),
  });

export const PodTemplate = z
  .looseObject({ metadata: Metadata, spec: Spec })
  .meta(
    open(
      'Pod template of a task, as in a Deployment. Use it for tasks that the template field cannot describe.',
    ),
  );
