// The work of three teams. None of it has a setting of Mezzo: `fake-run` is for the simulated nodes.

const ARGO = 'argoproj.io/v1alpha1';

/** Simulated nodes end a Pod after the time in this annotation. */
export const ENDS_SOON = { annotations: { 'mezzo.dev/fake-run': '3s' } };

const container = (cpus: number, version = 1) => ({
  name: 'main',
  image: `registry.example/app:${version}`,
  command: ['work'],
  resources: { requests: { cpu: `${cpus * 1000}m`, memory: '256Mi' } },
});

const service = (app: string, replicas: number, main: object) => ({
  replicas,
  selector: { matchLabels: { app } },
  template: { metadata: { labels: { app } }, spec: { containers: [main] } },
});

/** The canary of Argo's getting-started guide, with shorter pauses. */
export const rollout = (version: number) => ({
  apiVersion: ARGO,
  kind: 'Rollout',
  metadata: { namespace: 'shop', name: 'web' },
  spec: {
    ...service('web', 5, container(1, version)),
    strategy: {
      canary: {
        steps: [20, 40, 60, 80].flatMap((setWeight) => [{ setWeight }, { pause: { duration: 5 } }]),
      },
    },
  },
});

/** These Pods are the smallest, so they take any room that is not held. */
export const BACKLOG = {
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { namespace: 'shop', name: 'backlog' },
  spec: {
    parallelism: 14,
    completions: 1000,
    template: {
      metadata: { labels: { app: 'backlog' } },
      spec: { restartPolicy: 'Never', containers: [container(0.75)] },
    },
  },
};

export const MODEL = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { namespace: 'ml', name: 'model' },
  spec: service('model', 5, container(1.25)),
};

/** Each workflow has a long step and then two short ones, and no retries. */
export const WORKFLOWS = [2.5, 2, 1].map((cpus, index) => ({
  apiVersion: ARGO,
  kind: 'Workflow',
  metadata: { namespace: 'ml', name: `flow-${index}` },
  spec: {
    entrypoint: 'all',
    templates: [
      {
        name: 'all',
        steps: [
          [{ name: 'train', template: 'long' }],
          ['test', 'export'].map((name) => ({ name, template: 'short' })),
        ],
      },
      { name: 'long', container: container(cpus) },
      { name: 'short', container: container(1), metadata: ENDS_SOON },
    ],
  },
}));

/** Borrowers keep their room for 300 s, so these tasks must wait longer than Airflow's 120 s. */
export const AIRFLOW_TASKS = [2, 2, 1.5, 1.5, 1, 1, 1].map((cpus, index) => ({
  task_id: `load-${index}`,
  cpus,
  schedule_timeout_seconds: 900,
}));

/** This task shows what Airflow's default does. It is reported, and not judged. */
export const IMPATIENT_TASK = { task_id: 'impatient', cpus: 2 };
