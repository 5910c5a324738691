import { DEPLOYMENTS } from '../../../common/schema/kubeKinds.ts';
import type { DeploymentObject } from '../guests/guestFacts.ts';
import { NAMESPACE } from '../jobs.ts';
import { isWithin } from '../model/facts/amounts.ts';
import { burstOf, endsBurst, passesBursts } from '../model/fit/bursts.ts';
import { canStart, type Demand } from '../model/fit/demands.ts';
import { ESSENTIAL, gradeOf, hasExempt } from '../model/fit/essential.ts';
import { isPinned, missedNodes } from '../model/fit/nominations.ts';
import { meetsRefusedLimit, refusingBudgets, without } from '../model/fit/reference.ts';
import { hasRoom } from '../model/fit/room.ts';
import { type Agent, type LivePod, matches, ownerOf } from '../model/observed/cluster.ts';
import { type Rest, recordOf } from '../model/observed/restScene.ts';
import {
  activeTasks,
  branch,
  leafOf,
  nextCount,
  policyBetween,
  quorum,
  type Scene,
  type SharedJob,
} from '../model/observed/scene.ts';
import { combinations } from '../model/shares/combinations.ts';
import { exceeds, staysWithin, type View } from '../model/shares/standings.ts';
import { firstExcuse } from '../swarm/judges/judge.ts';
import { outdatedTasks, replaceable } from './judgeServices.ts';

// All that may keep a role below its fair share. Each protection is as narrow as its rule.
// Source: docs/concepts/sharing.md.

/** The eviction of an extra Pod that has run `minRunSeconds` is due after the delay of the policy, and a pass. */
const RECLAIM_MS = 60_000;

export interface Protection {
  /** The excuse under which its cases are counted. */
  readonly name: string;
  /** Whether it forbids a fair share to take these victims together. */
  readonly forbids?: (victims: readonly LivePod[]) => boolean;
  /** Whether it keeps the demand from the room that is free in this scene. */
  readonly withholds?: (after: Scene) => boolean;
}

/**
 * Whether a Deployment that may shrink has all its replicas, and its extra Pod fits in the room of an old one.
 * Mezzo never evicts the last Pod, or one that a budget needs, so the extra Pod must then find other room.
 */
function awaitsOldPod(rest: Rest, job: SharedJob): boolean {
  const deployment = rest.facts.api.peek(DEPLOYMENTS, { namespace: NAMESPACE, name: job.name });
  const { replicas = Infinity } = (deployment as DeploymentObject | undefined)?.spec ?? {};
  const needed = rest.scene.budgets
    .filter(({ labels }) => matches(labels, job.labels))
    .map(({ desired = 0 }) => desired);
  const { length } = activeTasks(rest.scene, job);
  return (
    length >= replicas &&
    length > Math.max(1, ...needed) &&
    !rest.run.plans.get(job.name)?.staysWhole &&
    replaceable(rest, job).length > 0
  );
}

/** Says why the demand reclaims nothing, whoever has its room. */
export function reasonNotToReclaim(rest: Rest, demand: Demand): string | undefined {
  const { job, tasks } = demand;
  const reasons = {
    'its role may not preempt': !job.mayPreempt,
    'the limit of a refused Quota evicts nothing': rest.scene.agents.every((agent) =>
      meetsRefusedLimit(rest.scene, job, agent),
    ),
    'its job pauses after abandoned attempts': job.isPaused,
    'a released Pod is pinned': isPinned(rest, demand),
    'the extra Pod of a rollout gets the room of an old one': awaitsOldPod(rest, job),
    'another gang gathers':
      tasks.length > 1 &&
      rest.scene.jobs.some(
        ({ name, gang, status }) => name !== job.name && gang && status.gathering,
      ),
  };
  return firstExcuse(reasons);
}

/**
 * Whether the job's branch may have been ahead of the owner of a burst, when that burst began.
 * A branch that had never run a task was not.
 */
function wasAhead({ facts }: Rest, { role }: SharedJob, owner: SharedJob): boolean {
  const [path = role] = branch(role, owner.role);
  const ageMs = facts.api.clock.nowMs() - Date.parse(burstOf(owner)?.since ?? '');
  return facts.pods.some(
    ({ role: payer, placed }) =>
      payer && placed && placed.atMs <= facts.nowMs - ageMs && isWithin(leafOf(payer), path),
  );
}

/** The status only says that there is a burst, which `judgeBursts.ts` checks. */
const hasBurstAgainst = (rest: Rest, owner: SharedJob, job: SharedJob): boolean =>
  Date.parse(burstOf(owner)?.until ?? '') > rest.scene.nowMs && wasAhead(rest, job, owner);

