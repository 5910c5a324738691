import { entitlements } from '../../sharing/entitlements.ts';
import { hasRoom, isHopeless } from '../../sharing/room.ts';
import { dropping, isActive, policyBetween, type Scene } from '../../sharing/scene.ts';
import { findVictims, standingsOf, staysWithin, type View } from '../../sharing/standings.ts';
import type { LivePod } from '../../untidy/cluster.ts';
import { type Demand, demandsOf } from './demands.ts';
import type { Verdict } from './judge.ts';
import { withExtremeFactors } from './pastUse.ts';
import { plainSceneOf } from './plainScene.ts';
import type { Rest } from './restScene.ts';
import { type Protection, protectionsAgainst, reasonNotToReclaim } from './shareProtections.ts';

// Under FairShare and at rest, a role with waiting work that fits holds its share.
//
// The other judges ask whether the rules owe a task some victims, so a right that is too wide hides
// its own harm from them. This one starts from the role that is short. It must find the protection
// that keeps the room from that role, and the run counts these by name.

const SHORT = 'a role stays below its fair share';

/** Returns the other roles with tasks against which the demand is within its entitlement. */
function giversFor(view: View, { job, tasks }: Demand): readonly string[] {
  const roles = new Set(view.scene.pods.flatMap(({ task }) => task?.role ?? []));
  return [...roles].filter(
    (giver) =>
      giver !== job.role &&
      policyBetween(view.scene, job.role, giver).reclaim === 'FairShare' &&
      staysWithin(view, 'entitled', { job, count: tasks.length }, giver),
  );
}

/** Whether tasks beyond the shares of their roles make room, if only these protections hold. */
function canReclaim(view: View, demand: Demand, protections: readonly Protection[]): boolean {
  const [{ scene }, { job, tasks }] = [view, demand];
  const givers = giversFor(view, demand);
  const mayTake = (standing: string, { task }: LivePod): boolean =>
    standing === 'borrowed' ||
    (standing === 'entitled' &&
      staysWithin(view, 'base', { job, count: tasks.length }, task?.role ?? ''));
  const isAllowed = (victims: readonly LivePod[]): boolean =>
    protections.every(({ forbids }) => !forbids?.(victims));
  const fitsIn = (after: Scene): boolean =>
    hasRoom(after, job) && protections.every(({ withholds }) => !withholds?.(after));
  // Budgets are among the protections, so the search itself must not know them.
  const victims = findVictims(
    { ...scene, budgets: [] },
    {
      isCandidate: (pod) =>
        isActive(pod) && pod.task?.tier === 'preemptible' && givers.includes(pod.task.role),
      mayGoTogether: (set) =>
        isAllowed(set) &&
        [...standingsOf(view, set, job, 'must')].every(([pod, standing]) => mayTake(standing, pod)),
      hasRoom: ({ pods }) => fitsIn(dropping(scene, (pod) => !pods.includes(pod))),
    },
  );
  return victims !== undefined || fitsIn(scene);
}

/** Names the first protection without which, and without those before it, the demand would get room. */
function protectionIn(view: View, demand: Demand, protections: readonly Protection[]) {
  if (canReclaim(view, demand, protections)) return undefined;
  if (!canReclaim(view, demand, [])) return 'the tasks beyond other shares make no room';
  return protections.find((_each, at) => canReclaim(view, demand, protections.slice(at + 1)))?.name;
}

function judgeDemand(rest: Rest, views: readonly View[], demand: Demand): Verdict {
  const { job } = demand;
  const subject = `${job.name} of role ${job.role} ("${job.status.pending?.summary}")`;
  const short = views.filter((view) => giversFor(view, demand).length > 0);
  if (short.length === 0) return { subject };
  const excuse =
    reasonNotToReclaim(rest, demand) ??
    short
      .flatMap((view) =>
        protectionsAgainst(rest, view, demand).map((each) => protectionIn(view, demand, each)),
      )
      .find(Boolean) ??
    (short.length < views.length && 'past use may have changed the shares');
  return { subject, fault: SHORT, excuse };
}

export function judgeHeldShares(rest: Rest): readonly Verdict[] {
  const { scene } = rest;
  const demands = demandsOf(rest).filter(
    ({ job }) =>
      job.tier === 'preemptible' &&
      scene.pods.some(
        ({ task }) =>
          task &&
          task.role !== job.role &&
          policyBetween(scene, job.role, task.role).reclaim === 'FairShare',
      ) &&
      !isHopeless(scene, job),
  );
  if (demands.length === 0) return [];
  const plain = plainSceneOf(rest);
  if (plain === undefined)
    return demands.map(({ name }) => ({
      subject: name,
      fault: SHORT,
      excuse: 'no reference for the shares',
    }));
  // The plain entitlements leave out the memory of revocable tasks, so a role's use must do so too.
  const pods = scene.pods.map((pod): LivePod => {
    const { task, ...foreign } = pod;
    return task?.tier === 'revocable' ? foreign : pod;
  });
  const views = withExtremeFactors({ ...rest, scene: plain }).map((each) => ({
    scene: { ...scene, pods },
    entitled: entitlements(each),
  }));
  return demands.map((demand) => judgeDemand(rest, views, demand));
}
