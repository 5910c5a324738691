// The objects of a story, as its users write them. Only gangs have a setting of Mezzo.

import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { BATCH_JOBS, DEPLOYMENTS, STATEFUL_SETS } from '../../../common/schema/kubeKinds.ts';
import { crashesOf, type Story, type Team, type Workload } from './story.ts';

export const OWNER_REFS = {
  Deployment: DEPLOYMENTS,
  StatefulSet: STATEFUL_SETS,
  Job: BATCH_JOBS,
  CronJob: { ...BATCH_JOBS, kind: 'CronJob', plural: 'cronjobs' },
} as const satisfies Record<string, ResourceRef>;

export const refOf = ({ kind }: Workload): ResourceRef | undefined =>
  kind === 'Driver' || kind === 'Builds' ? undefined : OWNER_REFS[kind];

/** The name of the story's top-level role, and the prefix of its nodes and namespaces. */
export const idOf = ({ seed }: Story): string => `story-${seed}`;
export const unitOf = (story: Story): string => `example.com/${idOf(story)}`;
export const namespaceOf = (story: Story, team: Team): string => `${idOf(story)}-${team}`;

/** The parts of a template that rollouts change. */
export interface Revision {
  readonly image: number;
  readonly cpuMillis: number;
  readonly size: number;
  /** The value of the nodes' label `story`. */
  readonly nodes: string;
}

export const firstRevision = (story: Story, { size }: Workload): Revision => ({
  image: 1,
  cpuMillis: 10,
  size,
  nodes: idOf(story),
});

export function nodeOf(story: Story, index: number): KubeObject & { status: object } {
  const name = `${idOf(story)}-${index}`;
  const amounts = {
    cpu: '8',
    memory: '32Gi',
    pods: '110',
    [unitOf(story)]: `${story.unitsPerNode}`,
  };
  const labels = {
    'mezzo.dev/fake-node': 'true',
    'kubernetes.io/hostname': name,
    'kubernetes.io/os': 'linux',
    story: idOf(story),
  };
  return { metadata: { name, labels }, status: { capacity: amounts, allocatable: amounts } };
}

export function templateOf(
  story: Story,
  workload: Workload,
  revision = firstRevision(story, workload),
) {
  const { name, kind, replicas, traits } = workload;
  const annotations = {
    // The simulated kubelet takes these times to stop a Pod, and to run it.
    'mezzo.dev/fake-stop': '2s',
    ...(kind === 'CronJob' && { 'mezzo.dev/fake-run': '3s' }),
    ...(kind === 'Job' && traits.includes('gang') && { 'mezzo.dev/gang-size': `${replicas}` }),
  };
  const resources = {
    requests: { cpu: `${revision.cpuMillis}m`, memory: '16Mi' },
    limits: { [unitOf(story)]: `${revision.size}` },
  };
  const ofBatch = traits.includes('onFailure') ? 'OnFailure' : 'Never';
  return {
    metadata: { labels: { app: name }, annotations },
    spec: {
      nodeSelector: { story: revision.nodes },
      restartPolicy: kind === 'Deployment' || kind === 'StatefulSet' ? 'Always' : ofBatch,
      containers: [{ name: 'main', image: `registry.example/app:${revision.image}`, resources }],
    },
  };
}

/** Returns the spec of an owner. A Job has just enough retries for the crashes of its story. */
export function specOf(story: Story, workload: Workload): object {
  const { name, kind, replicas, traits } = workload;
  const template = templateOf(story, workload);
  const service = { replicas, selector: { matchLabels: { app: name } }, template };
  if (kind === 'Deployment') return service;
  if (kind === 'StatefulSet')
    return { ...service, ...(traits.includes('parallel') && { podManagementPolicy: 'Parallel' }) };
  const crashes = crashesOf(story.steps, name);
  const job = {
    template,
    parallelism: replicas,
    completions: kind === 'Job' && !traits.includes('gang') ? replicas + 1 : replicas,
    completionMode: traits.includes('indexed') ? 'Indexed' : 'NonIndexed',
    // A Job fails when its restarts reach the limit, but only when its failed Pods pass it.
    backoffLimit: traits.includes('onFailure') && crashes > 0 ? crashes + 1 : crashes,
  };
  if (kind === 'Job') return job;
  const jobTemplate = { metadata: { labels: { app: name } }, spec: job };
  return { schedule: '* * * * *', concurrencyPolicy: 'Forbid', jobTemplate };
}
