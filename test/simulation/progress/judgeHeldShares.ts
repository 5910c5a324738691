import { isSilent } from '../frameworkJobs.ts';
import { perResource, sum } from '../model/facts/amounts.ts';
import { canStart, type Demand, demandsOf, isPart } from '../model/fit/demands.ts';
import { hasRoom, isHopeless, withoutGuarantees } from '../model/fit/room.ts';
import { chargedScene } from '../model/observed/chargedScene.ts';
import { type Agent, isActive, type LivePod, ownerOf, poolOf } from '../model/observed/cluster.ts';
import type { Rest } from '../model/observed/restScene.ts';
import { dropping, policyBetween, type Scene, type SharedJob } from '../model/observed/scene.ts';
import { findVictims, standingsOf, staysWithin, type View } from '../model/shares/standings.ts';
import { viewsOf } from '../model/shares/viewsOf.ts';
import { isGuilty, type Verdict } from '../swarm/judges/judge.ts';
import { type Protection, protectionsAgainst, reasonNotToReclaim } from './shareProtections.ts';

// Under FairShare and at rest, a role with waiting work that fits holds its share of each pool.
//
// The other judges ask whether the rules owe a task some victims, so a right that is too wide hides
// its own harm from them. This one starts from the role that is short. It must find the protection
// that keeps the room from that role, and the run counts these by name.
//
// A pool can have several readings (`model/shares/readings.ts`). A fault counts if all of them show it. If
// only some do, the case is counted as one without a reference.

const SHORT = 'a role stays below its fair share';
const NO_REFERENCE = 'no reference for the shares';

/** Returns what must fit in the share. The parts of a gang count as one task of their whole size. */
function needOf({ scene }: View, { job, tasks }: Demand): { job: SharedJob; count: number } {
  if (tasks.every((task) => task === job)) return { job, count: tasks.length };
  const amounts = perResource((name) => sum(tasks, (task) => task.amounts[name]));
  const lacking = scene.jobs.find(
    ({ name, partOf }) =>
      partOf && partOf === job.partOf && scene.pods.every(({ task }) => task?.job !== name),
  );
  return { job: { ...(lacking ?? job), amounts }, count: 1 };
}

/** Returns the other roles with tasks against which the demand is within its entitlement. */
function giversFor(view: View, demand: Demand): readonly string[] {
  const { role } = demand.job;
  const roles = new Set(view.scene.pods.flatMap(({ task }) => task?.role ?? []));
  return [...roles].filter(
    (giver) =>
      giver !== role &&
      policyBetween(view.scene, role, giver).reclaim === 'FairShare' &&
      staysWithin(view, 'entitled', needOf(view, demand), giver),
  );
}

/** Whether the demand could start on the agents of one pool. */
function fitsOn(rest: Rest, demand: Demand, agents: readonly Agent[], scene: Scene): boolean {
  return demand.tasks.every((task) => task === demand.job)
    ? hasRoom(scene, demand.job, agents)
    : canStart(rest, demand, scene, (agent) => agents.includes(agent));
}

/** Whether tasks beyond the shares of their roles make room, if only these protections hold. */
function canReclaim(rest: Rest, view: View, demand: Demand, protections: readonly Protection[]) {
  const { scene } = rest;
  const givers = giversFor(view, demand);
  const mayTake = (standing: string, { task }: LivePod): boolean =>
    standing === 'borrowed' ||
    (standing === 'entitled' && staysWithin(view, 'base', needOf(view, demand), task?.role ?? ''));
  const isAllowed = (victims: readonly LivePod[]): boolean =>
    protections.every(({ forbids }) => !forbids?.(victims));
  const fitsIn = (after: Scene): boolean =>
    fitsOn(rest, demand, view.scene.agents, after) &&
    protections.every(({ withholds }) => !withholds?.(after));
  // Budgets are among the protections, so the search itself must not know them.
  const victims = findVictims(
    { ...scene, budgets: [] },
    {
      isCandidate: (pod) =>
        isActive(pod) &&
        view.scene.pods.includes(pod) &&
        pod.task?.tier === 'preemptible' &&
        givers.includes(pod.task.role),
      mayGoTogether: (set) =>
        isAllowed(set) &&
        [...standingsOf(view, set, demand.job, 'must')].every(([pod, standing]) =>
          mayTake(standing, pod),
        ),
      hasRoom: ({ pods }) => fitsIn(dropping(scene, (pod) => !pods.includes(pod))),
    },
  );
  return victims !== undefined || fitsIn(scene);
}

