import {
  ADMISSION_GATE,
  GUEST_SETTING,
  type GuestOwner,
  NAMESPACE_PROTECT_STATEFUL,
  UNOWNED,
} from '../../../common/model/guest.ts';
import { TIERS } from '../../../common/model/job.ts';
import { ANNOTATION } from '../../../common/model/labels.ts';
import { API_VERSION } from '../../../common/schema/apiGroup.ts';
import { decideUnheeded, type Place } from '../../../common/schema/decideUnheeded.ts';
import { gangOwnerOf } from '../../../common/schema/gangOwner.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import {
  defaultTier,
  evictability,
  hasOtherScheduler,
  settingOf,
} from '../../../common/schema/guestTier.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { RoleObject } from '../../../common/schema/mezzoKinds.ts';
import { requestsAsked } from '../../../common/schema/podRequests.ts';
import { recordedTermsOf } from '../../../common/schema/recordedTerms.ts';
import { podRecordOf } from '../inventory/podRecord.ts';
import type { Case } from './check.ts';
import type { PodFact, Replica } from './facts.ts';

/** What the terms of a Pod depend on in its namespace. */
export interface Home {
  readonly isAdmitted: boolean;
  readonly protectsStateful: boolean;
  /** The Role that pays for Pods which name none. */
  readonly role: RoleObject | undefined;
}

export const titleOf = (namespace: string, { kind, name }: GuestOwner): string =>
  kind === UNOWNED.kind && name === UNOWNED.name
    ? `Pods without a controller in ${namespace}`
    : `${kind} ${namespace}/${name}`;

export function podFactOf(
  pod: Pod,
  home: Home | undefined,
  place: Place = {},
): PodFact | undefined {
  const record = podRecordOf(pod);
  if (record === undefined || pod.metadata.deletionTimestamp !== undefined) return undefined;
  const { namespace, name, owner, node, isSystem, stateSign } = record;
  const isTask = controllerOf(pod)?.apiVersion === API_VERSION;
  const tier = settingOf(pod, GUEST_SETTING.tier);
  return {
    namespace,
    name,
    node,
    isSystem,
    stateSign,
    isTask,
    title: titleOf(namespace, owner),
    hasController: controllerOf(pod) !== undefined,
    isGated: pod.spec.schedulingGates?.some((gate) => gate.name === ADMISSION_GATE) === true,
    isUnplaced: node === undefined && recordedTermsOf(pod)?.unplaced === true,
    role: settingOf(pod, GUEST_SETTING.role),
    recordedRole: recordedTermsOf(pod)?.role ?? pod.metadata.annotations?.[ANNOTATION.rolePath],
    otherScheduler: hasOtherScheduler(pod) ? pod.spec.schedulerName : undefined,
    namesLowerTier: tier === 'preemptible' || tier === 'revocable',
    isPreemptible: !isTask && node !== undefined && home !== undefined && isPreemptible(pod, home),
    borrower: tier === 'revocable' ? borrowerOf(pod, isTask) : undefined,
    unheeded: decideUnheeded({ ...place, pod }),
    part: partOf(pod),
    replica:
      !isSystem && serves(pod)
        ? replicaOf(pod, titleOf(namespace, gangOwnerOf(pod) ?? owner))
        : undefined,
  };
}

function partOf({ metadata: { labels = {} }, spec }: Pod): PodFact['part'] {
  const { 'app.kubernetes.io/component': component, 'app.kubernetes.io/version': version } = labels;
  if (component === undefined) return undefined;
  return { component, build: `${version} with the image ${spec.containers[0]?.image}` };
}

function borrowerOf({ spec }: Pod, isTask: boolean): PodFact['borrower'] {
  const { overhead: _overhead, ...own } = spec;
  if (!isTask) return requestsAsked(own)['cpus'] ? 'requestsCpu' : 'ordinary';
  const isUnlimited = spec.containers[0]?.resources?.limits?.['memory'] === '0';
  return isUnlimited ? 'withoutMemoryLimit' : 'ordinary';
}

function serves(pod: Pod): boolean {
  const controller = controllerOf(pod);
  if (controller?.apiVersion === API_VERSION) return controller.kind === 'ServiceJob';
  return controller !== undefined && (pod.spec.restartPolicy ?? 'Always') === 'Always';
}

/** Without a probe, a Pod that keeps crashing is ready for a moment after each restart. */
const RESTARTS_OF_A_LOOP = 5;

function replicaOf({ metadata, spec, status }: Pod, service: string): Replica {
  const [ready, scheduled] = ['Ready', 'PodScheduled'].map((wanted) =>
    status?.conditions?.find(({ type }) => type === wanted),
  );
  const stopped = status?.containerStatuses?.find(({ state }) => state?.waiting);
  const isLooping = (stopped?.restartCount ?? 0) >= RESTARTS_OF_A_LOOP;
  const since = (isLooping ? scheduled : (ready ?? scheduled))?.lastTransitionTime;
  return {
    service,
    labels: metadata.labels ?? {},
    isReady: ready?.status === 'True',
    sinceMs: Date.parse(since ?? metadata.creationTimestamp ?? ''),
    cause: spec.nodeName ? (stopped?.state?.waiting?.reason ?? ready?.message) : scheduled?.message,
  };
}

function isPreemptible(pod: Pod, home: Home): boolean {
  const written = recordedTermsOf(pod)?.tier ?? tierBeforeAdmission(pod, home);
  const tier = TIERS.find((known) => known === written) ?? 'production';
  return tier !== 'production' && evictability(pod, tier, home).isEvictable;
}

/** Returns undefined if the Pod is only counted, or if its role refuses the tier. */
function tierBeforeAdmission(pod: Pod, home: Home): string | undefined {
  const role = settingOf(pod, GUEST_SETTING.role) === undefined ? home.role : undefined;
  const tier = settingOf(pod, GUEST_SETTING.tier) ?? defaultTier(pod, role, home);
  return home.isAdmitted
    ? (role?.spec.tiers ?? TIERS).find((allowed) => allowed === tier)
    : undefined;
}

export const PROTECT_DATABASES = `Label the namespace \`${NAMESPACE_PROTECT_STATEFUL}=true\`, which restarts nothing. Label Pods that may be evicted \`mezzo.dev/tier=preemptible\`.`;

/** Describes the Pods of one owner that look like a database. */
export const protectionOf = ([{ title, name, namespace, stateSign }]: readonly [
  PodFact,
  ...PodFact[],
]): Case => ({
  where: title,
  detail: `${name} ${stateSign}`,
  command: `kubectl label namespace ${namespace} --overwrite ${NAMESPACE_PROTECT_STATEFUL}=true`,
});
