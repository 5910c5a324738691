import { ANNOTATION, LABEL } from '../../../../common/model/labels.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { ROLES, type RoleObject } from '../../../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../../../support/fakeApiServer.ts';
import {
  guestRoleOf,
  isExempt,
  isGated,
  isInAdmittedNamespace,
  isProtectedDatabase,
  wasAdmitted,
} from '../../guests/guestFacts.ts';
import { isMezzo, isTerminal, placeOf, taskRoleOf } from '../../podFacts.ts';
import {
  type Amounts,
  namesIn,
  type Quantities,
  type Resource,
  readAmounts,
  readRequests,
  sum,
} from './amounts.ts';

/** A write: when it happened on the monotonic clock, and who sent it. */
export interface Stamp {
  readonly atMs: number;
  readonly by: string;
}

/** The latest version of a Pod, and when it passed each step of its life. */
export interface PodRecord {
  readonly pod: Pod;
  readonly kind: 'task' | 'guest' | 'foreign';
  /** The uid of the job or controller, or the name of a guest's gang or Deployment. */
  readonly owner: string | undefined;
  /** The role that pays. A foreign Pod has none. */
  readonly role: string | undefined;
  readonly tier: string;
  readonly amounts: Amounts;
  /** The amounts that the Pod was created with. A resize in place changes `amounts`. */
  readonly firstAmounts: Amounts;
  /** When the Pod first had more than `firstAmounts`. */
  readonly grewMs?: number | undefined;
  /** The part of `amounts` that the Pod's annotation charges to reservations. */
  readonly reserved: Amounts;
  /** The node that the Pod is bound to or was chosen for. It is empty while the Pod is gated. */
  readonly node: string;
  /** The node that was chosen first. kube-scheduler may bind a guest elsewhere. */
  readonly firstNode: string;
  readonly createdMs: number;
  /** The write that gave the Pod its present node. */
  readonly placed: Stamp | undefined;
  readonly wasReady: boolean;
  /** When a container first waited with an error. */
  readonly firstErrorMs: number | undefined;
  /** The write that began to stop the Pod while it was alive. */
  readonly stopped: Stamp | undefined;
  readonly endedMs: number | undefined;
}

/** Returns a guest's setting, which may be a label or an annotation. */
export const settingOf = ({ metadata }: Pod, name: string): string | undefined =>
  metadata.labels?.[`mezzo.dev/${name}`] ?? metadata.annotations?.[`mezzo.dev/${name}`];

/** Returns the size that a guest's own settings give its gang. Mezzo's setting wins over Kueue's. */
export const writtenGangSize = (pod: Pod): string | undefined =>
  settingOf(pod, 'gang-size') ?? pod.metadata.annotations?.['kueue.x-k8s.io/pod-group-total-count'];

export const isActive = ({ node, stopped, endedMs }: PodRecord): boolean =>
  node !== '' && stopped === undefined && endedMs === undefined;

export const isReadyPod = ({ status }: Pod): boolean =>
  status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';

const hasBeenReady = (old: PodRecord | undefined, pod: Pod): boolean =>
  old?.wasReady === true || isReadyPod(pod);

export const showsError = ({ status }: Pod): boolean =>
  [status?.initContainerStatuses, status?.containerStatuses].some((list) =>
    list?.some(({ state }) => /BackOff|Err/.test(state?.waiting?.reason ?? '')),
  );

const firstErrorMsOf = (old: PodRecord | undefined, pod: Pod, { atMs }: Stamp) =>
  old?.firstErrorMs ?? (showsError(pod) ? atMs : undefined);

export const isServing = (record: PodRecord | undefined): boolean =>
  record !== undefined && isActive(record) && isReadyPod(record.pod);

/** Whether the task ran to its end without being stopped. */
export const hasFinished = ({ pod, stopped }: PodRecord): boolean =>
  pod.status?.phase === 'Succeeded' && stopped === undefined;

export const instanceOf = ({ pod }: PodRecord): string | undefined =>
  pod.metadata.labels?.[LABEL.instance];

/** Returns the name of the Deployment whose ReplicaSet owns a Pod. */
export function deploymentOf({ pod: { metadata } }: Pick<PodRecord, 'pod'>): string | undefined {
  const hash = metadata.labels?.['pod-template-hash'];
  const { kind, name } = metadata.ownerReferences?.[0] ?? {};
  return kind === 'ReplicaSet' && hash !== undefined ? name?.slice(0, -hash.length - 1) : undefined;
}

const namedLoanOf = ({ spec }: Pod): number =>
  sum(spec.containers, ({ resources }) =>
    Number(resources?.limits?.['mezzo.dev/revocable-cpu'] ?? 0),
  );

/** Returns the lent milli-CPUs that a Pod uses. They are no part of its `amounts`. A guest that names none uses 100. */
export const borrowedBy = ({ pod, kind, tier }: PodRecord): number =>
  namedLoanOf(pod) || (kind === 'guest' && tier === 'revocable' ? 100 : 0);

/** Returns what a Pod uses of the limit of its tier. */
export const tierCharge = (record: PodRecord, name: Resource): number =>
  (record.amounts[name] ?? 0) + (name === 'cpus' ? borrowedBy(record) : 0);

export const isOperator = (by: string): boolean => by.startsWith('operator');

/** Returns why an operator stopped the Pod. Nothing is written to a guest, which is only evicted. */
export function stopIntent({ pod, kind, stopped }: PodRecord): string | undefined {
  if (stopped === undefined || !isOperator(stopped.by)) return undefined;
  return kind === 'guest' ? 'preempt' : pod.metadata.annotations?.[ANNOTATION.intent];
}