function burstProtection(rest: Rest, job: SharedJob): Protection {
  const { scene } = rest;
  const owners = scene.jobs.filter(
    (owner) => hasBurstAgainst(rest, owner, job) && !passesBursts(scene, job, owner),
  );
  return {
    name: 'a burst, against a role that was ahead',
    forbids: (victims) => owners.some((owner) => endsBurst(scene, owner, victims)),
  };
}

const isAmong =
  (agents: readonly Agent[]) =>
  (agent: Agent): boolean =>
    agents.some(({ name }) => name === agent.name);

/** Accumulated room is kept from entitled work only for work that has as good a right. */
function accumulatedRoom(rest: Rest, view: View, demand: Demand): Protection {
  const { role } = demand.job;
  const isInPool = isAmong(view.scene.agents);
  const isKept = view.scene.jobs.some(
    (job) =>
      job.status.gathering &&
      job.name !== demand.name &&
      (job.role === role ||
        job.tier === 'production' ||
        hasBurstAgainst(rest, job, demand.job) ||
        staysWithin(view, 'entitled', { job, count: nextCount(view.scene, job) }, role)),
  );
  return {
    name: 'room is gathered for work with as good a right',
    withholds: (after) => isKept && !canStart(rest, demand, after, isInPool),
  };
}

/** Returns each way to choose, in every role, one Pod of a rollout that is still too young for the taker. */
function choicesOfExtraPods(rest: Rest, taker: SharedJob): readonly (readonly LivePod[])[] {
  const { facts, scene } = rest;
  const extra = scene.pods.filter((pod) => {
    const owner = ownerOf(scene, pod);
    const startMs = recordOf(facts, pod).placed?.atMs ?? 0;
    if (!owner?.isUnnamed || pod.state !== 'starting') return false;
    const old = outdatedTasks(rest, owner);
    const minRunMs = 1000 * policyBetween(scene, taker.role, owner.role).minRunSeconds;
    return old.length > 0 && !old.includes(pod) && facts.nowMs - startMs < minRunMs + RECLAIM_MS;
  });
  return combinations([...Map.groupBy(extra, ({ task }) => task?.role).values()]);
}

/** A role does not pay for its extra Pod with an essential task that the share covers. */
function standsForExtraPod(view: View, extra: readonly LivePod[], pod: LivePod): boolean {
  if (extra.includes(pod) || gradeOf(view.scene, pod) !== ESSENTIAL) return extra.includes(pod);
  const scene = without(view.scene, extra);
  const hasExtraPod = extra.some(({ task }) => task?.role === pod.task?.role);
  return hasExtraPod && !exceeds({ ...view, scene }, pod, 'entitled', 'must');
}

/** Returns the scene in which a service of guests needs one Pod or one gang, also in a rollout. */
const withMinimums = (scene: Scene): Scene => ({
  ...scene,
  jobs: scene.jobs.map((job) => ({ ...job, needed: Math.min(job.needed ?? 0, quorum(job)) })),
});

/** Returns the protections that hold against the demand, once for each choice that the operator has. */
export function protectionsAgainst(
  rest: Rest,
  view: View,
  demand: Demand,
): readonly (readonly Protection[])[] {
  const { scene } = rest;
  const minimums = { ...withMinimums(scene), budgets: [] };
  const onlyBudgets = { ...scene, jobs: [] };
  const missed = missedNodes(rest, demand);
  const agents = rest.scene.agents.map((agent) =>
    missed.includes(agent.name) ? { ...agent, isCordoned: true } : agent,
  );
  return choicesOfExtraPods(rest, demand.job).map((extra) => [
    {
      name: 'one extra Pod of a rollout, for minRunSeconds',
      forbids: (victims) => victims.some((pod) => standsForExtraPod(view, extra, pod)),
    },
    burstProtection(rest, demand.job),
    accumulatedRoom(rest, view, demand),
    {
      name: 'kube-scheduler passes over its only room',
      withholds: (after) =>
        agents.some((agent) => agent.isCordoned) &&
        !hasRoom({ ...after, agents }, demand.job, agents.filter(isAmong(view.scene.agents))),
    },
    {
      name: 'a disruption budget',
      forbids: (victims) =>
        refusingBudgets(scene, victims).length > 0 || hasExempt(onlyBudgets, victims),
    },
    {
      name: 'an essential guest without a named tier',
      forbids: (victims) => hasExempt(minimums, victims),
    },
  ]);
}
