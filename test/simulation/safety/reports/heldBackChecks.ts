import { isWithin, RESOURCES } from '../../model/facts/amounts.ts';
import { accumulatesOn } from '../../model/fit/accumulated.ts';
import { freeOn } from '../../model/fit/books.ts';
import { faultsOn, without } from '../../model/fit/reference.ts';
import {
  type Agent,
  type Cluster,
  isOpen,
  type Job,
  type LivePod,
} from '../../model/observed/cluster.ts';

export const isTooSmall = (job: Job, { allocatable }: Agent): boolean =>
  RESOURCES.some((name) => (job.amounts[name] ?? 0) > (allocatable[name] ?? 0));

const isShort = (cluster: Cluster, job: Job, agent: Agent): boolean =>
  faultsOn(cluster, job, agent).some((code) => code.startsWith('Insufficient:'));

const holdsRoomOn = ({ status, update }: Job, { name }: Agent): boolean =>
  update !== undefined ||
  (status.preemptions ?? []).some((record) => isOpen(record) && record.agent === name);

/** Whether the task would have the resources if the agent had no reservations, and not these Pods. */
const fitsWithout = (cluster: Cluster, job: Job, agent: Agent, pods: readonly LivePod[]): boolean =>
  !isShort({ ...without(cluster, pods), pools: [] }, job, agent);

const holdsOn = ({ pods }: Cluster, { name }: Agent): readonly LivePod[] =>
  pods.filter(({ node, holdFor }) => node === name && holdFor !== undefined);

type Test = (cluster: Cluster, job: Job, agent: Agent, detail: string) => boolean;

/** The checks that name what occupies an agent. Each is true only if that is really in the way. */
const OCCUPANTS: { readonly [code: string]: Test } = {
  ForeignPods: (cluster, job, agent) => {
    const pods = cluster.pods.filter(({ task }) => task === undefined);
    return !isTooSmall(job, agent) && isShort({ ...cluster, pods, pools: [] }, job, agent);
  },
  ReservedForRole: (cluster, job, agent, role) =>
    !isWithin(job.role, role) &&
    RESOURCES.some((name) => freeOn(cluster, agent, name, role).reserved > 0) &&
    isShort(cluster, job, agent) &&
    !isShort({ ...cluster, pools: [] }, job, agent),
  StuckTerminating: (cluster, job, agent) => {
    const stuck = cluster.pods.filter(
      ({ node, state }) => node === agent.name && state === 'stuck',
    );
    return (
      stuck.length > 0 &&
      isShort(cluster, job, agent) &&
      fitsWithout(cluster, job, agent, [...stuck, ...holdsOn(cluster, agent)])
    );
  },
  HeldForThisJob: (cluster, job, agent) =>
    holdsRoomOn(job, agent) ||
    (accumulatesOn(job).includes(agent.name) && fitsWithout(cluster, job, agent, [])),
  HeldForOtherJob: (cluster, job, agent) =>
    cluster.jobs.some((other) => other !== job && holdsRoomOn(other, agent)) ||
    (holdsOn(cluster, agent).length > 0 &&
      isShort(cluster, job, agent) &&
      fitsWithout(cluster, job, agent, holdsOn(cluster, agent))),
};

/** Whether a value of `status.pending.heldBack[].check` is true of the agent. */
export function isCheckTrue(cluster: Cluster, job: Job, agent: Agent, check: string): boolean {
  // The reference names a taint by its key alone.
  const [code = '', detail = ''] = check.replace(/=.*/, '').split(':');
  const test = OCCUPANTS[code];
  if (test !== undefined) return test(cluster, job, agent, detail);
  return faultsOn(cluster, job, agent).some((fault) =>
    detail === '' ? fault.split(':')[0] === code : fault === `${code}:${detail}`,
  );
}
