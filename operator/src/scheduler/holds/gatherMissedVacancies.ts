import { podSetKeyOf } from '../../../../common/model/guest.ts';
import { agentId } from '../../../../common/model/ids.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { resourcesOf, subtract } from '../../../../common/model/resources.ts';
import { hasOtherScheduler } from '../../../../common/schema/guestTier.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { Hold } from '../../capacity/hold.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { quotaLedgerAt } from '../../placement/clusterFigures.ts';
import { seenNodeOf } from '../../placement/gather/seenCluster.ts';
import { quotaUseOf } from '../../placement/quotaChecks.ts';
import type { World } from '../../runtime/world.ts';
import { isReplica } from '../../tasks/ownerKinds.ts';
import { timeOf } from '../../tasks/podTimes.ts';
import { ownerKeyOfPod } from '../../tasks/shownJob.ts';
import { decideMissedVacancies, type FreeAgent } from './decideMissedVacancies.ts';
import { FIRST_SUCCESSOR, type OldGuest } from './replacements.ts';
import type { SuccessorHolds } from './successorHolds.ts';

interface Sources {
  readonly world: Pick<World, 'pods' | 'podSets' | 'nodes'>;
  readonly allocation: Pick<AllocationState, 'agent' | 'snapshot'>;
  readonly holds: readonly Hold[];
  readonly successors: Pick<SuccessorHolds, 'vacanciesOfOwner' | 'vacanciesOf'>;
}

const podSetOf = ({ metadata, guest }: Pod): string =>
  podSetKeyOf(metadata.namespace ?? '', guest?.set ?? '');

const isOfService = (pod: Pod): boolean =>
  isReplica(pod) && !pod.guest?.fault && !hasOtherScheduler(pod);

/**
 * A new leader calls this function. Returns the guests that probably ended since `awayFromMs`,
 * while no operator ran, so that their room can be held for the gated Pods that replace them.
 */
export function gatherMissedVacancies(sources: Sources, awayFromMs: number): readonly OldGuest[] {
  const byOwner = Map.groupBy(gatedWithoutRoom(sources), (pod) => ownerKeyOfPod(pod) ?? '');
  const services = [...byOwner].map(([owner, waiting]) => serviceFacts(sources, owner, waiting));
  const free = () => {
    const gathered = sources.allocation.snapshot();
    return {
      agents: freeAgents(sources),
      quota: quotaUseOf(gathered.snapshot, quotaLedgerAt(gathered)),
    };
  };
  return decideMissedVacancies(services, free, awayFromMs).map((task) => {
    const { guest, metadata } = task.pod;
    const jobKey = podSetOf(task.pod);
    // `task` is a gated Pod on the guessed agent. The old Pod is gone, so a copy stands for it.
    const pod = { guest, metadata: { ...metadata, uid: `before-${metadata.uid}` } };
    const instance = guest?.instance ?? 0;
    return { ...task, pod, jobKey, jobUid: jobKey, instance, terminal: true, terminalAtMs: 0 };
  });
}

/** Leaves out the PodSets that preempt or accumulate: their status says where their Pods will run. */
function gatedWithoutRoom({ world, holds, successors }: Sources): readonly Pod[] {
  const withHolds = new Set(holds.map(({ jobKey }) => jobKey));
  const makingRoom = new Set(
    withHolds.values().filter((key) => successors.vacanciesOf(key).length === 0),
  );
  return world.pods
    .byIndex('unboundGuest', 'gated')
    .filter((pod) => isOfService(pod) && !makingRoom.has(podSetOf(pod)));
}

function serviceFacts({ world, successors }: Sources, owner: string, waiting: readonly Pod[]) {
  const placed = world.pods
    .byIndex('guestOwner', owner)
    .filter((pod) => pod.spec.nodeName && isReplica(pod));
  // A Pod that has started in a vacancy has an instance number from `FIRST_SUCCESSOR` on.
  const inVacancies = placed.filter(({ guest }) => (guest?.instance ?? 0) >= FIRST_SUCCESSOR);
  const { metadata, guest } = waiting[0] as Pod;
  const { status } = world.podSets.get({ ...metadata, name: guest?.set ?? '' }) ?? {};
  return {
    waiting,
    // Each time is -Infinity if that has never happened.
    lastSuccessionMs: Math.max(...inVacancies.map((pod) => pod.guest?.admittedAtMs ?? 0)),
    lastPreemptedMs: Math.max(...(status?.preempted ?? []).map(({ at }) => timeOf(at) ?? 0)),
    placed: placed[0],
    vacancies: successors.vacanciesOfOwner(owner).length,
  };
}

function freeAgents({ world, allocation, holds }: Sources): readonly FreeAgent[] {
  const heldOn = Map.groupBy(holds, ({ agent }) => agent);
  return world.nodes.list().map((node) => {
    const id = agentId(node.metadata.name);
    const { agent, ledger } = allocation.agent(node);
    const taken = [...ledger.tasks, ...agent.reservations, ...(heldOn.get(id) ?? [])];
    const free = subtract(agent.total, resourcesOf(taken));
    return { id, node: seenNodeOf(node), pool: poolOf(agent).name, free };
  });
}
