import { ADMISSION_GATE } from '../../../common/model/guest.ts';
import { positionText } from '../../../common/model/queuePosition.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import type { KubeObject } from '../objects.ts';

export interface PodEvent extends KubeObject {
  readonly reason?: string;
  readonly message?: string;
  readonly reportingComponent?: string;
  readonly eventTime?: string;
  readonly series?: { readonly lastObservedTime?: string };
}

export interface PodFacts {
  readonly pods: readonly Pod[];
  /** The pending PodSets that account for the Pods without a node. */
  readonly sets: readonly PodSetObject[];
  /** The events of one gated Pod, if the PodSets alone do not give its reason. */
  readonly events: readonly PodEvent[];
  readonly now: Date;
  /** True if the operator has just reported on the PodSets. Without a reason, it admits the Pods. */
  readonly isPresent?: boolean;
}

export const podsWait = (count: number): string =>
  count === 1 ? '1 Pod waits' : `${count} Pods wait`;

const gatesOf = ({ spec }: Pod): readonly string[] =>
  (spec.schedulingGates ?? []).map(({ name }) => name);

/** Mezzo considers a Pod only when no other gate is left. */
export const waitsForMezzo = (pod: Pod): boolean => gatesOf(pod).join() === ADMISSION_GATE;

/** In an admitted namespace, Mezzo also makes room for such a Pod, which has no gate. */
export const isUnschedulable = ({ spec, status }: Pod): boolean =>
  !spec.nodeName &&
  !status?.nominatedNodeName &&
  status?.conditions?.some(({ reason }) => reason === 'Unschedulable') === true;

const NO_REASON =
  'the operator has given no reason yet; if this does not change, check that it runs: kubectl get pods -A -l app.kubernetes.io/name=mezzo';

/** The operator explains a wait within this time. Most Pods are admitted before that. */
const EXPLAINED_WITHIN_MS = 15_000;

const withoutReason = ({ pods, now, isPresent }: PodFacts): string =>
  isPresent ||
  pods.every(
    ({ metadata }) =>
      now.getTime() - Date.parse(metadata.creationTimestamp ?? '') < EXPLAINED_WITHIN_MS,
  )
    ? 'admission is under way, and normally takes a few seconds'
    : NO_REASON;

/** An old Pod of a rollout may be in the phase Failed just because it was stopped. */
const phaseOf = ({ metadata, status }: Pod): string =>
  metadata.deletionTimestamp ? 'Terminating' : (status?.phase ?? 'Pending');

/** Explains why the Pods that have no node wait, with one line for each reason. */
export function explainPods({ pods, ...facts }: PodFacts): string {
  const unbound = pods.filter(({ spec, status }) => !spec.nodeName && status?.phase !== 'Failed');
  if (unbound.length === 0) {
    const phases = countEach(pods.map(phaseOf));
    const counts = [...phases].map(([phase, count]) => `${count} ${phase}`);
    const burst = facts.sets.find(({ status }) => status?.burst?.phase === 'Running')?.status
      ?.burst;
    const until = burst
      ? `; its burst keeps fair shares from taking its capacity until ${burst.until}`
      : '';
    return `no Pod waits for a node (${counts.join(', ') || 'it has no Pods now'})${until}`;
  }
  const queued = facts.sets.reduce((sum, { status }) => sum + (status?.pending?.instances ?? 0), 0);
  const hasUngated = queued > unbound.filter(waitsForMezzo).length;
  const isQueued = (pod: Pod) => waitsForMezzo(pod) || (hasUngated && isUnschedulable(pod));
  const others = countEach(unbound.filter((pod) => !isQueued(pod)).map(otherObstacleOf));
  return [
    ...queuedLines({ ...facts, pods: unbound.filter(isQueued) }),
    ...[...others].map(([obstacle, count]) => `${podsWait(count)} for ${obstacle}`),
  ].join('\n');
}

function countEach(texts: readonly string[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  return counts;
}

function otherObstacleOf(pod: Pod): string {
  const gate = gatesOf(pod).find((name) => name !== ADMISSION_GATE);
  if (gate !== undefined) return `the scheduling gate ${gate}`;
  const { message } = pod.status?.conditions?.find(({ type }) => type === 'PodScheduled') ?? {};
  return `kube-scheduler, not for Mezzo${message ? `: ${message}` : ''}`;
}

/** Matches the events that a gated Pod may get besides its reason for waiting. */
const WARNINGS = /^(JobDeadline|GangHoldExpired|GangIncomplete|Preemption)/;

const timeOf = ({ series, eventTime = '' }: PodEvent): string =>
  series?.lastObservedTime ?? eventTime;

function queuedLines(facts: PodFacts): readonly string[] {
  const { pods, sets, events } = facts;
  if (pods.length === 0) return [];
  const [latest] = events
    .filter(({ reportingComponent }) => reportingComponent?.startsWith('mezzo'))
    .filter(({ reason = '' }) => !WARNINGS.test(reason))
    .toSorted((left, right) => (timeOf(left) < timeOf(right) ? 1 : -1));
  if (latest !== undefined || sets.length === 0)
    return [`${podsWait(pods.length)}: ${latest?.message ?? withoutReason(facts)}`];
  return sets.flatMap(({ status }) => {
    const { instances = 0, summary, position } = status?.pending ?? {};
    const why = `${podsWait(sets.length === 1 ? pods.length : instances)}: ${summary}`;
    return position === undefined ? why : [why, positionText(position)];
  });
}
