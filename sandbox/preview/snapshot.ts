import { LABEL } from '../../common/model/labels.ts';
import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import type { PreviewRequest } from '../../common/schema/changePreview.ts';
import * as kube from '../../common/schema/kubeKinds.ts';
import { CRON_JOBS, STAGES } from '../../common/schema/mezzoKinds.ts';
import { MEZZO_KINDS } from '../fakeApi/mezzoKinds.ts';
import { apiTypeOf } from '../fakeApi/objectRules.ts';
import {
  CHECKED_MAP,
  createPartSharing,
  gangKindsOf,
  type OperatorConfig,
  USAGE_HISTORY_MAP,
} from './copiedOperator.ts';

/** The objects of a cluster by kind. They are frozen, so that two copies can share them. */
export type Snapshot = ReadonlyMap<ResourceRef, readonly KubeObject[]>;

/** The kinds that decide where Pods run. No Secret and no ConfigMap of a user is among them. */
const WHOLE_KINDS: readonly ResourceRef[] = [
  [kube.NAMESPACES, kube.NODES, kube.PRIORITY_CLASSES, kube.RESOURCE_QUOTAS],
  [kube.PERSISTENT_VOLUMES, kube.PERSISTENT_VOLUME_CLAIMS, kube.STORAGE_CLASSES],
  [kube.CSI_NODES, kube.VOLUME_ATTACHMENTS, kube.DEVICE_CLASSES, kube.DEVICE_TAINT_RULES],
  [kube.RESOURCE_SLICES, kube.RESOURCE_CLAIMS, kube.RESOURCE_CLAIM_TEMPLATES],
  [kube.DEPLOYMENTS, kube.REPLICA_SETS, kube.STATEFUL_SETS, kube.BATCH_JOBS],
  MEZZO_KINDS.map(({ ref }) => ref).filter((ref) => ref !== STAGES),
  [kube.POD_AUTOSCALERS, kube.DISRUPTION_BUDGETS, kube.PODS],
].flat();

/** Reads the cluster. Errors: names every list that cannot be read. */
export async function takeSnapshot(list: PreviewRequest['list'], config: OperatorConfig) {
  const { namespace } = config;
  const reads: readonly (readonly [ResourceRef, Parameters<typeof list>[2]?])[] = [
    [kube.CONFIG_MAPS, { namespace, fieldSelector: `metadata.name=${USAGE_HISTORY_MAP}` }],
    [kube.CONFIG_MAPS, { namespace, fieldSelector: `metadata.name=${CHECKED_MAP}` }],
    [kube.CONTROLLER_REVISIONS, { labelSelector: LABEL.jobUid }],
    ...[...gangKindsOf(config), ...WHOLE_KINDS].map((ref) => [ref] as const),
  ];
  const snapshot = new Map<ResourceRef, readonly KubeObject[]>();
  const [forbidden, share] = [new Set<string>(), createPartSharing()];
  for (const [ref, scope] of reads) {
    const keep = (listed: KubeObject): KubeObject => {
      const object = reduced(ref, listed);
      share(object);
      return frozen(object);
    };
    const { items, unread } = await list(ref, keep, scope);
    if (unread?.reason === 'Forbidden')
      forbidden.add(scope?.namespace ? `${unread.what} in ${namespace}` : unread.what);
    else if (unread && unread.reason !== 'NoSuchApi')
      throw new Error(`${unread.what} cannot be read: ${unread.why}`);
    snapshot.set(ref, [...(snapshot.get(ref) ?? []), ...items]);
  }
  if (forbidden.size > 0)
    throw new Error(
      `a copy of the cluster needs the permission to list ${[...forbidden].join(', ')}`,
    );
  return snapshot;
}

/** Drops the large fields that the operator does not read, and lets no CronJob start a run. */
function reduced(ref: ResourceRef, listed: KubeObject): KubeObject {
  const { managedFields: _fields, ...metadata } = { managedFields: [], ...listed.metadata };
  const { spec, status } = listed as { spec?: object; status?: object };
  return {
    ...listed,
    ...apiTypeOf({ ref }),
    metadata,
    ...(ref === kube.NODES && { status: { ...status, images: [] } }),
    ...(ref === kube.REPLICA_SETS && { spec: { ...spec, template: {} } }),
    ...(ref === CRON_JOBS && { spec: { ...spec, suspend: true } }),
  };
}

/** Freezes in place, which keeps shared parts shared. */
function frozen<T>(value: T): T {
  if (typeof value === 'object' && !Object.isFrozen(value))
    for (const part of Object.values(Object.freeze(value) as object)) frozen(part);
  return value;
}
