import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { DEPLOYMENTS, REPLICA_SETS } from '../../../common/schema/kubeKinds.ts';
import { type DeploymentObject, isRunning } from '../guests/guestFacts.ts';
import type { Facts } from '../model/facts/facts.ts';
import { deploymentOf, type PodRecord } from '../model/facts/podRecord.ts';

const MAX_DEADLINE_SECONDS = 600;

const setOf = ({ pod }: PodRecord) => pod.metadata.ownerReferences?.[0]?.uid;

/**
 * Whether the victim is broken, and a Pod of a template that has served waits in its place.
 * Source: docs/concepts/rollouts.md, "In a rollout".
 */
function restoresService(
  facts: Facts,
  victim: PodRecord,
  waiting: readonly PodRecord[],
  deployment: KubeObject | undefined,
): boolean {
  const { progressDeadlineSeconds = Infinity } = (deployment as DeploymentObject)?.spec ?? {};
  const deadlineMs = 1000 * Math.min(MAX_DEADLINE_SECONDS, progressDeadlineSeconds);
  // The stored time of a start is cut to whole seconds.
  const isOverdue = facts.nowMs - (victim.placed?.atMs ?? facts.nowMs) >= deadlineMs - 1000;
  const served = facts.podsOf(victim.owner ?? '').filter(({ wasReady }) => wasReady);
  return (
    (isOverdue || victim.firstErrorMs !== undefined) &&
    waiting.some((pod) => setOf(pod) !== setOf(victim) && served.map(setOf).includes(setOf(pod)))
  );
}

/**
 * Whether a newer Pod of the victim's Deployment waits, and the service can spare the victim: it does
 * not run, or another replica runs and each of the rest runs or waits for Mezzo. A Pod that is
 * lost with its node is no replica.
 */
export function makesWayForRollout(facts: Facts, victim: PodRecord): boolean {
  const { api } = facts;
  const { namespace = '' } = victim.pod.metadata;
  const name = deploymentOf(victim);
  const deployment = name === undefined ? undefined : api.peek(DEPLOYMENTS, { namespace, name });
  const {
    replicas = 0,
    strategy,
    paused,
  } = (deployment as DeploymentObject | undefined)?.spec ?? {};
  const others = facts
    .podsOf(victim.owner ?? '')
    .filter((other) => other !== victim && other.endedMs === undefined && !facts.isLost(other));
  const isNewer = (other: PodRecord): boolean =>
    other.node === '' && setOf(other) !== setOf(victim) && other.createdMs > victim.createdMs;
  const running = others.filter(({ pod }) => isRunning(pod)).length;
  const waiting = others.filter(({ node }) => node === '');
  const isCutDown =
    running > 0 && running + waiting.length === others.length && others.length >= replicas - 1;
  if (running === 0 && restoresService(facts, victim, waiting, deployment)) return true;
  if (strategy?.rollingUpdate?.maxUnavailable === 0 || replicas < 2 || paused) return false;
  if (running >= replicas - 1 && others.some(isNewer)) return true;
  // An old Pod that has waited, or whose rollout was undone, may be younger than the new Pods.
  const isCurrent = ({ pod }: PodRecord): boolean => {
    const key = { namespace, name: pod.metadata.ownerReferences?.[0]?.name ?? '' };
    return revisionOf(api.peek(REPLICA_SETS, key)) === revisionOf(deployment);
  };
  const isSpare = isCutDown || victim.pod.status?.phase !== 'Running';
  return isSpare && !isCurrent(victim) && waiting.some(isCurrent);
}

const revisionOf = (object: KubeObject | undefined) =>
  object?.metadata.annotations?.['deployment.kubernetes.io/revision'];