/** A Pod keeps the tier of its admission, which may be older than the label that protects it. */
function isProductionDatabase(api: FakeApiServer, pod: Pod): boolean {
  const terms = pod.metadata.annotations?.['mezzo.dev/admitted-as'];
  if (terms !== undefined) return !terms.includes('"tier":"preemptible"');
  const path = guestRoleOf(api, pod);
  const role = ([...api.all(ROLES)] as RoleObject[]).find(({ spec }) => spec.path === path);
  return role?.spec.tiers?.includes('production') ?? true;
}

function readTier(api: FakeApiServer, pod: Pod): string {
  const isCounted =
    !isMezzo(pod) && !isGated(pod) && !wasAdmitted(pod) && !isInAdmittedNamespace(api, pod);
  if (isCounted) return 'production';
  if (isExempt(pod) && !isMezzo(pod))
    return isProductionDatabase(api, pod) ? 'production' : 'preemptible';
  if (isProtectedDatabase(api, pod) && isProductionDatabase(api, pod)) return 'production';
  // Source: docs/guide/oversubscription.md. The requests of a guest count for more than its label.
  const borrows = settingOf(pod, 'tier') === 'revocable' || namedLoanOf(pod) > 0;
  if (borrows && !isMezzo(pod) && !isGated(pod) && !wasAdmitted(pod) && readRequests(pod.spec).cpus)
    return 'preemptible';
  if (borrows) return 'revocable';
  return settingOf(pod, 'tier') ?? (pod.metadata.ownerReferences ? 'preemptible' : 'production');
}

function readOwner(pod: Pod, gang: string | undefined): string | undefined {
  const { namespace, labels, ownerReferences } = pod.metadata;
  if (isMezzo(pod))
    return labels?.[LABEL.jobUid] ?? ownerReferences?.find(({ kind }) => kind === 'Framework')?.uid;
  if (gang !== undefined && writtenGangSize(pod) === undefined) return gang;
  const name =
    settingOf(pod, 'gang') ?? labels?.['kueue.x-k8s.io/pod-group-name'] ?? deploymentOf({ pod });
  return name === undefined ? ownerReferences?.[0]?.uid : `${namespace}/${name}`;
}

/** Returns the record of a Pod that Mezzo did not create, by the present state of its namespace. */
export function withPresentTerms(api: FakeApiServer, record: PodRecord): PodRecord {
  const role = guestRoleOf(api, record.pod);
  if (role === undefined) return record;
  return { ...record, kind: 'guest', role, tier: readTier(api, record.pod) };
}

interface PodWrite extends Stamp {
  readonly pod: Pod;
  /** The key of the gang that the Pod's owner defines. */
  readonly gang: string | undefined;
  readonly isRemoved: boolean;
}

function grewMsOf(old: PodRecord | undefined, amounts: Amounts, { atMs }: Stamp) {
  if (old === undefined || old.grewMs !== undefined) return old?.grewMs;
  return namesIn(amounts).some((name) => (amounts[name] ?? 0) > (old.firstAmounts[name] ?? 0))
    ? atMs
    : undefined;
}

const annotated = ({ metadata }: Pod, name: string): Amounts =>
  readAmounts(JSON.parse(metadata.annotations?.[name] ?? '{}') as Quantities);

/** A BestEffort borrower of release 0.6.0 has its memory in an annotation. */
const amountsOf = (pod: Pod): Amounts => ({
  ...readRequests(pod.spec),
  ...(settingOf(pod, 'tier') === 'revocable' && annotated(pod, ANNOTATION.resources)),
});

export function nextRecord(
  api: FakeApiServer,
  old: PodRecord | undefined,
  { pod, gang, isRemoved, ...stamp }: PodWrite,
): PodRecord {
  const { deletionTimestamp } = pod.metadata;
  const role = isMezzo(pod) ? taskRoleOf(pod) : guestRoleOf(api, pod);
  const node = isGated(pod) ? '' : placeOf(pod);
  const hasNewDeadline = pod.spec.activeDeadlineSeconds !== old?.pod.spec.activeDeadlineSeconds;
  const isStop =
    old !== undefined &&
    old.endedMs === undefined &&
    (isRemoved || deletionTimestamp !== undefined || hasNewDeadline);
  const amounts = amountsOf(pod);
  const kind = role === undefined ? 'foreign' : 'guest';
  return {
    pod,
    kind: isMezzo(pod) ? 'task' : kind,
    // A task loses its job's label when it leaves the job's Services.
    owner: readOwner(pod, gang) ?? old?.owner,
    role,
    tier: readTier(api, pod),
    amounts,
    firstAmounts: old?.firstAmounts ?? amounts,
    grewMs: grewMsOf(old, amounts, stamp),
    reserved: annotated(pod, ANNOTATION.reserved),
    node,
    firstNode: old?.firstNode || node,
    createdMs: old?.createdMs ?? stamp.atMs,
    placed: node === (old?.node ?? '') ? old?.placed : stamp,
    wasReady: hasBeenReady(old, pod),
    firstErrorMs: firstErrorMsOf(old, pod, stamp),
    stopped: old?.stopped ?? (isStop ? stamp : undefined),
    endedMs: old?.endedMs ?? (isRemoved || isTerminal(pod) ? stamp.atMs : undefined),
  };
}
