import { hasRoom } from '../sharing/room.ts';
import {
  activeTasks,
  cpus,
  dropping,
  openRecords,
  ownerOf,
  type Scene,
  type SharedJob,
  waitingJobs,
} from '../sharing/scene.ts';
import { Chronicle } from '../swarm/judges/chronicle.ts';
import { type LivePod, matches } from '../untidy/cluster.ts';
import type { Finding } from '../untidy/finding.ts';

/** Returns what is wrong with a cluster in which no Pod starts, stops or runs to an end. */
export const judgeRest = (scene: Scene, { lastCpus }: Chronicle): readonly Finding[] => [
  ...waitingJobs(scene).flatMap((job) => [
    ...judgeWaiting(scene, job),
    ...judgeFallback(scene, job, lastCpus.get(job.name)),
  ]),
  ...scene.jobs.flatMap((job) => [...judgeUpdate(scene, job), ...judgeHolds(job)]),
];

/** Whether production work can stop the task without regard to any other task. */
function isPlainVictim(scene: Scene, pod: LivePod): boolean {
  return (
    pod.task?.tier === 'preemptible' &&
    ownerOf(scene, pod)?.gang === undefined &&
    !scene.budgets.some(({ labels }) => matches(labels, pod.labels))
  );
}

/** Says how the job's next task gets room, if it certainly does. */
function roomFor(scene: Scene, job: SharedJob): 'free room' | 'the room of victims' | undefined {
  if (hasRoom(scene, job)) return 'free room';
  const afterVictims = dropping(scene, (pod) => isPlainVictim(scene, pod));
  const preempts = job.tier === 'production' && job.mayPreempt;
  return preempts && hasRoom(afterVictims, job) ? 'the room of victims' : undefined;
}

function judgeWaiting(scene: Scene, job: SharedJob): readonly Finding[] {
  const room = roomFor(scene, job);
  if (room === undefined) return [];
  const message = `${job.name} waits ("${job.status.pending?.summary ?? ''}"), but fits in ${room}`;
  return [{ oracle: 'due', kind: `a task does not get ${room}`, message }];
}

/** While a new template has found no room and the former one would, missing instances get the former one. */
function judgeFallback(scene: Scene, job: SharedJob, formerCpus = cpus(job)): readonly Finding[] {
  const former = { ...job, amounts: { ...job.amounts, cpus: formerCpus } };
  if (formerCpus === cpus(job) || !hasRoom(scene, former)) return [];
  const message = `${job.name} lacks an instance ("${readyMessage(job)}"), which fits with its former ${formerCpus}m CPUs`;
  return [{ oracle: 'due', kind: 'an update leaves a service below what it had', message }];
}

const readyMessage = ({ status }: SharedJob): string =>
  status.conditions?.find(({ type }) => type === 'Ready')?.message ?? '';

/**
 * The update may take the instances in any order, so it is due only if each successor has room. The
 * room of the job's extra instances, which have the highest numbers, counts as free.
 */
function judgeUpdate(scene: Scene, job: SharedJob): readonly Finding[] {
  const old = activeTasks(scene, job).filter((pod) => cpus(pod) !== cpus(job));
  const extra = activeTasks(scene, job)
    .filter((pod) => !old.includes(pod))
    .toSorted((a, b) => (a.instance ?? 0) - (b.instance ?? 0))
    .slice(Math.max(0, job.instances - old.length));
  const rooms = old.map((replaced) =>
    roomFor(
      dropping(scene, (pod) => pod === replaced || extra.includes(pod)),
      job,
    ),
  );
  if (old.length === 0 || rooms.includes(undefined) || waitingJobs(scene).includes(job)) return [];
  const message = `the update of ${job.name} waits ("${readyMessage(job)}"), but the successor of ${old[0]?.name} fits in ${rooms[0]}`;
  return [{ oracle: 'due', kind: `an update does not use ${rooms[0]}`, message }];
}

/** No task will end, so room that is still held will never be used. */
function judgeHolds(job: SharedJob): readonly Finding[] {
  const kinds = [
    ...openRecords(job).map(({ phase }) => `a preemption stays ${phase}`),
    ...(job.places.length > 0 ? ['room stays gathered'] : []),
  ];
  return kinds.map((kind) => ({ oracle: 'holds', kind, message: `${kind} for ${job.name}` }));
}
