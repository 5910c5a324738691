import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { API_VERSION, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { BUSYBOX_IMAGE } from '../../../local-cluster/images/baseImages.ts';
import type { TestCluster } from '../../../local-cluster/testCluster.ts';
import { until } from '../../e2e/until.ts';
import { Reader } from '../../support/reader.ts';
import type { WriterPod } from './writerPod.ts';

const PATIENCE_MS = 10 * 60_000;
const UPDATE_MS = 15 * 60_000;
/** Records that the two other instances must take while the third has no room. */
const RECORDS_WITHOUT_VICTIM = 1_000;

interface Scene {
  readonly cluster: TestCluster;
  readonly job: string;
  readonly writer: WriterPod;
  /** The Pods to replace. */
  readonly victims: readonly Pod[];
  /** Counts the repetitions of all disturbances, from 1. */
  readonly round: number;
}

/** An event that replaces Pods of a store. */
export interface Disturbance {
  readonly name: string;
  /** The numbers of the instances that it replaces. */
  readonly instances: readonly number[];
  /** Resolves when the old Pods have stopped, and nothing keeps the new ones from starting. */
  cause(scene: Scene): Promise<unknown>;
}

export const DISTURBANCES: readonly Disturbance[] = [
  { name: 'rolling update', instances: [0, 1, 2], cause: update },
  {
    name: 'deleted Pod',
    instances: [0],
    cause: ({ cluster, victims }) =>
      cluster.kubectl(['delete', 'pod', '--wait=false', ...victims.map(nameOf)]),
  },
  { name: 'preemption', instances: [1], cause: preempt },
  { name: 'drain', instances: [2], cause: drain },
];

const nameOf = ({ metadata }: Pod): string => metadata.name;

/** Rolls out a template that differs in an annotation. */
async function update({ cluster, job, round }: Scene): Promise<void> {
  const reader = new Reader(cluster);
  const read = async () => (await reader.get<ServiceJobObject>(SERVICE_JOBS, job)).status?.update;
  const before = (await read())?.targetHash;
  const annotations = { 'example.com/round': String(round) };
  const patch = JSON.stringify({ spec: { podTemplate: { metadata: { annotations } } } });
  await cluster.kubectl(['patch', `sj/${job}`, '--type=merge', '-p', patch]);
  const isOver = async (): Promise<boolean> => {
    const now = await read();
    return now?.state === 'ROLLED_FORWARD' && now.targetHash !== before;
  };
  await until(`the update of ${job}`, isOver, UPDATE_MS);
}

/** Empties the victim's node with a maintenance window. Its local volume makes it wait for the end. */
async function drain({ cluster, writer, victims }: Scene): Promise<void> {
  const agents = victims.map(({ spec }) => spec.nodeName);
  const spec = { agents, mode: 'Drain', start: new Date().toISOString(), durationSeconds: 3_600 };
  const [kind, name] = ['MaintenanceWindow', 'repair'];
  await cluster.apply(JSON.stringify({ apiVersion: API_VERSION, kind, metadata: { name }, spec }));
  const ready = 'jsonpath={.status.conditions[?(@.type=="Ready")].status}';
  const isDrained = async (): Promise<boolean> =>
    (await cluster.kubectl(['get', kind, name, '-o', ready])) === 'True';
  await until(`the drain of ${agents.join()}`, isDrained, PATIENCE_MS);
  await writer.untilAcknowledged((await writer.acknowledged()) + RECORDS_WITHOUT_VICTIM);
  await cluster.kubectl(['delete', kind, name]);
}

/** Runs a job with a higher priority that needs almost all CPUs of the victim's node. */
async function preempt({ cluster, job, writer, victims }: Scene): Promise<void> {
  const values = victims.map(({ spec }) => spec.nodeName);
  const urgent = {
    apiVersion: API_VERSION,
    kind: SERVICE_JOBS.kind,
    metadata: { name: 'urgent' },
    spec: {
      role: '*',
      tier: 'production',
      priority: 1,
      constraints: [{ attribute: 'hostname', operator: 'In', values }],
      template: {
        image: BUSYBOX_IMAGE,
        command: ['sleep', '86400'],
        resources: { cpus: '1800m', mem: '16Mi' },
        killGraceSeconds: 1,
      },
    },
  };
  const reader = new Reader(cluster);
  const statusOf = async (name: string) =>
    (await reader.get<ServiceJobObject>(SERVICE_JOBS, name)).status;
  await cluster.apply(JSON.stringify(urgent));
  const hasPreempted = async (): Promise<boolean> =>
    (await statusOf('urgent'))?.counts?.running === 1 &&
    (await statusOf(job))?.preempted !== undefined;
  await until(`the job urgent to preempt an instance of ${job}`, hasPreempted, PATIENCE_MS);
  await writer.untilAcknowledged((await writer.acknowledged()) + RECORDS_WITHOUT_VICTIM);
  await cluster.kubectl(['delete', 'sj', 'urgent']);
}
