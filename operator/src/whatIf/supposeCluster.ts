import { equalJson } from '../../../common/model/hash.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { effectOf, nameOf } from '../../../common/schema/http/whatIfKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { QuotaObject, RoleObject } from '../../../common/schema/mezzoKinds.ts';
import type { RoleSpec } from '../allocator/types.ts';
import { hasEnded } from '../capacity/ledger.ts';
import { wasAccepted } from '../capacity/quotaValues.ts';
import { DEFAULT_ROLE, roleTableOf } from '../capacity/roleTable.ts';
import { namespaceSettingsOf } from '../guests/guestBook.ts';
import { judgeQuotas } from '../platform/role/judgeQuotas.ts';
import { clusterUse } from '../platform/role/scopeUse.ts';
import type { CacheReader } from '../runtime/cache.ts';
import { cacheKey } from '../runtime/objectIndex.ts';
import type { World } from '../runtime/world.ts';
import { isCreatedByMezzo } from '../tasks/taskView.ts';
import { supposeReads } from './supposeReads.ts';
import type { WhatIfOptions } from './types.ts';

/** The cluster as it would be with the objects of a manifest that are no workloads. */
export interface SupposedCluster extends WhatIfOptions {
  /** Set if the manifest changes a Role or Quota. */
  readonly roles: readonly RoleSpec[] | undefined;
  /** The paths of the Roles and Quotas that it changes. */
  readonly changedRoles: readonly string[];
  readonly newNamespaces: ReadonlySet<string>;
  /** What the objects would do, and what is assumed about them. */
  readonly notes: readonly string[];
  /** The effects of objects that are not taken into account. */
  readonly omissions: readonly { readonly text: string; readonly namespace?: string | undefined }[];
}

/** Returns readers that see the objects. The real caches stay as they are. */
export function supposeCluster(
  real: WhatIfOptions,
  objects: readonly KubeObject[],
): SupposedCluster {
  const ofKind = (kind: string) =>
    objects.filter((object) => object.kind === kind && effectOf(object) === 'counted');
  const policy = supposePolicy(real, ofKind('Role'), ofKind('Quota'));
  const written = ofKind('Namespace');
  const namespaces = overlay(
    real.world.namespaces,
    written.map((each) => mergedNamespace(real.world, each)),
  );
  const world = { ...real.world, roles: policy.roles, quotas: policy.quotas, namespaces };
  const ignored = objects.filter(
    (object) => effectOf(object) !== 'counted' && !isStored(real.world, object),
  );
  const names = written.map(({ metadata }) => metadata.name);
  const reads = supposeReads(real.kube, objects);
  return {
    ...real,
    world,
    kube: reads.kube,
    roles: policy.changed.length === 0 ? undefined : specsOf(world, real.allocation.roles()),
    changedRoles: policy.changed,
    newNamespaces: new Set(names.filter((name) => !real.world.namespaces.get({ name }))),
    get notes() {
      return [...policy.notes, ...reads.notes];
    },
    omissions: [
      ...ignored.map((object) => ({
        text: nameOf(object),
        namespace: effectOf(object) === 'ofNamespace' ? object.metadata.namespace : undefined,
      })),
      ...names
        .filter((name) => changesGuests(real.world, world, name))
        .map((name) => ({ text: `the new terms of the Pods that exist in namespace ${name}` })),
    ],
  };
}

/** Only `get`, `list` and `size` see the objects. No index and no subscriber does. */
function overlay<T extends KubeObject>(
  cache: CacheReader<T>,
  objects: readonly T[],
): CacheReader<T> {
  if (objects.length === 0) return cache;
  const all = new Map([...cache.list(), ...objects].map((each) => [cacheKey(each.metadata), each]));
  const list = [...all.values()];
  return {
    size: list.length,
    get: (key) => all.get(cacheKey(key)),
    list: () => list,
    byIndex: cache.byIndex.bind(cache),
    isUnreadable: cache.isUnreadable.bind(cache),
    unreadable: cache.unreadable.bind(cache),
    subscribe: cache.subscribe.bind(cache),
    subscribeToChanges: cache.subscribeToChanges.bind(cache),
    track: cache.track.bind(cache),
  };
}

/** The result of a dry run has a uid and is complete. A Namespace as written adds to the stored one. */
function mergedNamespace({ namespaces }: World, { metadata }: KubeObject): KubeObject {
  const { name, uid } = metadata;
  const stored = uid === undefined ? namespaces.get({ name })?.metadata : undefined;
  const labels = { ...stored?.labels, ...metadata.labels };
  return {
    metadata: { name, labels, annotations: { ...stored?.annotations, ...metadata.annotations } },
  };
}

