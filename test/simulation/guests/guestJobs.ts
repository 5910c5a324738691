import { LABEL } from '../../../common/model/labels.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  POD_SETS,
  type PodSetObject,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import type { Commit, FakeApiServer } from '../../support/fakeApiServer.ts';
import { listedPools } from '../model/facts/nodePools.ts';
import { isMezzo, isTerminal, placeOf, podsIn } from '../podFacts.ts';
import {
  eventsAbout,
  guestRoleOf,
  isActive,
  isGated,
  isGuestAdmission,
  isProtectedDatabase,
  isUnplaced,
  wasAdmitted,
} from './guestFacts.ts';

// The references of the stories know only jobs. This file presents the guests of one owner as a job.

const isStoryGuest = (pod: Pod): boolean => isGated(pod) || wasAdmitted(pod);

/** A Pod without a controller preempts nothing, and is no victim once it is placed. */
const guestTierOf = (api: FakeApiServer, pod: Pod): string | undefined =>
  pod.metadata.labels?.[LABEL.tier] ??
  (isProtectedDatabase(api, pod) || !(pod.metadata.ownerReferences ?? isGated(pod))
    ? 'production'
    : undefined);

/** Returns the job or Framework of a task, or the owner of a guest; undefined for a foreign Pod. */
export const jobNameOf = (pod: Pod): string | undefined =>
  pod.metadata.labels?.[isStoryGuest(pod) ? 'app' : LABEL.job] ??
  pod.metadata.ownerReferences?.find(({ kind }) => kind === 'Framework')?.name;

/** Returns the job or owner whose records the object stores; undefined for other kinds. */
export function recordedJobOf(object: KubeObject): string | undefined {
  if (object.kind === POD_SETS.kind) return (object as PodSetObject).spec.owner.name;
  return object.kind === SERVICE_JOBS.kind || object.kind === ADHOC_JOBS.kind
    ? object.metadata.name
    : undefined;
}

/** Whether a change of a Pod gives it a place: a task is created, or a guest is admitted. */
export const isLaunch = (change: Commit['change']): boolean =>
  (change.type === 'added' && isMezzo(change.object as Pod)) || isGuestAdmission(change);

/** Returns the number by which records refer to a task or an admitted guest. */
export function instanceOf({ metadata }: Pod): number {
  const terms = JSON.parse(metadata.annotations?.['mezzo.dev/admitted-as'] ?? '{}') as {
    instance?: number;
  };
  return terms.instance ?? Number(metadata.labels?.[LABEL.instance]);
}

/** Returns the nodes on which a Pod of the owner is stopping to make room for its rollout. */
export const rolloutNodesOf = (api: FakeApiServer, owner: string): readonly string[] =>
  podsIn(api)
    .filter((pod) => !isActive(pod) && !isTerminal(pod) && jobNameOf(pod) === owner)
    .filter((pod) => eventsAbout(api, pod).some(({ reason }) => reason === 'Replaced'))
    .map((pod) => placeOf(pod));

/** Returns the jobs that would ask for the same Pods. Only their status comes from the operator. */
export function guestJobs(api: FakeApiServer) {
  const guests = podsIn(api).filter(isStoryGuest);
  return [...Map.groupBy(guests, jobNameOf)].map(([name = '', pods]) => {
    // In a rollout, the Pod that waits has another size than those that run.
    const pod = (pods.find((each) => (isGated(each) || isUnplaced(each)) && isActive(each)) ??
      pods[0]) as Pod;
    const { labels = {}, annotations = {} } = pod.metadata;
    const sets = ([...api.all(POD_SETS)] as PodSetObject[]).filter(
      (set) => recordedJobOf(set) === name,
    );
    const finished = pods.filter(
      ({ metadata, status }) => status?.phase === 'Succeeded' && !metadata.deletionTimestamp,
    );
    const minCount = Number(annotations['mezzo.dev/gang-size'] ?? 0);
    const timeoutSeconds = Number(annotations['mezzo.dev/gang-timeout-seconds']);
    const spec = {
      role: guestRoleOf(api, pod),
      tier: guestTierOf(api, pod),
      priority: Number(labels['mezzo.dev/priority'] ?? 0),
      instances: pods.filter(isActive).length + finished.length,
      podTemplate: pod,
      pools: listedPools(pod),

      ...(minCount > 0 && { gang: { minCount, timeoutSeconds } }),
    };
    const successors = sets.flatMap((set) => set.status?.successors ?? []);
    const waiting = sets.find((set) => set.status?.pending) ?? sets[0];
    const status = { ...waiting?.status, successors, finished: [...finished.keys()].join() };
    const { kind } = pod.spec.restartPolicy === 'Always' ? SERVICE_JOBS : ADHOC_JOBS;
    const job = { kind, metadata: { name }, spec, status } as KubeObject as ServiceJobObject;
    return { ...job, pods: pods.filter(isActive) };
  });
}
