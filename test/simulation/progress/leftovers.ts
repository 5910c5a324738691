import { LABEL, TASK_FINALIZER } from '../../../common/model/labels.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  type AdhocJobObject,
  CRON_JOBS,
  MAINTENANCE_WINDOWS,
  RESERVATIONS,
  SERVICE_JOBS,
  type ServiceJobObject,
} from '../../../common/schema/mezzoKinds.ts';
import { countFinished } from '../model/facts/demand.ts';
import { type Facts, isOpen } from '../model/facts/facts.ts';
import { isActive, type PodRecord } from '../model/facts/podRecord.ts';
import type { Oracle } from '../oracles.ts';
import type { JudgeOf } from '../swarm/run.ts';
import { isPausedForDeadNodes } from './isPausedForDeadNodes.ts';

/** Longer than the operator remembers a write whose outcome it does not know. */
const PATIENCE_MS = 150_000;

const services = ({ api }: Facts) => [...api.all(SERVICE_JOBS)] as ServiceJobObject[];
const adhocs = ({ api }: Facts) => [...api.all(ADHOC_JOBS)] as AdhocJobObject[];
const jobs = (facts: Facts) =>
  [...services(facts), ...adhocs(facts), ...facts.api.all(CRON_JOBS)] as ServiceJobObject[];
const podsOf = (facts: Facts, { metadata }: KubeObject) => facts.podsOf(metadata.uid ?? '');
const pods = (test: (facts: Facts, record: PodRecord) => unknown) => (facts: Facts) =>
  [...facts.api.all(PODS)].filter((pod) => test(facts, facts.recordOf(pod) as PodRecord));

/** An instance that waits for room keeps its ended Pod, so that the name stays taken. */
function isHeld(facts: Facts, { pod, owner, endedMs }: PodRecord): boolean {
  const { deletionTimestamp, finalizers } = pod.metadata;
  if (!owner || !endedMs || !deletionTimestamp || !finalizers?.includes(TASK_FINALIZER))
    return false;
  const all = facts.podsOf(owner);
  return (
    all.filter(isActive).length + countFinished(all) >=
    (facts.jobs.get(owner)?.latest?.spec.instances ?? 0)
  );
}

/** An ended Pod is kept by the clock of its node, which may be ahead. */
const aheadMs = ({ metadata, status }: Pod): number =>
  Date.parse(status?.startTime ?? '') - Date.parse(metadata.creationTimestamp ?? '') || 0;

const isKept = ({ metadata }: KubeObject): boolean => metadata.labels?.[LABEL.kept] !== undefined;

/** Source: docs/guide/console.md. */
function isKeptWrongly({ api }: Facts, { pod }: PodRecord): boolean {
  const [owner] = pod.metadata.ownerReferences ?? [];
  if (!isKept(pod) || owner === undefined) return false;
  const { length } = [...api.all(PODS)].filter(
    (other) => isKept(other) && other.metadata.ownerReferences?.[0]?.uid === owner.uid,
  );
  const [bound, phases] =
    owner.kind === 'AdhocJob' ? [100, ['Failed', 'Succeeded']] : [5, ['Failed']];
  const hasFinalizer = pod.metadata.finalizers?.includes(TASK_FINALIZER) === true;
  return hasFinalizer || length > bound || !phases.includes(pod.status?.phase ?? '');
}

const isStray = (facts: Facts, record: PodRecord): boolean =>
  isActive(record) &&
  facts.jobs.has(record.owner ?? '') &&
  !facts.jobs.get(record.owner ?? '')?.latest;

/** Whether the room of a Pod is sure to be available to another one. */
export const leavesRoom = (facts: Facts, { node }: PodRecord): boolean =>
  isOpen(facts.node(node)) &&
  [RESERVATIONS, MAINTENANCE_WINDOWS].every((ref) => [...facts.api.all(ref)].length === 0);

function runsWrongImage(facts: Facts, job: ServiceJobObject): boolean {
  const image = job.spec.template?.image;
  const active = podsOf(facts, job).filter(isActive);
  if (!image || active.every(({ pod }) => pod.spec.containers[0]?.image === image)) return false;
  const hasRoom =
    active.length === job.spec.instances && active.every((record) => leavesRoom(facts, record));
  const excuse =
    (!hasRoom && 'a new image may lack room') ||
    (isPausedForDeadNodes(facts, job) && 'nodes have died under the new image');
  if (excuse) facts.cases.note('leftovers', excuse);
  return !excuse;
}

function hasWrongResult(facts: Facts, job: AdhocJobObject): boolean {
  const [all, { instances = 1, maxRetries = 0, gang }] = [podsOf(facts, job), job.spec];
  // A job with `perAgent` has an instance for each node, and also fails if it finds no room.
  if (job.spec.perAgent)
    return (
      job.status?.result === undefined &&
      countFinished(all) === all.length &&
      facts.nodeNames.every((name) => all.some(({ node }) => node === name))
    );
  if (job.status?.result === undefined)
    return countFinished(all) >= instances && all.length === instances;
  return (
    job.status.result === 'Failed' &&
    !gang &&
    !job.metadata.ownerReferences &&
    all.length > 0 &&
    all.length <= maxRetries
  );
}

// biome-ignore format: a table
const LEFTOVERS: readonly (readonly [Oracle, string, (facts: Facts) => readonly KubeObject[]])[] = [
  ['finalizers', 'an ended Pod keeps its finalizer', pods(isHeld)],
  ['finalizers', 'a deleted job without Pods stays', (facts) => jobs(facts).filter((job) => job.metadata.deletionTimestamp && podsOf(facts, job).every(({ endedMs }) => endedMs))],
  ['convergence', 'a Pod is kept for its log against the rule', pods(isKeptWrongly)],
  ['convergence', 'a task outlives its job', pods(isStray)],
  ['convergence', 'a spec is not observed', (facts) => jobs(facts).filter(({ metadata, status }) => !metadata.deletionTimestamp && status?.observedGeneration !== metadata.generation)],
  ['convergence', 'a service runs the wrong image', (facts) => services(facts).filter((job) => runsWrongImage(facts, job))],
  ['convergence', 'a job lacks its result, or fails with retries left', (facts) => adhocs(facts).filter((job) => hasWrongResult(facts, job))],
];

/** The cluster is not at rest while the operator has one of these things left to do. */
export const judgeLeftovers: JudgeOf = ({ stage: { facts }, findings }) => ({
  isAtRest(quietMs) {
    const found = LEFTOVERS.flatMap(([oracle, kind, find]) =>
      find(facts).map(({ metadata }) => ({ oracle, kind, message: `${kind}: ${metadata.name}` })),
    );
    const skews = quietMs > PATIENCE_MS ? (pods(isHeld)(facts) as Pod[]).map(aheadMs) : [];
    if (quietMs > PATIENCE_MS + Math.max(0, ...skews)) findings.push(...found);
    return found.length === 0;
  },
  onRest: () => facts.cases.note('leftovers'),
});
