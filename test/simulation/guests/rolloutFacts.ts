import { DEPLOYMENTS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { POD_SETS, type PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import {
  type DeploymentObject,
  isOfPresentTemplate,
  rolloutSizeOf,
  wasAdmitted,
} from './guestFacts.ts';

// The judges' own reading of docs/concepts/preemption.md on rollouts.

export interface RolloutFacts {
  /** The Pods that it needs. It has no margin if old Pods alone would fill that. */
  readonly needed: number;
  readonly replicas: number;
}

const revisionOf = ({ metadata }: Pod): string => metadata.ownerReferences?.[0]?.name ?? '';

/** Returns the uids of the Pods whose room a PodSet holds for their successors. */
export const heldRoomIn = (api: FakeApiServer): ReadonlySet<string | undefined> =>
  new Set(
    ([...api.all(POD_SETS)] as PodSetObject[]).flatMap(
      ({ status }) => status?.successors?.map(({ uid }) => uid) ?? [],
    ),
  );

/** Input: the active Pods of one owner. */
export function readRollout(api: FakeApiServer, pods: readonly Pod[]): RolloutFacts | undefined {
  const size = rolloutSizeOf(api, pods);
  const started = pods.filter(wasAdmitted);
  // The margin is for replacing old Pods. One that only waits needs none.
  if (size === 0 || started.every((pod) => isOfPresentTemplate(api, pod))) return undefined;
  const { namespace = '', labels } = (pods[0] as Pod).metadata;
  const deployment = api.peek(DEPLOYMENTS, { namespace, name: labels?.['app'] ?? '' });
  const { replicas = 1 } = (deployment as DeploymentObject | undefined)?.spec ?? {};
  const hasMargin = started.length < size || new Set(started.map(revisionOf)).size > 1;
  return { needed: hasMargin ? size : 0, replicas };
}
