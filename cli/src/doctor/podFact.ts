import {
  ADMISSION_GATE,
  ADMITTED_AS,
  GUEST_SETTING,
  type GuestOwner,
  NAMESPACE_PROTECT_STATEFUL,
  UNOWNED,
} from '../../../common/model/guest.ts';
import { TIERS } from '../../../common/model/job.ts';
import { API_VERSION } from '../../../common/schema/apiGroup.ts';
import { controllerOf } from '../../../common/schema/guestOwner.ts';
import { defaultTier, evictability, settingOf } from '../../../common/schema/guestTier.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { RoleObject } from '../../../common/schema/mezzoKinds.ts';
import { podRecordOf } from '../inventory/podRecord.ts';
import type { Case } from './check.ts';
import type { PodFact } from './facts.ts';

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

export function podFactOf(pod: Pod, home: Home | undefined): PodFact | undefined {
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
    namesLowerTier: tier === 'preemptible' || tier === 'revocable',
    isPreemptible: !isTask && node !== undefined && home !== undefined && isPreemptible(pod, home),
  };
}

function isPreemptible(pod: Pod, home: Home): boolean {
  const written = releasedTier(pod) ?? unreleasedTier(pod, home);
  const tier = TIERS.find((known) => known === written) ?? 'production';
  return tier !== 'production' && evictability(pod, tier, home).isEvictable;
}

/** Returns undefined if the Pod is only counted, or if its role refuses the tier. */
function unreleasedTier(pod: Pod, home: Home): string | undefined {
  const role = settingOf(pod, GUEST_SETTING.role) === undefined ? home.role : undefined;
  const tier = settingOf(pod, GUEST_SETTING.tier) ?? defaultTier(pod, role, home);
  return home.isAdmitted
    ? (role?.spec.tiers ?? TIERS).find((allowed) => allowed === tier)
    : undefined;
}

function releasedTier({ metadata }: Pod): unknown {
  try {
    const record = JSON.parse(metadata.annotations?.[ADMITTED_AS] ?? '{}') as {
      uid?: unknown;
      tier?: unknown;
    };
    return record.uid === metadata.uid ? record.tier : undefined;
  } catch {
    return undefined;
  }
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
