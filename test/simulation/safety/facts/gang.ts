import { countFinished } from './demand.ts';
import type { Facts } from './facts.ts';
import { instanceOf, isActive, type PodRecord, settingOf, stopIntent } from './podRecord.ts';

export interface Gang {
  readonly name: string;
  /** The Pods that run or start, and those that an update is replacing. */
  readonly members: readonly PodRecord[];
  /** The number of members that must run together. Finished instances reduce it. */
  readonly quorum: number;
  /** Whether further members want to run. Mezzo cannot start guests that do not exist. */
  readonly isWanted: boolean;
  readonly timeoutMs: number;
  readonly topologyKey?: string | undefined;
}

export const isPartial = ({ members, quorum, isWanted }: Gang): boolean =>
  isWanted && members.length > 0 && members.length < quorum;

/** Returns the gang that a Pod belongs to, if any. */
export function readGang(facts: Facts, { pod, kind, owner = '' }: PodRecord): Gang | undefined {
  const job = facts.jobs.get(owner)?.latest;
  const size = kind === 'guest' ? settingOf(pod, 'gang-size') : job?.spec.gang?.minCount;
  if (size === undefined) return undefined;
  const pods = facts.podsOf(owner);
  const isBeingReplaced = (record: PodRecord): boolean =>
    stopIntent(record) === 'restart' &&
    pods.findLast((other) => instanceOf(other) === instanceOf(record)) === record;
  const members = pods.filter(
    (record) => (isActive(record) && !facts.isLost(record)) || isBeingReplaced(record),
  );
  const quorum = Number(size) - (job?.kind === 'ServiceJob' ? 0 : countFinished(pods));
  if (job === undefined)
    return {
      name: `the gang of ${pod.metadata.name}`,
      members,
      quorum,
      isWanted: pods.some(({ node, endedMs }) => node === '' && endedMs === undefined),
      timeoutMs: 1000 * Number(settingOf(pod, 'gang-timeout-seconds') ?? 60),
    };
  const { timeoutSeconds = 300, topologyKey } = job.spec.gang ?? {};
  const name = `the gang ${job.metadata.name}`;
  return { name, members, quorum, isWanted: true, timeoutMs: 1000 * timeoutSeconds, topologyKey };
}
