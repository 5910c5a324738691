import { type AgentId, agentId } from '../../../../common/model/ids.ts';
import { decodeIndexRanges } from '../../../../common/model/indexRanges.ts';
import { jobKeyOf } from '../../../../common/model/job.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { poolOf } from '../../../../common/model/pools.ts';
import { fits, min, NO_RESOURCES, type Resources } from '../../../../common/model/resources.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { type Hold, PURPOSES } from '../../capacity/hold.ts';
import { ledgerOf } from '../../capacity/ledger.ts';
import { roomFor } from '../../capacity/roomFor.ts';
import { holdAllocation, taskAllocation } from '../../capacity/snapshot.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import { isGuarded } from '../../placement/heldQuota.ts';
import type { World } from '../../runtime/world.ts';
import { agentTakingSuccessors } from '../../scheduler/holds/agentTakingSuccessors.ts';
import type { HoldBook, HoldRequest, HoldSource } from '../../scheduler/holds/holdBook.ts';
import { pendingGroupOf, type Workload, type Workloads } from '../../scheduler/workload.ts';
import { byTierAndPriority } from '../../sharing/rank.ts';
import { jobOfPod } from '../../tasks/jobOfPod.ts';
import { isLeaving, type TaskView } from '../../tasks/taskView.ts';
import { tasksOf } from '../shared/gatherJob.ts';

interface Options {
  readonly world: World;
  readonly workloads: Workloads;
  readonly allocation: () => Pick<AllocationState, 'lastFigures' | 'agent'>;
}

/** An instance whose volume is on one agent, and whose task has ended or is being stopped. */
interface Vacancy {
  readonly instance: number;
  readonly agent: AgentId;
  readonly resources: Resources;
  readonly leaving: TaskView | undefined;
}

/**
 * Holds room for each instance whose volume is on one agent, until the instance runs there again.
 * The hold takes the room that tasks and earlier holds leave on the agent, up to the instance's
 * size. The agents are read from `status.localVolumes`, so a new leader knows them before its first
 * offer.
 */
export class VolumeHolds implements HoldSource {
  readonly #options: Options;
  /** The key is the job key. Only jobs with vacancies have an entry. */
  readonly #vacancies = new Map<string, readonly Vacancy[]>();
  readonly #changed = new Set<string>();

  constructor(options: Options) {
    this.#options = options;
    const { pods, serviceJobs } = options.world;
    const see = ({ metadata, status }: ServiceJobObject): void => {
      const key = jobKeyOf('ServiceJob', metadata.namespace ?? '', metadata.name);
      if (status?.localVolumes !== undefined || this.#vacancies.has(key)) this.#changed.add(key);
    };
    for (const job of serviceJobs.list()) see(job);
    serviceJobs.subscribe(({ object }) => see(object));
    pods.subscribe(({ object: pod }) => {
      const job = pod.metadata.annotations?.[ANNOTATION.hasState] && jobOfPod(pod);
      if (job) this.#changed.add(job.key);
    });
  }

  /** The cost depends only on the number of instances that wait. */
  addTo(book: HoldBook): void {
    const { world, workloads } = this.#options;
    for (const key of this.#changed) {
      const vacancies = vacanciesOf(world, key);
      if (vacancies.length === 0) this.#vacancies.delete(key);
      else this.#vacancies.set(key, vacancies);
    }
    this.#changed.clear();
    book.table.poll(() => [this.#changed.size]);
    const jobs = book.table.poll(() =>
      [...this.#vacancies.keys()].flatMap((key) => workloads.get(key) ?? []),
    );
    for (const workload of jobs.toSorted(byRank))
      for (const vacancy of this.#vacancies.get(workload.key) ?? []) {
        if (book.has({ ...vacancy, jobKey: workload.key })) continue;
        const holds = book.holds.filter(({ agent, guard }) => agent === vacancy.agent || guard);
        const key = `volume ${workload.key} ${vacancy.instance}`;
        const request = book.table.row(key, [workload, vacancy, holds], ({ topics }) => {
          topics.push(vacancy.agent);
          return this.#requestOf(workload, vacancy, holds);
        });
        book.add(request);
      }
  }

  #requestOf(
    workload: Workload,
    vacancy: Vacancy,
    holds: readonly Hold[],
  ): HoldRequest | undefined {
    const { world, workloads, allocation } = this.#options;
    const { key: jobKey, role, tier } = workload;
    const { instance, leaving } = vacancy;
    const target = { purpose: PURPOSES.volume, agent: vacancy.agent, role, tier, jobKey, instance };
    const needs = pendingGroupOf(workloads, target)?.resources ?? vacancy.resources;
    const node = world.nodes.get({ name: vacancy.agent });
    if (!node || !agentTakingSuccessors(world, allocation(), vacancy.agent)) return undefined;
    // The figures of the last cycle would not show the room that a Pod has just freed.
    const { agent } = allocation().agent(node);
    if (!fits(needs, agent.total)) return undefined;
    // The room of a preempted task goes to its preemptor.
    const victims = leaving === undefined || leaving.state.state === 'PREEMPTING' ? [] : [leaving];
    const { tasks } = ledgerOf(world.pods.byIndex('node', agent.id), []);
    const taken = [
      ...tasks.filter(({ key }) => key !== victims[0]?.key).map(taskAllocation),
      ...holds.filter((hold) => hold.agent === agent.id).map(holdAllocation),
    ];
    const mayStart = !holds.some((hold) => isGuarded(hold, workload, poolOf(agent).name));
    const resources = mayStart ? min(needs, roomFor(agent, role, taken).resources) : NO_RESOURCES;
    return { ...target, resources, needs, victims };
  }
}

const byRank = (left: Workload, right: Workload): number =>
  byTierAndPriority(left, right) || (left.key < right.key ? -1 : 1);

function vacanciesOf(world: World, jobKey: string): readonly Vacancy[] {
  const { namespace, name: jobName } = parseJobKey(jobKey);
  const job = world.serviceJobs.get({ namespace, name: jobName });
  const stored = job?.status?.localVolumes;
  if (job === undefined || stored === undefined || job.metadata.deletionTimestamp !== undefined)
    return [];
  const resources = parseResources(stored.resources);
  const live = tasksOf(world, job.metadata.uid ?? '').filter((task) => !task.terminal);
  const tasks = new Map(live.map((task) => [task.instance, task]));
  return stored.agents.flatMap(({ name, instances }) =>
    [...decodeIndexRanges(instances)].flatMap((instance) => {
      const task = tasks.get(instance);
      const isVacant =
        instance < (job.spec.instances ?? 1) && (task === undefined || isLeaving(task));
      return isVacant ? [{ instance, agent: agentId(name), resources, leaving: task }] : [];
    }),
  );
}
