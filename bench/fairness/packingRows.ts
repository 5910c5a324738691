import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import type { Change } from '../../test/simulation/model/changes.ts';
import { job, nodes, role, type Trial } from '../../test/support/trial.ts';
import { after, type Row } from './row.ts';

export const gpuNodes = (count: number) => nodes(count, { cpus: 96, gpus: 8 });

/** Returns the nodes on which the Pods of a job run. */
export function nodesOf({ api }: Trial, name: string): readonly string[] {
  const pods = (api.list(PODS, {}).items as readonly Pod[]).filter(
    ({ metadata, status }) => metadata.labels?.['app'] === name && status?.phase === 'Running',
  );
  return [...new Set(pods.map(({ spec }) => spec.nodeName ?? ''))];
}

/** A job of role a with a time limit. Each of its tasks fills a node of 8 CPUs. */
export const timedJob = (name: string, width: number, runSeconds: number, isGang = width > 1) =>
  job(name, width, {
    role: 'a',
    cpus: 8,
    runSeconds,
    spec: { maxRunSeconds: runSeconds + 5, ...(isGang && { gang: { minCount: width } }) },
  });

/** Fills four nodes for 60 s, and submits the jobs 2 s apart. */
export async function queueUp(trial: Trial, jobs: readonly Change[]): Promise<void> {
  await trial.play([...nodes(4), role('a')]);
  for (const next of [timedJob('first', 4, 60), ...jobs]) await trial.play([next], 2);
}

export const PACKING_ROWS: readonly Row[] = [
  {
    row: 32,
    situation:
      '8 nodes of 8 GPUs; a service and a Deployment have 8 replicas of one GPU each; a task needs 8',
    right: 'starts at once; each service on 2 nodes',
    hasGuests: true,
    async measure(trial) {
      await trial.play([...gpuNodes(8), role('a'), job('a', 8, { gpus: 1 })]);
      await trial.play([job('guest', 8, { role: 'a', gpus: 1, isGuest: true })], 20);
      const seconds = await trial.timeToRun(job('large', 1, { role: 'a', gpus: 8 }));
      const counts = ['a', 'guest'].map((name) => nodesOf(trial, name).length).join(' and ');
      return {
        seen: `start ${after(seconds)}; ${trial.split('a', 'guest')} replicas on ${counts} nodes`,
        isRight: seconds <= 5 && counts === '2 and 2' && trial.split('a', 'guest') === '8:8',
      };
    },
  },
  {
    row: 33,
    situation: 'one node has 1 GPU left, another all 8 and CPU work; tasks of 1 and 8 GPUs come',
    right: '1:1',
    async measure(trial) {
      const on = (node: string) => ({
        role: 'a',
        nodeSelector: { 'kubernetes.io/hostname': node },
      });
      await trial.play([
        ...gpuNodes(2),
        role('a'),
        job('older', 1, { ...on('node-2'), gpus: 7, cpus: 14 }),
        job('plain', 1, { ...on('node-1'), cpus: 24 }),
      ]);
      await trial.play([job('small', 1, { role: 'a', gpus: 1, cpus: 8 })]);
      await trial.play([job('large', 1, { role: 'a', gpus: 8, cpus: 32 })]);
      const seen = trial.split('small', 'large');
      return { seen, isRight: seen === '1:1' && trial.split('older', 'plain') === '1:1' };
    },
  },
  {
    row: 38,
    situation: 'a cluster is full for 60 s; a small job of 60 s, a wide gang and a long job wait',
    right: 'the gang starts when the small job ends, before the long job',
    async measure(trial) {
      await queueUp(trial, [
        timedJob('small', 1, 60),
        timedJob('gang', 4, 60),
        timedJob('long', 2, 600),
      ]);
      const seconds = await trial.until(() => trial.running('gang') === 4);
      return {
        seen: `start ${after(seconds)}; ${trial.started('long')} tasks of the long job before it`,
        isRight: seconds <= 130 && trial.started('long') === 0,
      };
    },
  },
];
