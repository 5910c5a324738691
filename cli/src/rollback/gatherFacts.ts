import { DEADLINE_CREDIT } from '../../../common/model/guest.ts';
import { LABEL } from '../../../common/model/labels.ts';
import { KUEUE_LABEL } from '../../../common/model/queues.ts';
import { RECLAIM_POLICIES, type ReclaimPolicy } from '../../../common/model/sharing.ts';
import { GROUP, VERSION } from '../../../common/schema/apiGroup.ts';
import {
  CONTROLLER_REVISIONS,
  DEPLOYMENTS,
  NAMESPACES,
  PODS,
} from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { hasQueues, QUEUED_KINDS } from '../../../common/schema/queuedKinds.ts';
import type { Cluster } from '../cluster.ts';
import { Inventory, type ListScope } from '../inventory/inventory.ts';
import type { Unread } from '../inventory/unread.ts';
import type { KubeObject } from '../objects.ts';
import type { InstalledCrd, Revision } from './decideHarms.ts';
import type { ClusterFacts, PodOwner } from './facts.ts';

export interface GatheredFacts extends ClusterFacts {
  readonly crds: readonly InstalledCrd[];
  readonly revisions: readonly Revision[];
  /** The lists that are missing from these facts, wholly or in part. */
  readonly unread: readonly Unread[];
}

export interface OperatorDeployment extends KubeObject {
  readonly spec: {
    readonly template: {
      readonly spec: { readonly containers: readonly { readonly args?: readonly string[] }[] };
    };
  };
}

/** Any tenant can give a Deployment the operator's labels, so the strongest policy counts. */
export function topLevelReclaimOf(
  operators: readonly OperatorDeployment[],
): ReclaimPolicy | undefined {
  const policies = operators.map(({ spec }) => {
    const args = (spec.template.spec.containers[0]?.args ?? []).join(' ');
    return [...args.matchAll(/--reclaim[ =](\w+)/g)].at(-1)?.[1] ?? 'Never';
  });
  return RECLAIM_POLICIES.findLast((policy) => policies.includes(policy));
}

const isOperator = ({ metadata: { labels = {} } }: KubeObject): boolean =>
  labels['app.kubernetes.io/part-of'] === 'mezzo' ||
  labels['helm.sh/chart']?.startsWith('mezzo-') === true;

const limitsRunTime = ({ metadata: { labels = {}, annotations = {} } }: PodOwner): boolean =>
  KUEUE_LABEL.maxRunSeconds in labels || DEADLINE_CREDIT in annotations;

/** Keeps what the check reads of a Pod, because a cluster may have a hundred thousand. */
function outlineOf({ kind, metadata, spec, status = {} }: Pod): Pod {
  const { nodeName, priority, priorityClassName } = spec;
  const { phase, qosClass, startTime } = status;
  return {
    kind,
    metadata: { ...metadata, managedFields: undefined },
    spec: nodeName ? { nodeName, priority, priorityClassName, containers: [] } : spec,
    status: { phase, qosClass, startTime },
  } as Pod;
}

/** Errors: if Mezzo is not installed, its CRDs cannot be listed, or no API server answers. */
export async function gatherFacts(cluster: Cluster, nowMs: number): Promise<GatheredFacts> {
  const installed = await cluster.list<InstalledCrd>('customresourcedefinitions');
  const crds = installed.filter(({ spec }) => spec.group === GROUP);
  if (crds.length === 0)
    throw new Error('Mezzo is not installed on this cluster; use --context to select another one');
  const inventory = new Inventory(cluster);
  const unread: Unread[] = [];
  async function list<T extends object>(
    ref: typeof NAMESPACES,
    reduce: (object: T) => T | undefined = (object) => object,
    scope?: ListScope,
  ): Promise<readonly T[]> {
    // The items of a built-in list have no kind.
    const listed = await inventory.list(ref, (it: T) => reduce({ ...it, kind: ref.kind }), scope);
    if (listed.unread && listed.unread.reason !== 'NoSuchApi') unread.push(listed.unread);
    return listed.items;
  }
  const refs = crds.map(({ spec: { group, names, scope } }) => ({
    ...names,
    group,
    version: VERSION,
    namespaced: scope === 'Namespaced',
  }));
  const [pods, revisions, operators, ...lists] = await Promise.all([
    list(PODS, outlineOf),
    list<Revision>(CONTROLLER_REVISIONS, undefined, { labelSelector: LABEL.jobUid }),
    list<OperatorDeployment>(DEPLOYMENTS, (it) => (isOperator(it) ? it : undefined), {
      labelSelector: 'app.kubernetes.io/component=operator',
    }),
    ...[...refs, NAMESPACES].map((ref) => list<KubeObject>(ref)),
  ]);
  const objects = lists.flat();
  const usesQueues = objects.some((it) => it.kind === 'Namespace' && hasQueues(it.metadata));
  const owners = await Promise.all(
    QUEUED_KINDS.filter(({ kind }) => usesQueues || kind === 'Job').map((ref) =>
      list<PodOwner>(ref, (owner) => (limitsRunTime(owner) ? owner : undefined)),
    ),
  );
  return {
    crds,
    objects,
    pods,
    revisions,
    owners: owners.flat(),
    topLevelReclaim: topLevelReclaimOf(operators),
    nowMs,
    unread: unread.toSorted((left, right) => left.what.localeCompare(right.what)),
  };
}
