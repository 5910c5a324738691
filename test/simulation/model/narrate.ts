import { ANNOTATION } from '../../../common/model/labels.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { formatQuantity } from '../../../common/schema/quantity.ts';
import type { Commit } from '../../support/fakeApiServer.ts';
import { isEvicted, isGated } from '../guests/guestFacts.ts';
import { isLost, isTerminal, placeOf } from '../podFacts.ts';
import type { Change } from './changes.ts';
import { type Amounts, RESOURCES } from './facts/amounts.ts';
import { type Cluster, recordsOf, waitingCount } from './observed/cluster.ts';

// The lines of the story that the replay of one seed prints.

export const compact = (value: object): string =>
  JSON.stringify(value).replaceAll('"', '').replaceAll(',', ' ').slice(1, -1);

const describeAmounts = (amounts: Amounts): string =>
  RESOURCES.filter((name) => amounts[name])
    .map((name) => `${formatQuantity(name, amounts[name] ?? 0)} ${name}`)
    .join(' ');

export const describeChange = ({ kind, name, ...rest }: Change): string =>
  `${kind} ${name} ${compact(rest)}`;

/**
 * Describes the start or end of a Pod, and the changes of preemption records and accumulated room.
 */
export function describeCommit({ ref, change }: Commit): readonly string[] {
  if (ref.plural === PODS.plural) {
    if (change.type === 'deleted') return [];
    const pod = change.object as Pod;
    const state = stateOf(pod);
    const isNews = change.previous === undefined || stateOf(change.previous as Pod) !== state;
    return isNews ? [`Pod ${pod.metadata.name} ${state}`] : [];
  }
  const [accumulated, accumulates] = [change.previous, change.object].map((job) =>
    compact((job as ServiceJobObject | undefined)?.status?.gathering ?? {}),
  );
  const gathering = `${change.object.metadata.name} gathers ${accumulates || 'no more'}`;
  const [had, has] = [change.previous, change.object].map((job) =>
    compact((job as ServiceJobObject | undefined)?.status?.burst ?? {}),
  );
  return recordsOf(change.object)
    .filter(({ id, phase }) =>
      recordsOf(change.previous).every((old) => old.id !== id || old.phase !== phase),
    )
    .map(
      ({ preemptor, instance, phase, rule, agent, victims, moves = [], message = '' }) =>
        `preemption (${rule}) for ${preemptor} #${instance} on ${agent} is ${phase}: [${[...victims.map(({ pod }) => pod), ...moves.map(({ pod, to }) => `${pod}>${to}`)].join(' ')}] ${message}`,
    )
    .concat(accumulates === accumulated ? [] : [gathering])
    .concat(has === had ? [] : [`${change.object.metadata.name} bursts ${has || 'no more'}`]);
}

function stateOf(pod: Pod): string {
  const { deletionTimestamp, annotations } = pod.metadata;
  if (isTerminal(pod)) return `has ended ${pod.status?.reason ?? ''}`;
  if (isGated(pod)) return 'is gated';
  if (isLost(pod)) return 'is lost';
  if (deletionTimestamp === undefined) return `is placed on ${placeOf(pod)}`;
  return `is terminating (${annotations?.[ANNOTATION.intent] ?? (isEvicted(pod) ? 'evicted' : 'deleted')})`;
}

export function describeCluster(cluster: Cluster): readonly string[] {
  const agents = cluster.agents.flatMap(({ name, allocatable, isReady, isCordoned, taints }) => {
    const marks = [...(isReady ? [] : ['dead']), ...(isCordoned ? ['cordoned'] : []), ...taints];
    return [
      `${name}: ${describeAmounts(allocatable)} ${marks.join(' ')}`,
      ...cluster.pools
        .filter(({ node }) => node === name)
        .map(({ role, amounts }) => `  reserved for ${role}: ${describeAmounts(amounts)}`),
      ...cluster.pods
        .filter(({ node }) => node === name)
        .map((pod) => {
          const owner = pod.task ? `${pod.task.role} ${pod.task.tier}` : 'foreign';
          const reserved = describeAmounts(pod.reserved);
          return `  ${pod.name} (${owner}, ${pod.state}): ${describeAmounts(pod.amounts)}${reserved && `; of reservations ${reserved}`}`;
        }),
    ];
  });
  return [
    ...agents,
    ...cluster.quotas.map((quota) => `quota in effect ${compact(quota)}`),
    ...cluster.budgets.map(({ name, allowed }) => `budget ${name} allows ${allowed}`),
    ...cluster.jobs
      .filter((job) => waitingCount(cluster, job) > 0)
      .map(
        (job) => `${job.name}: ${waitingCount(cluster, job)} wait: ${job.status.pending?.summary}`,
      ),
  ];
}
