import { lazy } from '../../../common/model/memo.ts';
import { ownerKeyOf } from '../../../common/model/ownerKey.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import type { PresentReport } from '../../../common/schema/http/presentReports.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { API_VERSION, POD_SETS, type PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { podRequests } from '../../../common/schema/podRequests.ts';
import type { Cluster } from '../cluster.ts';
import type { Answer, Call } from '../command.ts';
import { explainFront, type WaitingJob } from '../job/explainFront.ts';
import { describeLastEviction } from '../job/lastEviction.ts';
import { withReport } from '../operator/presentReports.ts';
import { explainPods, isUnschedulable, type PodEvent, waitsForMezzo } from './explainPods.ts';
import { explainUnheeded } from './explainUnheeded.ts';
import type { Owners } from './orOwner.ts';
import { obstacleOf } from './ownerState.ts';
import { type Listed, type Owner, ownersOf } from './owners.ts';

/**
 * Explains why a Pod, or the Pods of an owner, wait, and which of their settings have no effect.
 * Without `ask`, or without an answer, the reasons are those of the stored PodSets.
 */
export async function whyPods(
  owners: Owners,
  { cluster, now }: Call,
  ask?: (pods: Owner['pods']) => Promise<readonly PresentReport[]>,
): Promise<Answer> {
  const pods = owners.flatMap((owner) => owner.pods);
  const obstacles = owners
    .flatMap((owner) => [owner, ...(owner.runs?.slice(0, 1) ?? [])])
    .flatMap(({ object }) => obstacleOf(object) ?? []);
  const gated = pods.filter(waitsForMezzo);
  const waiting = [...gated, ...pods.filter(isUnschedulable)];
  const starting = byOwner(pods.filter(hasWaitingContainer));
  const [stored, reports = [], unheeded] = await Promise.all([
    waiting.length + starting.size === 0 ? [] : listSets(cluster),
    waiting.length === 0 ? [] : ask?.(oneOfEachController(waiting)),
    explainUnheeded(owners, cluster),
  ]);
  const all = stored.filter(({ status }) => status?.pending);
  const ofStuck = stored
    .filter(({ spec }) => starting.has(ownerKeyOf('', spec.owner)))
    .flatMap(describeStuck);
  const own = byOwner(waiting);
  const ofOwners = stored.filter(({ spec }) => own.has(ownerKeyOf('', spec.owner)));
  const sets = [
    ...reports.map((report) => presentSet(report, stored)),
    // The report about a single Pod is that of its own PodSet, so the owner's others do not matter.
    ...ofOwners.filter((set) => !reports.some((each) => pods.length === 1 || isAbout(each, set))),
  ].filter(({ status }) => status?.pending);
  // Only the operator knows the PodSet of a gated Pod, and the PodSet of a gang names one owner.
  const isPresent = reports.length > 0;
  const isUnclear =
    (sets.length === 0 && !isPresent) ||
    (pods.length === 1 && (sets.length > 1 || sets.some(hasFault)));
  const selector = `--field-selector=involvedObject.uid=${gated[0]?.metadata.uid}`;
  const events =
    gated.length > 0 && isUnclear ? await cluster.list<PodEvent>('events', selector) : [];
  const ofPods =
    pods.length === 0 && obstacles.length > 0
      ? []
      : [explainPods({ pods, sets, events, now, isPresent })];
  const listOthers = lazy(async () => {
    const others = byOwner(
      (await cluster.list<Listed<Pod>>('pods')).filter(({ spec }) => !spec.nodeName),
    );
    return all.map((set) => waitingJobOf(set, others));
  });
  const ofFronts = await Promise.all(
    sets.map((set) => explainFront(waitingJobOf(set, own), listOthers)),
  );
  const evictions = ofOwners
    .flatMap(({ status }) => status?.preempted ?? [])
    .filter(({ at }) => owners.some((owner) => !wasCreatedAfter(owner, at)));
  const lost = describeLastEviction(evictions, now);
  const ofWait = [...ofPods, ...ofStuck, ...new Set(ofFronts.flat())];
  const text = [...unheeded, ...ofWait, ...obstacles, ...lost].join('\n');
  return { text, data: { pods: pods.length, gated: gated.length, why: text, podSets: sets } };
}

/** The Pods of one controller, such as a ReplicaSet, nearly always share a PodSet. */
const oneOfEachController = (pods: Owner['pods']): Owner['pods'] => [
  ...new Map(pods.map((pod) => [controllerOf(pod)?.uid, pod])).values(),
];

const isAbout = (report: PresentReport, set: PodSetObject): boolean =>
  report.metadata.name === set.metadata.name;

function presentSet(report: PresentReport, stored: readonly PodSetObject[]): PodSetObject {
  const unstored = { apiVersion: API_VERSION, kind: POD_SETS.kind, ...report } as PodSetObject;
  return withReport(stored.find((set) => isAbout(report, set)) ?? unstored, report);
}

/** A PodSet outlives its owner, and passes its records on to a new owner of the same name. */
const wasCreatedAfter = ({ object: { kind, metadata } }: Owner, time: string): boolean =>
  kind !== 'Pod' && Date.parse(metadata.creationTimestamp ?? '') > Date.parse(time);

/** The fault may be that of another member. */
const hasFault = ({ status }: PodSetObject): boolean =>
  status?.conditions?.some(({ reason }) => reason !== 'Pending') === true;

const hasWaitingContainer = ({ status }: Pod): boolean =>
  status?.containerStatuses?.some(({ state }) => state?.waiting) === true;

/** The condition also has the time-out, unless it explains waiting Pods. */
function describeStuck({ status }: PodSetObject): readonly string[] {
  const { stuck, conditions } = status ?? {};
  if (!stuck?.since || stuck.clearSince) return [];
  return [conditions?.find(({ reason }) => reason === 'GangIncomplete')?.message ?? stuck.message];
}

async function listSets(cluster: Cluster): Promise<readonly PodSetObject[]> {
  // A user who may not list PodSets still gets the reason from the events.
  return await cluster.list<Listed<PodSetObject>>('podsets.mezzo.dev').catch(() => []);
}

/** Returns one Pod of each owner. */
const byOwner = (pods: readonly Pod[]): ReadonlyMap<string, Pod> =>
  new Map(
    pods.flatMap((pod) => ownersOf(pod).map((owner) => [ownerKeyOf('', owner), pod] as const)),
  );

function waitingJobOf({ spec, status }: PodSetObject, pods: ReadonlyMap<string, Pod>): WaitingJob {
  const { owner, ...terms } = spec;
  const pod = pods.get(ownerKeyOf('', owner));
  const { nodeSelector, affinity, tolerations } = pod?.spec ?? {};
  return {
    title: `${owner.kind} ${owner.name}`,
    needs: { terms, size: pod && podRequests(pod), nodeSelector, affinity, tolerations },
    pending: status?.pending,
  };
}
