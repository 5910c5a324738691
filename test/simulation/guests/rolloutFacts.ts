import { DEPLOYMENTS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { POD_SETS, type PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import {
  type DeploymentObject,
  isOfPresentTemplate,
  isReleased,
  isRunning,
  rolloutSizeOf,
} from './guestFacts.ts';

// The judges' own reading of docs/concepts/essential.md on rollouts.

export interface RolloutFacts {
  /** The Pods that it needs. It has no margin if it has stalled, or if old Pods alone would fill that. */
  readonly needed: number;
  /** The replicas of a Deployment whose extra Pod is overdue, or whose template has had its turn. */
  readonly stalledReplicas?: number;
  /** True if no other rollout of its role may exceed the share now. */
  readonly blocksOthers: boolean;
}

const MAX_DEADLINE_SECONDS = 600;
/** A decision may not know of a Pod that has started within this time. */
const NOTICE_MS = 5_000;

const revisionOf = ({ metadata }: Pod): string => metadata.ownerReferences?.[0]?.name ?? '';
const createdMs = ({ metadata }: Pod): number => Date.parse(metadata.creationTimestamp ?? '');
const startMs = ({ metadata }: Pod): number =>
  Date.parse(JSON.parse(metadata.annotations?.['mezzo.dev/admitted-as'] ?? '{}').at);

function readDeployment(api: FakeApiServer, key: { namespace: string; name: string }) {
  const { spec } = (api.peek(DEPLOYMENTS, key) ?? {}) as Partial<DeploymentObject>;
  const seconds = Math.min(MAX_DEADLINE_SECONDS, spec?.progressDeadlineSeconds ?? Infinity);
  return { replicas: spec?.replicas ?? 1, deadlineMs: 1000 * seconds };
}

/** Returns the uids of the Pods whose room a PodSet holds for their successors. */
export const heldRoomIn = (api: FakeApiServer): ReadonlySet<string | undefined> =>
  new Set(
    ([...api.all(POD_SETS)] as PodSetObject[]).flatMap(
      ({ status }) => status?.successors?.map(({ uid }) => uid) ?? [],
    ),
  );

/** Input: the active Pods of one owner. Its records say for which Pods others were evicted. */
export function readRollout(api: FakeApiServer, pods: readonly Pod[]): RolloutFacts | undefined {
  const size = rolloutSizeOf(api, pods);
  const started = pods.filter(isReleased);
  // The margin is for replacing old Pods. One that only waits needs none.
  if (size === 0 || started.every((pod) => isOfPresentTemplate(api, pod))) return undefined;
  const newest = pods.toSorted((left, right) => createdMs(left) - createdMs(right)).at(-1) as Pod;
  const { namespace = '', labels } = newest.metadata;
  const name = labels?.['app'] ?? '';
  const { replicas, deadlineMs } = readDeployment(api, { namespace, name });
  const nowMs = api.clock.nowMs();
  const ageMs = nowMs - Math.max(...started.map(startMs));
  const hasExtraPod = started.length >= size && new Set(started.map(revisionOf)).size > 1;
  const needed = started.length < size || hasExtraPod ? size : 0;

  const statuses = (api.list(POD_SETS, { namespace }).items as PodSetObject[])
    .filter((set) => set.spec.owner.name === name)
    .flatMap(({ status }) => status ?? []);
  const records = statuses.flatMap(({ preemptions = [] }) => preemptions);
  const last = records.findLast(
    ({ id, phase }) => phase === 'Completed' && id.startsWith(`${revisionOf(newest)}-`),
  );
  const turnMs = Date.parse(last?.finishedAt ?? '');
  const since = started.filter((pod) => last && startMs(pod) >= Date.parse(last.startedAt));
  const wasCutShort = statuses
    .flatMap(({ preempted = [] }) => preempted)
    .some(
      ({ pod, at }) =>
        last?.id.startsWith(`${pod.split('/')[1]}.`) &&
        Date.parse(at) < Date.parse(last.startedAt) + deadlineMs,
    );
  const hasFailed =
    last !== undefined &&
    !wasCutShort &&
    started.length <= size &&
    !since.some(isRunning) &&
    (since.length === 0 || nowMs - turnMs >= deadlineMs);

  const isStalled = hasFailed || (hasExtraPod && ageMs >= deadlineMs);
  const lastedMs =
    since.length === 0 ? Math.min(createdMs(newest) - turnMs, deadlineMs) : deadlineMs;
  const isAwaited =
    started.length === size - 1 &&
    records.some(
      ({ phase, rule }) => /^(Intended|Evicting)$/.test(phase) && rule === 'ReclaimFairShare',
    );
  return {
    needed,
    ...(isStalled && { needed: 0, stalledReplicas: replicas }),
    blocksOthers: isStalled
      ? hasFailed && nowMs < turnMs + 2 * lastedMs - NOTICE_MS
      : isAwaited || (hasExtraPod && started.length === size && ageMs >= NOTICE_MS),
  };
}
