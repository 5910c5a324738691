import { STOPPED } from '../../common/model/dependencies/stop.ts';
import { LABEL } from '../../common/model/labels.ts';
import type { KubeObject } from '../../common/ports/kubeApi.ts';
import { NODES, PODS } from '../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  CRON_JOBS,
  type CronJobObject,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../common/schema/mezzoKinds.ts';
import { timestamp } from '../support/fakeApi/objectRules.ts';
import type { FakeApiServer } from '../support/fakeApiServer.ts';
import { CAPPED, FILLER } from './jobs.ts';
import type { Oracle } from './oracles.ts';
import {
  amountsOf,
  isMezzo,
  isTerminal,
  jobUidOf,
  NOTHING,
  plus,
  podKey,
  requestsOf,
  slotOf,
} from './podFacts.ts';
import type { WorkloadOptions } from './workload.ts';

export interface Shortfall {
  readonly oracle: Oracle;
  readonly message: string;
}

/**
 * Lists the differences from the desired state at the end of a run. Empty if everything has
 * converged.
 */
export function shortfalls(
  api: FakeApiServer,
  only: WorkloadOptions['only'],
  cronTargets: ReadonlyMap<string, string>,
): readonly Shortfall[] {
  const pods = [...(api.all(PODS) as Iterable<Pod>)].filter(isMezzo);
  const live = pods.filter((pod) => !isTerminal(pod));
  const services = [...(api.all(SERVICE_JOBS) as Iterable<ServiceJobObject>)];
  const adhocs = [...(api.all(ADHOC_JOBS) as Iterable<AdhocJobObject>)];
  const found = [
    ...stuck([...pods.filter((pod) => !keepsItsName(pod, services)), ...services, ...adhocs]),
    ...services.flatMap((job) => serviceShortfalls(job, live)),
    ...strays(live, [...services, ...adhocs]),
    ...idleRoom(api, services, live),
  ];
  if (only === 'everything') {
    const crons = [...(api.all(CRON_JOBS) as Iterable<CronJobObject>)];
    const observed = [...services, ...adhocs, ...crons];
    found.push(...adhocs.flatMap(adhocShortfalls), ...observed.flatMap(unobserved));
    found.push(...crons.flatMap((cron) => missedRun(cron, cronTargets, api.clock.nowMs())));
  }
  return found;
}

const late = (message: string): Shortfall => ({ oracle: 'convergence', message });

/**
 * Whether a dead Pod is kept on purpose. An instance that waits for capacity keeps its dead Pod
 * until the replacement exists, so that the Pod's name stays taken. Only the capped job and the
 * filler job have instances that may wait forever.
 */
function keepsItsName(pod: Pod, services: readonly ServiceJobObject[]): boolean {
  const job = services.find(({ metadata }) => metadata.uid === jobUidOf(pod));
  const { name } = job?.metadata ?? {};
  return isTerminal(pod) && (name === CAPPED.job || name === FILLER.job);
}

function stuck(objects: readonly KubeObject[]): readonly Shortfall[] {
  return objects
    .filter(({ metadata }) => metadata.deletionTimestamp !== undefined)
    .map(({ kind, metadata: { name, finalizers = [], deletionTimestamp } }) => ({
      oracle: 'finalizers' as const,
      message: `${kind} ${name} is being deleted since ${deletionTimestamp}, held by ${finalizers.join(', ') || 'its kubelet'}`,
    }));
}

function serviceShortfalls(job: ServiceJobObject, live: readonly Pod[]): readonly Shortfall[] {
  const { name, uid } = job.metadata;
  if (name === FILLER.job) return [];
  const isBroken = job.spec.template?.image.startsWith('broken:') === true;
  const good = job.status?.revisions?.find((revision) => revision.good === true)?.image;
  // The job never had a working revision, so it cannot roll back.
  if (isBroken && good === undefined) return [];
  const image = isBroken ? good : job.spec.template?.image;
  const own = live.filter((pod) => jobUidOf(pod) === uid);
  const running = own.filter(({ status }) => status?.phase === 'Running');
  const asked = job.spec.instances ?? 1;
  const wanted = name === CAPPED.job ? Math.floor(CAPPED.limitMillis / CAPPED.eachMillis) : asked;
  if (running.length !== wanted || own.length !== wanted) {
    return [
      late(
        `ServiceJob ${name}: ${running.length} of ${wanted} instances run, ${own.length} live Pods`,
      ),
    ];
  }
  const old = running.filter(({ spec }) => spec.containers[0]?.image !== image);
  return old.map((pod) =>
    late(`ServiceJob ${name}: ${podKey(pod)} runs ${pod.spec.containers[0]?.image}, not ${image}`),
  );
}