/** The reference does not know which Pods end with a part of a gang, or with a Pod of a tenant. */
const unknownVictims = (rest: Rest): Protection => ({
  name: NO_REFERENCE,
  forbids: (victims) =>
    victims.some((pod) => {
      const owner = ownerOf(rest.scene, pod);
      return owner && (isPart(rest, owner) || rest.run.tenants.has(owner.name));
    }),
});

/** Names the first protection without which, and without those before it, the demand would get room. */
function protectionIn(rest: Rest, view: View, demand: Demand, known: readonly Protection[]) {
  const protections = [unknownVictims(rest), ...known];
  const isEnough = (from: number) => canReclaim(rest, view, demand, protections.slice(from));
  if (isEnough(0)) return undefined;
  if (!isEnough(protections.length)) return 'the tasks beyond other shares make no room';
  return protections.find((_each, at) => isEnough(at + 1))?.name;
}

type Outcome = Omit<Verdict, 'subject'>;

/** Judges one reading of a pool. It has a view for each extreme of usage history. */
function judgeReading(rest: Rest, views: readonly View[], demand: Demand): Outcome {
  const short = views.filter((view) => giversFor(view, demand).length > 0);
  if (short.length === 0) return {};
  let excuse = reasonNotToReclaim(rest, demand);
  for (const view of short)
    for (const protections of protectionsAgainst(rest, view, demand))
      excuse ??= protectionIn(rest, view, demand, protections);
  return {
    fault: SHORT,
    excuse: excuse ?? (short.length < views.length && 'past use may have changed the shares'),
  };
}

/** Returns the outcome that says the most against the operator. */
const worstOf = (outcomes: readonly Outcome[]): Outcome =>
  outcomes.find(isGuilty) ??
  outcomes.find(({ excuse }) => excuse === NO_REFERENCE) ??
  outcomes.find(({ fault }) => fault) ??
  {};

function judgePool(rest: Rest, readings: readonly (readonly View[])[], demand: Demand): Outcome {
  const outcomes = readings.map((views) => judgeReading(rest, views, demand));
  const isOpen = outcomes.some(isGuilty) && !outcomes.every(isGuilty);
  return isOpen ? { fault: SHORT, excuse: NO_REFERENCE } : worstOf(outcomes);
}

/** Mezzo evicts nothing for the share of a silent framework. Source: docs/reference/framework-settings.md. */
const mayAskForShare = (scene: Scene, { job }: Demand): boolean =>
  job.tier === 'preemptible' &&
  !isSilent(job.framework) &&
  scene.pods.some(
    ({ task }) =>
      task &&
      task.role !== job.role &&
      policyBetween(scene, job.role, task.role).reclaim === 'FairShare',
  ) &&
  !isHopeless(scene, job);

export function judgeHeldShares(given: Rest): readonly Verdict[] {
  const scene = chargedScene(given);
  const rest = { ...given, scene };
  const demands = demandsOf(rest).filter((demand) => mayAskForShare(scene, demand));
  if (demands.length === 0) return [];
  const pools = Array.from(
    Map.groupBy(scene.agents, (agent) => poolOf(agent).name),
    ([pool, agents]) => ({ agents, readings: viewsOf(rest, pool) }),
  );
  const empty = { ...withoutGuarantees(scene), pods: [] };
  return demands.map((demand) => {
    const { job } = demand;
    const alone = { ...job, gang: undefined };
    const outcomes = pools
      .filter(({ agents }) => pools.length === 1 || hasRoom(empty, alone, agents))
      .map(({ readings }) => judgePool(rest, readings, demand));
    const subject = `${job.name} of role ${job.role} ("${job.status.pending?.summary}")`;
    return { subject, ...worstOf(outcomes) };
  });
}