function changesGuests(real: World, supposed: World, namespace: string): boolean {
  const isGuest = (pod: Pod): boolean => !isCreatedByMezzo(pod) && !hasEnded(pod);
  const pod = real.pods.byIndex('dependsOn', `Namespace/${namespace}`).find(isGuest);
  return (
    pod !== undefined &&
    !equalJson(namespaceSettingsOf(real, pod), namespaceSettingsOf(supposed, pod))
  );
}

type WithSpec = KubeObject & { readonly spec?: unknown };

/** True if the cluster has the object with the same spec, so that applying it changes nothing. */
function isStored(world: World, { kind = '', metadata, spec }: WithSpec): boolean {
  const caches = new Map<string, Pick<CacheReader<WithSpec>, 'get'>>([
    ['Pool', world.pools],
    ['Reservation', world.reservations],
    ['MaintenanceWindow', world.maintenanceWindows],
    ['PodDisruptionBudget', world.budgets],
  ]);
  // The caller may not know what the stored object says, but only a dry run of it tells its uid.
  const stored = caches.get(kind)?.get(metadata);
  return (
    stored !== undefined && stored.metadata.uid === metadata.uid && equalJson(stored.spec, spec)
  );
}

/** Returns the next versions of those objects that are new or have another spec. */
function nextVersions<T extends RoleObject | QuotaObject>(
  cache: CacheReader<T>,
  written: readonly WithSpec[],
  nowMs: number,
): T[] {
  return written.flatMap(({ metadata: { name }, spec }) => {
    const stored = cache.get({ name });
    if (stored !== undefined && equalJson(stored.spec, spec)) return [];
    const { generation = 0, creationTimestamp = isoTime(nowMs) } = stored?.metadata ?? {};
    const metadata = { name, creationTimestamp, generation: generation + 1 };
    return [{ ...stored, metadata, spec } as T];
  });
}

/** Applies the Roles, and what the quota controller would put into effect of the Quotas. */
function supposePolicy(
  { world, clock, allocation }: WhatIfOptions,
  writtenRoles: readonly KubeObject[],
  writtenQuotas: readonly KubeObject[],
) {
  const newRoles = nextVersions(world.roles, writtenRoles, clock.nowMs());
  const asked = nextVersions(world.quotas, writtenQuotas, clock.nowMs());
  const roles = overlay(world.roles, newRoles);
  const table = roleTableOf(roles.list(), overlay(world.quotas, asked).list());
  const verdicts = asked.length > 0 && judgeQuotas({ ...clusterUse(allocation.totals()), table });
  const notes: string[] = [];
  const applied = asked.flatMap((quota): QuotaObject[] => {
    const { inEffect: _inEffect, ...status } = quota.status ?? {};
    const verdict = verdicts && verdicts.get(quota.metadata.name);
    if (!verdict || verdict.kind !== 'refused') return [{ ...quota, status }];
    notes.push(`Quota ${quota.metadata.name} would be refused: ${verdict.message}`);
    return wasAccepted(quota)
      ? []
      : [{ ...quota, status: { ...status, inEffect: { generation: 0 } } }];
  });
  for (const { metadata } of [...newRoles, ...asked])
    for (const kind of ['Role', 'Quota']) {
      const older = table.shadowed.get(`${kind}/${metadata.name}`);
      const note = `${kind} ${metadata.name} would have no effect, because ${kind} ${older} is for the same role`;
      if (older !== undefined && !notes.includes(note)) notes.push(note);
    }
  const changed = [
    ...newRoles.map(({ spec }) => spec.path),
    ...applied.map(({ spec }) => spec.role),
  ];
  return { roles, quotas: overlay(world.quotas, applied), changed, notes };
}

/**
 * The default role also carries the settings of the top level, and the usage history of all roles.
 */
function specsOf({ roles, quotas }: World, real: readonly RoleSpec[]): readonly RoleSpec[] {
  const { topLevelSharing, past } = real.find(({ path }) => path === DEFAULT_ROLE) ?? {};
  const carried = { ...(topLevelSharing && { topLevelSharing }), ...(past && { past }) };
  return roleTableOf(roles.list(), quotas.list()).specs.map((spec) =>
    spec.path === DEFAULT_ROLE ? { ...spec, ...carried } : spec,
  );
}
