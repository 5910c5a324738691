import {
  GUEST_SETTING,
  isSystemPod,
  NAMESPACE_ADMIT,
  NAMESPACE_PROTECT_STATEFUL,
} from '../../../common/model/guest.ts';
import { NAMESPACE_QUEUES, parseQueues, QUEUE_LABEL } from '../../../common/model/queues.ts';
import { namedRoleOf } from '../../../common/schema/givenRoles.ts';
import { defaultTier, settingOf } from '../../../common/schema/guestTier.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { recordedTermsOf } from '../../../common/schema/recordedTerms.ts';
import { resumingPatchOf } from '../../../common/schema/workloadKinds.ts';
import type { JobCells } from '../job/show.ts';
import type { KubeObject } from '../objects.ts';
import { referenceTo } from '../reference.ts';
import { LIMIT_RANGE_ADVICE, refusesBorrowers } from './limitRangeAdvice.ts';
import { newestFirst, type Owner, type OwnerObject, ownersOf } from './owners.ts';

/** The objects of the owner's namespace, as far as the user may read them. */
export interface Surroundings {
  readonly namespace: KubeObject | undefined;
  readonly sets: readonly PodSetObject[];
}

const isAdmitted = (namespace: KubeObject | undefined): boolean =>
  namespace?.metadata.labels?.[NAMESPACE_ADMIT] === 'true';

/** True if a role pays for the Pods of the namespace. */
export const isCounted = (namespace: KubeObject | undefined): boolean =>
  isAdmitted(namespace) || namedRoleOf(namespace) !== undefined;

/** The types of the conditions by which owners report their end. */
const ENDS: readonly unknown[] = ['Complete', 'Completed', 'Succeeded', 'Failed'];

const conditionIn = ({ status }: OwnerObject, types: readonly unknown[]) =>
  status?.conditions?.find((each) => types.includes(each.type) && each.status === 'True');

function endOf(object: OwnerObject): 'Succeeded' | 'Failed' | undefined {
  const end = conditionIn(object, ENDS)?.type ?? object.status?.jobDeploymentStatus;
  if (!ENDS.includes(end)) return undefined;
  return end === 'Failed' ? end : 'Succeeded';
}

export const hasEnded = (object: OwnerObject): boolean => endOf(object) !== undefined;

/** Returns why an owner creates no Pods, unless it has simply finished or has them all. */
export function obstacleOf(object: OwnerObject): string | undefined {
  const { kind, metadata } = object;
  const patch = hasEnded(object) ? undefined : resumingPatchOf(object.spec);
  if (patch !== undefined)
    return `${kind} ${metadata.name} is suspended, so it creates no Pods; to resume it: kubectl patch ${referenceTo(object)} -n ${metadata.namespace} --type=merge -p '${JSON.stringify(patch)}'`;
  const failure = conditionIn(object, ['Failed', 'ReplicaFailure']);
  const advice = refusesBorrowers(failure?.message) ? `. ${LIMIT_RANGE_ADVICE}` : '';
  return (
    failure &&
    `${kind} ${metadata.name} reports ${failure.reason ?? failure.type}: ${failure.message ?? 'no details'}${advice}`
  );
}

type Terms = Pick<JobCells, 'role' | 'tier'>;

function admittedTerms(pod: Pod): Terms | undefined {
  const terms = recordedTermsOf(pod);
  return terms && { role: terms.role, tier: terms.tier };
}

/** Returns the terms that the operator has recorded, or else those that the objects name. */
function termsOf({ object, pods }: Owner, { namespace, sets }: Surroundings): Terms {
  const sorted = pods.toSorted(newestFirst);
  const [newest] = sorted;
  if (newest === undefined) return {};
  const owners = ownersOf(newest);
  const set = sets.find(({ spec: { owner } }) =>
    owners.some(({ kind, name }) => kind === owner.kind && name === owner.name),
  );
  const recorded = admittedTerms(newest) ?? set?.spec ?? sorted.map(admittedTerms).find(Boolean);
  if (recorded !== undefined || !isCounted(namespace))
    return { role: recorded?.role, tier: recorded?.tier };
  const queues = parseQueues(namespace?.metadata.annotations?.[NAMESPACE_QUEUES] ?? '');
  const queue = newest.metadata.labels?.[QUEUE_LABEL] ?? object.metadata.labels?.[QUEUE_LABEL];
  return {
    role:
      settingOf(newest, GUEST_SETTING.role) ?? queues.get(queue ?? '') ?? namedRoleOf(namespace),
    tier:
      isAdmitted(namespace) && !isSystemPod(newest)
        ? (settingOf(newest, GUEST_SETTING.tier) ??
          defaultTier(newest, undefined, {
            protectsStateful: namespace?.metadata.labels?.[NAMESPACE_PROTECT_STATEFUL] === 'true',
          }))
        : 'production',
  };
}

const isLive = ({ metadata, status }: Pod): boolean =>
  !metadata.deletionTimestamp && !ENDS.includes(status?.phase);

function reasonOf(object: OwnerObject, live: readonly Pod[]): string {
  if (resumingPatchOf(object.spec) !== undefined) return 'Suspended';
  if (object.kind === 'CronJob') return 'Scheduled';
  if (live.some(({ spec }) => !spec.nodeName)) return 'InstancesPending';
  if (conditionIn(object, ['ReplicaFailure'])) return 'FailedCreate';
  if (live.length === 0) return 'NoPods';
  return live.every((pod) => conditionIn(pod as KubeObject, ['Ready'])) ? 'Running' : 'NotReady';
}

/** Returns the row of an owner in `job list`. The Pods of a CronJob count in the rows of its Jobs. */
export function ownerCells(owner: Owner, surroundings: Surroundings): JobCells {
  const { object, pods } = owner;
  const isCron = object.kind === 'CronJob';
  const live = pods.filter(isLive);
  const running = live.filter(({ status }) => status?.phase === 'Running').length;
  // The replicas of other kinds may be groups of Pods.
  const replicas = object.apiVersion === 'apps/v1' ? object.spec?.replicas : undefined;
  const images = pods.flatMap(({ spec }) => spec.containers.map(({ image }) => image));
  return {
    kind: isCron ? 'CronJob.batch' : object.kind,
    ...termsOf(owner, surroundings),
    running:
      isCron || (hasEnded(object) && running === 0)
        ? undefined
        : `${running}/${replicas ?? live.length}`,
    pending: isCron ? undefined : live.filter(({ spec }) => !spec.nodeName).length,
    reason: endOf(object) ?? reasonOf(object, live),
    images: [...new Set(images)].join(','),
  };
}