/**
 * Checks that the filler job has pending instances only if no node has room for another of its
 * instances.
 */
function idleRoom(
  api: FakeApiServer,
  services: readonly ServiceJobObject[],
  live: readonly Pod[],
): readonly Shortfall[] {
  const filler = services.find(({ metadata }) => metadata.name === FILLER.job);
  if (filler === undefined) return [];
  const own = live.filter((pod) => jobUidOf(pod) === filler.metadata.uid);
  if (own.length >= (filler.spec.instances ?? 1)) return [];
  return [...(api.all(NODES) as Iterable<Node>)].flatMap(({ metadata: { name }, status }) => {
    const here = [...(api.all(PODS) as Iterable<Pod>)].filter(
      (pod) => pod.spec.nodeName === name && !isTerminal(pod),
    );
    const taken = here.map(requestsOf).reduce(plus, NOTHING);
    const freeMillis = (amountsOf(status?.allocatable).cpuMillis ?? 0) - taken.cpuMillis;
    if (freeMillis < FILLER.eachMillis) return [];
    return [late(`${name} has ${freeMillis}m cpu free while the filler waits`)];
  });
}

function adhocShortfalls({ metadata, spec, status }: AdhocJobObject): readonly Shortfall[] {
  if (status?.result === undefined)
    return [late(`AdhocJob ${metadata.name} has no result: ${JSON.stringify(status?.counts)}`)];
  const isSure =
    spec.template?.env?.some(({ name, value }) => name === 'SIM_EXIT_CODE' && value === '0') ===
    true;
  // A CronJob stops a run that is still pending or running when the next run is due.
  const wasStopped = status.conditions?.some(({ reason }) => reason === STOPPED) === true;
  return isSure && !wasStopped && status.result === 'Failed'
    ? [late(`AdhocJob ${metadata.name} failed though each run exits 0`)]
    : [];
}

/** Time allowed for the operator to start a run once faults have stopped. */
const CRON_SLACK_MS = 20_000;

/**
 * Checks that a cron job's latest scheduled time has a run. Each job fires every minute, and
 * without faults each run ends before the next is due.
 */
function missedRun(
  { metadata }: CronJobObject,
  targets: ReadonlyMap<string, string>,
  nowMs: number,
): readonly Shortfall[] {
  const targetMs = Math.floor((nowMs - CRON_SLACK_MS) / 60_000) * 60_000;
  if (targetMs <= Date.parse(metadata.creationTimestamp ?? '')) {
    return [late(`CronJob ${metadata.name} has had no target yet`)];
  }
  const target = `${metadata.uid}@${timestamp(targetMs)}`;
  return targets.has(target)
    ? []
    : [late(`CronJob ${metadata.name} has no run for ${timestamp(targetMs)}`)];
}

function strays(
  live: readonly Pod[],
  jobs: readonly (ServiceJobObject | AdhocJobObject)[],
): readonly Shortfall[] {
  const byUid = new Map(jobs.map((job) => [job.metadata.uid, job]));
  return live
    .filter((pod) => {
      const job = byUid.get(jobUidOf(pod));
      if (job === undefined) return true;
      // A service's instance numbers may have gaps, so they have no upper bound. Its instance count
      // is checked above.
      const isBounded = pod.metadata.labels?.[LABEL.jobKind] === 'AdhocJob';
      return (
        isBounded && Number(pod.metadata.labels?.[LABEL.instance]) >= (job.spec.instances ?? 1)
      );
    })
    .map((pod) => late(`stray Pod ${podKey(pod)} of ${slotOf(pod) ?? 'no job'}`));
}

function unobserved(object: KubeObject): readonly Shortfall[] {
  const { status, metadata, kind } = object as ServiceJobObject;
  if (status?.observedGeneration === metadata.generation) return [];
  return [
    late(
      `${kind} ${metadata.name}: observedGeneration ${status?.observedGeneration}, generation ${metadata.generation}`,
    ),
  ];
}
