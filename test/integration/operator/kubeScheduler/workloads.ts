// Manifests of Kubernetes's own workloads. Each is named after the label `app` of its template.

interface TemplateOptions {
  /** Defaults to 500m, a quarter of a fake node. */
  readonly cpu?: string;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly spec?: object;
}

export const podTemplate = (
  app: string,
  { cpu = '500m', annotations = {}, spec }: TemplateOptions = {},
) => ({
  metadata: { labels: { app }, annotations },
  spec: {
    containers: [
      {
        name: 'main',
        image: 'registry.example/app:1',
        resources: { requests: { cpu, memory: '32Mi' } },
      },
    ],
    ...spec,
  },
});

type Template = ReturnType<typeof podTemplate>;

const replicated =
  (kind: string, more: object = {}) =>
  (template: Template, replicas: number) => ({
    apiVersion: 'apps/v1',
    kind,
    metadata: { name: template.metadata.labels.app },
    spec: { replicas, selector: { matchLabels: template.metadata.labels }, template, ...more },
  });

export const deployment = replicated('Deployment');
export const statefulSet = replicated('StatefulSet', { podManagementPolicy: 'OrderedReady' });

/** An indexed Job that fails as soon as one of its Pods fails or is deleted. */
export const indexedJob = (template: Template, size: number, more: object = {}) => ({
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name: template.metadata.labels.app },
  spec: {
    completionMode: 'Indexed',
    completions: size,
    parallelism: size,
    backoffLimit: 0,
    template: { ...template, spec: { ...template.spec, restartPolicy: 'Never' } },
    ...more,
  },
});

export const yearlyCronJob = ({ metadata, spec }: ReturnType<typeof indexedJob>) => ({
  apiVersion: 'batch/v1',
  kind: 'CronJob',
  metadata,
  spec: { schedule: '@yearly', jobTemplate: { spec } },
});
